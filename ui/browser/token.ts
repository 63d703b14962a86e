import { isLearnerToken } from "../protocol/class-tokens.js";

const STORAGE_KEY = "mockube-token";

/**
 * Reads the token from the URL fragment. A learner's token stays there, so that the link works in any tab. Other tokens
 * move to session storage, because the address bar may be visible on a projector.
 */
export function takeToken(): string {
  const fragment = location.hash.slice(1);
  if (isLearnerToken(fragment)) return fragment;
  try {
    if (fragment) {
      sessionStorage.setItem(STORAGE_KEY, fragment);
      history.replaceState(null, "", location.pathname + location.search);
    }
    return sessionStorage.getItem(STORAGE_KEY) ?? "";
  } catch {
    // If session storage is unavailable, leave the token in the URL.
    return fragment;
  }
}
