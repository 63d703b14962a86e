/** Notices that a password variable has changed since the first start, which is the only time that an image reads it. */
import { isLoopback } from "../../kernel/loopback.js";
import { hashPassword, type SqlUser, userKey } from "./accounts.js";
import { readEnvSetting } from "./entrypoint.js";
import type { SqlServer } from "./server.js";
import type { SqlSeed } from "./store.js";

/** An account that the image creates, and the variables that can hold its password, in order of precedence. */
export type PasswordSource = readonly [user: string, variables: readonly string[]];

function findChangedPassword({ process, dialect, folder }: SqlServer, seed: SqlSeed, [user, names]: PasswordSource) {
  const variable = names.flatMap((name) => [name, `${name}_FILE`]).find((name) => process.env.get(name));
  const text = readEnvSetting(process, ...names) ?? "";
  // initdb reads only the first line of its password file.
  const hash = hashPassword(dialect.isPostgres ? text.split(/\r?\n/)[0] : text);
  const keys = ["%", "localhost"].map((host) => userKey({ name: user, host }));
  const isChanged = keys.some((key) => differs(seed.catalog[key] as SqlUser | undefined, hash));
  if (!variable || !isChanged) return [];
  const hadNewline = keys.every((key) => !differs(seed.catalog[key] as SqlUser | undefined, hashPassword(`${text}\n`)));
  return { keys, hash, evidence: { variable, user, folder, wasRefused: false, hadNewline } };
}

const differs = (account: SqlUser | undefined, hash: string): boolean => (account?.password ?? hash) !== hash;

/**
 * Keeps the container's record of stale passwords up to date. A password is stale if it is neither the initial one nor
 * the current one of its account, so a statement that changes only the account's is taken to be deliberate.
 */
export function watchPasswords(server: SqlServer, seed: SqlSeed, listSources: () => readonly PasswordSource[]): void {
  const { process, store } = server;
  const reports = process.trace?.supervisor.options.knowledge.servers;
  try {
    const changed = listSources().flatMap((source) => findChangedPassword(server, seed, source));
    if (!reports || changed.length === 0) return;
    const update = (): void => {
      const stale = changed.filter(({ keys, hash }) => keys.some((key) => differs(store.catalog().get(key), hash)));
      reports.stalePasswords = stale.map(({ evidence }) => evidence);
    };
    update();
    store.listeners.add(update);
    server.onLoginRefused = ({ user, password = "" }, host) => {
      if (host !== "localhost" && !isLoopback(host) && host !== process.machine.network.address) return;
      for (const { evidence, hash } of changed)
        evidence.wasRefused ||= evidence.user === user && hash === hashPassword(password);
    };
  } catch {
    // The file of a `_FILE` variable cannot be read. Only the first start needs it.
  }
}
