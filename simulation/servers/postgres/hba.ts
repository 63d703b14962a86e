/** Parses pg_hba.conf, and finds the line for a connection. Pure. The messages were recorded from PostgreSQL 18. */
import { parseIPSloppy } from "../../../api/machinery/ip.js";
import { isInNetwork } from "../sql/networks.js";

export const PASSWORD_METHODS = ["password", "md5", "scram-sha-256"];
const METHODS = [...PASSWORD_METHODS, ..."trust reject peer ident cert gss sspi ldap radius pam bsd oauth".split(" ")];
const TYPES = ["local", "host", "hostssl", "hostnossl", "hostgssenc", "hostnogssenc"];

/** The rules that initdb and the entry point write. */
export const formatDefaultRules = (local: string, loopback: string, remote: string): string =>
  `local all all ${local}\nhost all all 127.0.0.1/32 ${loopback}\nhost all all ::1/128 ${loopback}\nhost all all all ${remote}\n`;

export interface HbaRule {
  readonly line: number;
  readonly type: string;
  /** The names keep their quotes, which make a keyword an ordinary name. */
  readonly databases: readonly string[];
  readonly users: readonly string[];
  readonly address: string;
  readonly method: string;
  readonly hasOptions: boolean;
  /** Why the real server refuses the file. */
  readonly error: string | undefined;
}

export interface HbaConnection {
  /** Undefined for the Unix socket. */
  readonly address: string | undefined;
  readonly usesTls: boolean;
  readonly user: string;
  readonly database: string;
}

function findError(type: string, address: string, method: string): string | undefined {
  if (type.startsWith("include") || type.startsWith("@")) return undefined;
  if (!TYPES.includes(type)) return `invalid connection type "${type}"`;
  if (!method) return "end-of-line before authentication method";
  if (!METHODS.includes(method)) return `invalid authentication method "${method}"`;
  if (method === "peer" && type !== "local") return "peer authentication is only supported on local sockets";
  const isInvalidNetwork = address.includes("/") && isInNetwork("", address) === undefined;
  return isInvalidNetwork ? `invalid CIDR mask in address "${address}"` : undefined;
}

function parseLine(text: string, line: number): HbaRule[] {
  const fields: string[][] = [];
  let continuesList = false;
  for (const [token] of text.matchAll(/"[^"]*"|#.*|,|[^\s,#"]+(?:"[^"]*")?/g)) {
    if (token.startsWith("#")) break;
    if (token !== "," && !continuesList) fields.push([]);
    if (token !== ",") fields.at(-1)?.push(token);
    continuesList = token === ",";
  }
  if (fields.length === 0) return [];
  const [[type], databases = [], users = [], ...others] = fields;
  const rest = others.map(([word]) => word.replaceAll('"', ""));
  let address = type === "local" ? "" : (rest.shift() ?? "");
  // An address without a length is followed by its mask.
  if (parseIPSloppy(address)) address += `/${rest.shift()}`;
  const [method = "", ...options] = rest;
  const error = findError(type, address, method);
  return [{ line, type, databases, users, address, method, hasOptions: options.length > 0, error }];
}

export const parseHba = (text: string): HbaRule[] =>
  text
    .replace(/\\\r?\n/g, "")
    .split("\n")
    .flatMap((line, i) => parseLine(line, i + 1));

function matchesType(type: string, { address, usesTls }: HbaConnection): boolean {
  if (type === "local" || address === undefined) return type === "local" && address === undefined;
  return type !== "hostgssenc" && type !== (usesTls ? "hostnossl" : "hostssl");
}

function matchesName(items: readonly string[], name: string, keywords: ReadonlyMap<string, boolean>) {
  const results = items.map((item) => {
    if (keywords.has(item)) return keywords.get(item);
    // These are a group, a file and a regular expression.
    return /^(?:[+@]|"?\/)/.test(item) ? undefined : item.replaceAll('"', "") === name;
  });
  return results.includes(true) || (results.includes(undefined) ? undefined : false);
}

/** Returns undefined if the answer depends on what is not simulated, such as a host name or an included file. */
function matches(rule: HbaRule, connection: HbaConnection): boolean | undefined {
  const { address, user, database } = connection;
  if (rule.error || !TYPES.includes(rule.type)) return undefined;
  // No role here is a member of another.
  const sameName = ["sameuser", "samerole", "samegroup"].map((keyword) => [keyword, database === user] as const);
  const results = [
    matchesType(rule.type, connection),
    matchesName(rule.databases, database, new Map([["all", true], ["replication", false], ...sameName])),
    matchesName(rule.users, user, new Map([["all", true]])),
    address === undefined || rule.address === "all" || isInNetwork(address, rule.address),
  ];
  return results.includes(false) ? false : results.every(Boolean) || undefined;
}

/** Returns the first rule that may apply. `isCertain` tells whether it does. */
export function findRule(
  rules: readonly HbaRule[],
  connection: HbaConnection,
): (HbaRule & { isCertain: boolean }) | undefined {
  const rule = rules.find((candidate) => matches(candidate, connection) !== false);
  return rule && { ...rule, isCertain: matches(rule, connection) === true };
}
