/** Notices that a password variable has changed since the first start, which is the only time that an image reads it. */
import type { StalePassword } from "../../container.js";
import { isLoopback } from "../../kernel/network.js";
import type { Process } from "../../program.js";
import { hashPassword, type SqlUser, userKey } from "./accounts.js";
import type { SqlLogin } from "./channel.js";
import { readEnvSetting } from "./entrypoint.js";
import type { SqlServer } from "./server.js";
import type { SqlSeed } from "./store.js";

/** An account that the image creates, and the variables that can hold its password, in order of precedence. */
export interface PasswordSource {
  readonly user: string | undefined;
  readonly variables: readonly string[];
}

function readPassword(process: Process, isPostgres: boolean, variables: readonly string[]) {
  const variable = variables.flatMap((name) => [name, `${name}_FILE`]).find((name) => process.env.get(name));
  const text = readEnvSetting(process, ...variables) ?? "";
  // initdb reads only the first line of its password file.
  return variable && { variable, hash: hashPassword(isPostgres ? text.split(/\r?\n/)[0] : text) };
}

/**
 * Keeps the container's record of stale passwords up to date. A password is stale if it is neither the initial one nor
 * the current one of its account, so a statement that changes only the account's is taken to be deliberate.
 */
export function watchPasswords(server: SqlServer, seed: SqlSeed, listSources: () => readonly PasswordSource[]): void {
  const { process, store, folder, dialect } = server;
  const reports = process.trace?.supervisor.options.knowledge.servers;
  let changed: (StalePassword & { keys: string[]; hash: string; wasRefused: boolean })[];
  try {
    changed = listSources().flatMap(({ user = "", variables }) => {
      const password = readPassword(process, dialect.isPostgres, variables);
      const accounts = ["%", "localhost"].flatMap((host) => seed.catalog[userKey({ name: user, host })] ?? []);
      const keys = (accounts as SqlUser[]).filter((initial) => password && initial.password !== password.hash);
      return password && keys.length > 0
        ? { ...password, user, folder, keys: keys.map(userKey), wasRefused: false }
        : [];
    });
  } catch {
    // The file of a `_FILE` variable cannot be read. Only the first start needs it.
    return;
  }
  if (!reports || changed.length === 0) return;

  const update = (): void => {
    const catalog = store.catalog();
    reports.stalePasswords = changed
      .filter(({ keys, hash }) => keys.some((key) => (catalog.get<SqlUser>(key)?.password ?? hash) !== hash))
      .map(({ variable, user, wasRefused }) => ({ variable, user, folder, wasRefused }));
  };
  update();
  store.listeners.add(update);
  server.onLoginRefused = ({ user, password = "" }: SqlLogin, host: string): void => {
    if (host !== "localhost" && !isLoopback(host) && host !== process.machine.network.address) return;
    for (const stale of changed) stale.wasRefused ||= stale.user === user && stale.hash === hashPassword(password);
    update();
  };
}
