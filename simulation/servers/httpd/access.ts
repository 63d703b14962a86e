/** Applies `Require`, with the passwords of `AuthUserFile`. */
import { toHeaderBytes } from "../../../api/http/headers.js";
import { tryCall } from "../../errors.js";
import type { ProcessFiles } from "../../files/files.js";
import { isLoopback } from "../../kernel/loopback.js";
import type { WebRequest } from "../../lib/net/http-server.js";
import { basicCredentials, findPasswordHash, isInRange, matchesHash } from "../web/access.js";
import { refuseRequest } from "../web/refusal.js";
import { toAbsolutePath } from "./config.js";
import type { HttpdDirective } from "./parse.js";

/** Only the last section that has any `Require` counts. */
export function decidingRequirements(directives: readonly HttpdDirective[]): HttpdDirective[] {
  const requirements = directives.filter(({ name }) => name === "require");
  return requirements.filter(({ section }) => section === requirements.at(-1)?.section);
}

/** One requirement that is met suffices. A `realm` means that the client must log in. */
export function decideAccess(
  files: ProcessFiles,
  directives: readonly HttpdDirective[],
  request: WebRequest,
  podAddress: string,
): "granted" | "denied" | { readonly realm: string } {
  const requirements = decidingRequirements(directives).map(({ args }) => args);
  const settingOf = (wanted: string): string | undefined => directives.findLast(({ name }) => name === wanted)?.args[0];
  const hasLogin = settingOf("authtype")?.toLowerCase() === "basic";
  if (requirements.length === 0) return hasLogin ? refuseRequest("authtype (without require)") : "granted";

  const { remoteAddress } = request;
  const admitsClient = ([kind, ...values]: readonly string[]): boolean => {
    if (kind === "local") return isLoopback(remoteAddress) || remoteAddress === podAddress;
    return kind === "ip"
      ? values.some((range) => isInRange(remoteAddress, range))
      : kind === "all" && values[0] === "granted";
  };
  if (requirements.some(admitsClient)) return "granted";
  const logins = requirements.filter(([kind]) => kind === "user" || kind === "valid-user");
  if (logins.length === 0) return "denied";

  const [realm, path] = [settingOf("authname"), settingOf("authuserfile")];
  if (!hasLogin || realm === undefined || path === undefined)
    return refuseRequest("require (with an incomplete login)");
  const { user, password } = basicCredentials(request) ?? {};
  if (user === undefined || password === undefined) return { realm };
  const file = tryCall(() => files.read(toAbsolutePath(path))) ?? refuseRequest("authuserfile (unreadable file)");
  const hash = findPasswordHash(file, user);
  const isListed = logins.some(([kind, ...names]) => kind === "valid-user" || names.map(toHeaderBytes).includes(user));
  return isListed && hash !== undefined && matchesHash(password, hash) ? "granted" : { realm };
}
