/** Compares a refused login with the server's catalog and variables, for the diagnosis. */

import type { LoginRefusal } from "../../../containers/contract/index.js";
import { tryCall } from "../../errors.js";
import { runUnobserved } from "../../files/observer.js";
import { referencesIn, variablesWith } from "../../kernel/network/logins.js";
import { readText } from "../../lib/io/streams.js";
import { hashPassword, type SqlUser } from "./accounts.js";
import type { SqlLogin } from "./channel.js";
import { INIT_SCRIPT, listInitScripts } from "./entrypoint.js";
import { SqlError } from "./errors.js";
import type { SqlSessionHost } from "./session.js";

type LoginPart = LoginRefusal["about"];

const MAX_FILES = 9;

/** Lists the variables from which the entry point takes a part of this login. */
function variablesFor({ dialect }: SqlSessionHost, about: LoginPart, { user }: SqlLogin): string[] {
  if (dialect.isPostgres) return [`POSTGRES_${about === "database" ? "DB" : about.toUpperCase()}`];
  const name = about === "password" && user === "root" ? "ROOT_PASSWORD" : about.toUpperCase();
  return dialect.product === "MariaDB" ? [`MARIADB_${name}`, `MYSQL_${name}`] : [`MYSQL_${name}`];
}

function readVariable({ process }: SqlSessionHost, name: string): string | undefined {
  const value = process.env.get(name);
  return value && name.endsWith("_FILE") ? tryCall(() => readText(process, value).replace(/\n+$/, "")) : value;
}

const accountsOf = ({ store }: SqlSessionHost, name: string): SqlUser[] =>
  store
    .catalog()
    .list<SqlUser>(`user:${name}@`)
    .filter((account) => account.name === name);

function isInEffect(server: SqlSessionHost, about: LoginPart, { user }: SqlLogin, value = ""): boolean {
  if (about === "database") return server.store.catalog().get(`database:${value}`) !== undefined;
  if (about === "user") return accountsOf(server, value).length > 0;
  return accountsOf(server, user).some(({ password }) => password === hashPassword(value));
}

/** Servers give the same error for a missing account, a wrong password and, in MySQL, a host that may not connect. */
function findRefusedPart(server: SqlSessionHost, login: SqlLogin, { kind, values }: SqlError): LoginPart | undefined {
  if (kind === "noDatabase" || kind === "databaseDenied")
    return isInEffect(server, "database", login, login.database) ? undefined : "database";
  if (String(values[0]).startsWith("fe_sendauth")) return "password";
  if (kind !== "login" && kind !== "noUser") return undefined;
  if (!isInEffect(server, "user", login, login.user)) return "user";
  return isInEffect(server, "password", login, login.password) ? undefined : "password";
}

function describeInitScripts({ process }: SqlSessionHost): Pick<LoginRefusal, "ignoredFiles" | "unrunScripts"> {
  const paths = tryCall(() => listInitScripts(process)) ?? [];
  const hasRun = process.trace?.supervisor.options.knowledge.servers.hasRunInitScripts ?? true;
  return {
    ignoredFiles: paths.filter((path) => !INIT_SCRIPT.test(path)).slice(0, MAX_FILES),
    unrunScripts: hasRun ? [] : paths.filter((path) => INIT_SCRIPT.test(path)).slice(0, MAX_FILES),
  };
}

export function explainRefusedLogin(server: SqlSessionHost, login: SqlLogin, error: unknown): LoginRefusal | undefined {
  const about = error instanceof SqlError && findRefusedPart(server, login, error);
  if (!about) return undefined;
  const { env, files } = server.process;
  return runUnobserved(files, () => {
    const applied = variablesFor(server, about, login)
      .flatMap((name) => [name, `${name}_FILE`])
      .filter((name) => env.get(name) && isInEffect(server, about, login, readVariable(server, name)));
    return {
      about,
      applied,
      unapplied: variablesWith(env, about, login[about]),
      references: applied.flatMap((name) => referencesIn(env.get(name))),
      ...(about !== "password" && describeInitScripts(server)),
    };
  });
}
