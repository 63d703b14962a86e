import { opensLearner } from "./class/tokens.js";

const STORAGE_KEY = "mockube-token";

/**
 * Reads the token behind the # of the link. A learner's stays in the address, which works again in every tab. Others
 * are kept for this tab only and removed from the address, which can be seen on a projector.
 */
export function takeToken(): string {
  const fragment = location.hash.slice(1);
  if (opensLearner(fragment)) return fragment;
  try {
    if (fragment) {
      sessionStorage.setItem(STORAGE_KEY, fragment);
      history.replaceState(null, "", location.pathname);
    }
    return sessionStorage.getItem(STORAGE_KEY) ?? "";
  } catch {
    // without storage, the token stays in the address
    return fragment;
  }
}
