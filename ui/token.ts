import { opensLearner } from "./class/tokens.js";

const KEPT = "mockube-token";

/**
 * Reads the token behind the # of the link. A learner's stays in the address, which works again in every tab. Others
 * are kept for this tab only and removed from the address, which can be seen on a projector.
 */
export function takeToken(): string {
  const given = location.hash.slice(1);
  if (opensLearner(given)) return given;
  try {
    if (given) {
      sessionStorage.setItem(KEPT, given);
      history.replaceState(null, "", location.pathname);
    }
    return sessionStorage.getItem(KEPT) ?? "";
  } catch {
    // without storage, the token stays in the address
    return given;
  }
}
