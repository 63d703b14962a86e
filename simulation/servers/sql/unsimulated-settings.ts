/**
 * The settings that decide who has access or what is served, but are not simulated. The server starts with them, and
 * answers the requests that they govern with "not simulated". A probe that gets this answer passes.
 */
import { REAL_SERVER_ADVICE } from "../../kernel/unsimulated.js";
import { isGranted, type SqlUser } from "./accounts.js";
import type { SqlLogin } from "./channel.js";
import { SqlError } from "./errors.js";
import type { SqlTokens } from "./tokens.js";

/** A login, a statement, or one side of replication. */
interface SqlRequest {
  readonly login?: SqlLogin;
  /** Absent if the login was refused. */
  readonly user?: SqlUser;
  readonly statement?: SqlTokens;
  /** The error that the request gets without the setting. */
  readonly error?: SqlError;
  readonly role?: "source" | "replica";
}

const statementLike =
  (pattern: RegExp) =>
  ({ statement }: SqlRequest): boolean =>
    statement !== undefined && pattern.test(statement.outline);
const isOrdinary = ({ user }: SqlRequest): boolean => user !== undefined && !isGranted(user, "SUPER");
const needsData = statementLike(/^(?!SET |SHOW (?:GLOBAL )?VARIABLES|SELECT (?!.*\bFROM ))/);

/** What a setting can govern. The server's log quotes these names. */
const SCOPES = {
  logins: ({ login }) => login !== undefined,
  "logins over TCP": ({ login }) => login !== undefined && !login.isSocket,
  "logins of root over TCP": ({ login }) => login?.user === "root" && !login.isSocket,
  "logins of the user mysql": ({ login }) => login?.user === "mysql",
  "logins without the privilege SUPER": (request) => request.login !== undefined && isOrdinary(request),
  // The real server may also have accounts and databases that this one lacks.
  "statements that need data": (request) => (request.login ? request.error !== undefined : needsData(request)),
  "statements that write": statementLike(/^(?:INSERT|UPDATE|DELETE|CREATE|ALTER|DROP|TRUNCATE|GRANT) /),
  "UPDATE and DELETE": statementLike(/^(?:UPDATE|DELETE) /),
  "statements about accounts": statementLike(/^(?:CREATE USER|ALTER USER|CREATE ROLE|ALTER ROLE|GRANT) /),
  "tables without a primary key": statementLike(/^CREATE TABLE (?!.* PRIMARY KEY)/),
  "names that it does not find as they are spelt": ({ error }) =>
    /^(?:no(?:Table|Database)|(?:table|database)Denied)/.test(error?.kind ?? ""),
  "SHOW DATABASES without the privilege SUPER": (request) =>
    isOrdinary(request) && statementLike(/^SHOW (?:DATABASES|SCHEMAS)/)(request),
  replicas: ({ role }) => role === "source",
  "to replicate": ({ role }) => role === "replica",
} satisfies Record<string, (request: SqlRequest) => boolean>;

/** Patterns for `name=value`, by what the setting governs. */
export type SettingTable = Partial<Record<keyof typeof SCOPES, RegExp>>;

export class UnsimulatedSettings {
  private readonly settings: { readonly name: string; readonly scope: keyof typeof SCOPES }[] = [];

  /** `isExempt` tells the accounts to which the settings do not apply. Replication has no account. */
  constructor(private readonly isExempt: (user: string | undefined) => boolean) {}

  add(table: SettingTable, settings: Iterable<readonly [string, unknown]>): void {
    for (const [name, value] of settings)
      for (const scope of Object.keys(table) as (keyof SettingTable)[])
        if (table[scope]?.test(`${name}=${value}`)) this.settings.push({ name, scope });
  }

  /** Returns the error for a request that one of the settings governs. */
  find(request: SqlRequest): SqlError | undefined {
    const setting = this.settings.find(({ scope }) => SCOPES[scope](request));
    if (!setting || this.isExempt(request.user?.name ?? request.login?.user)) return undefined;
    return new SqlError("needsRealServer", `the setting ${setting.name}`, REAL_SERVER_ADVICE);
  }

  check(request: SqlRequest): void {
    const error = this.find(request);
    if (error) throw error;
  }

  /** The lines for the server's log. */
  describe(): string {
    const exception = this.isExempt(undefined) ? ", except for the first accounts of this older data directory" : "";
    return this.settings
      .map(({ name, scope }) => `mockube does not simulate ${name}, so this server refuses ${scope}${exception}\n`)
      .join("");
  }
}
