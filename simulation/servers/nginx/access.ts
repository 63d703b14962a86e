/** Decides who has access: `allow`, `deny`, `auth_basic`, `satisfy` and `set_real_ip_from`. */
import { posix } from "node:path";
import { fromHeaderBytes } from "../../../api/http/headers.js";
import { tryParseAddress } from "../../../api/machinery/addresses.js";
import { resultOrError } from "../../../api/machinery/unless-throws.js";
import { SystemError } from "../../errors.js";
import { basicCredentials, findPasswordHash, isInRange, matchesHash } from "../web/access.js";
import { refuseRequest } from "../web/refusal.js";
import { effectiveDirectives, effectiveValue, isEnabled, type NginxScope } from "./locations.js";
import { formatErrno } from "./messages.js";
import { logFailure, type NginxRequest, type NginxResponse } from "./request.js";
import { expandToBytes, expandVariables, requestHeader } from "./variables.js";

/** Takes the client's address from the header of a trusted proxy, once. Source: nginx.org/r/real_ip_header. */
export function applyRealAddress(context: NginxRequest): void {
  const { scope, request } = context;
  const proxies = effectiveDirectives(scope, "set_real_ip_from");
  const isTrusted = (): boolean => proxies.some(({ args }) => isInRange(context.clientAddress, args[0]));
  if (context.clientAddress !== request.remoteAddress || !isTrusted()) return;
  const header = requestHeader(context, (effectiveValue(scope, "real_ip_header") ?? "X-Real-IP").toLowerCase());
  for (const address of header?.match(/[^, ]+/g)?.reverse() ?? []) {
    context.clientAddress = tryParseAddress(address)
      ? address
      : refuseRequest("real_ip_header (other than plain addresses)");
    if (!isEnabled(scope, "real_ip_recursive", "off") || !isTrusted()) return;
  }
}

/** Returns the name of the first matching rule in the innermost block that has any. Source: nginx.org/r/allow. */
function findAddressRule(scope: NginxScope, address: string): string | undefined {
  const { directives, parent } = scope;
  if (effectiveDirectives(scope, "allow").length + effectiveDirectives(scope, "deny").length === 0) return undefined;
  const rules = directives.filter(({ name }) => name === "allow" || name === "deny");
  if (rules.length === 0) return parent && findAddressRule(parent, address);
  return rules.find(({ args: [range] }) => range === "all" || isInRange(address, range))?.name;
}

/** Returns undefined if no password is required. Source: nginx.org/r/auth_basic. */
function authenticate(context: NginxRequest): NginxResponse | "granted" | undefined {
  const [realm = "off", file] = ["auth_basic", "auth_basic_user_file"].map((name) =>
    effectiveValue(context.scope, name),
  );
  const realmBytes = expandToBytes(realm, context);
  if (realmBytes === "off" || file === undefined) return undefined;
  const challenge = { status: 401, headers: { "WWW-Authenticate": `Basic realm="${realmBytes}"` } };
  const credentials = basicCredentials(context.request);
  if (!credentials) return challenge;

  const { user, password } = credentials;
  const path = posix.resolve(context.configFolder, expandVariables(file, context));
  const hash = resultOrError(SystemError, () => findPasswordHash(context.files.read(path), user));
  if (hash instanceof SystemError)
    return logFailure(context, hash.code === "ENOENT" ? 403 : 500, `open() "${path}" failed ${formatErrno(hash)}`);
  if (hash?.startsWith("{PLAIN}") ? hash === `{PLAIN}${password}` : hash !== undefined && matchesHash(password, hash))
    return "granted";
  const problem = hash === undefined ? ` was not found in "${path}"` : ": password mismatch";
  context.errors.push({ message: `user "${fromHeaderBytes(user)}"${problem}` });
  return challenge;
}

/** Returns the response for a client that has no access. Source: nginx.org/r/satisfy. */
export function checkAccess(context: NginxRequest): NginxResponse | undefined {
  const rule = findAddressRule(context.scope, context.clientAddress);
  const forbid = (): NginxResponse => logFailure(context, 403, "access forbidden by rule");
  const isAnyEnough = effectiveValue(context.scope, "satisfy")?.toLowerCase() === "any";
  if (rule === "allow" && isAnyEnough) return undefined;
  if (rule === "deny" && !isAnyEnough) return forbid();
  const login = authenticate(context);
  if (login === "granted") return undefined;
  return login ?? (rule === "deny" ? forbid() : undefined);
}
