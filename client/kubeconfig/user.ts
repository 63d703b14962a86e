/** Adds users to a kubeconfig that also has other entries. */
import { openKubeconfig } from "./document.js";
import { findByName, itemFields, type KubeconfigItem } from "./entries.js";
import { KubeconfigError } from "./error.js";
import { contextName, type UserCertificate, userFields } from "./render.js";

/** Whether the kubeconfig has a current context. */
export const hasCurrentContext = (text: string): boolean => Boolean(openKubeconfig(text).config().current);

/**
 * Adds a user, and a context that pairs the user with the current context's cluster. Does not switch to the new
 * context. Throws KubeconfigError.
 */
export function putUser(
  text: string,
  user: UserCertificate,
  namespace?: string,
): { readonly text: string; readonly context: string } {
  const document = openKubeconfig(text);
  const { contexts, current } = document.config();
  const { cluster } = itemFields(findByName(contexts, current), "context");
  if (typeof cluster !== "string") throw new KubeconfigError("it has no current context");
  const context = contextName(user.name, cluster);
  // The user entry gets the same name as its context.
  document.put("users", context, "user", userFields(user));
  document.put("contexts", context, "context", { cluster, user: context, ...(namespace ? { namespace } : {}) });
  return { text: document.text(), context };
}

/** Whether `context` is named like one that `putUser` creates, and refers to the same cluster as one of `contexts`. */
export function isUserOf(context: KubeconfigItem, contexts: readonly KubeconfigItem[]): boolean {
  const { cluster, user } = itemFields(context, "context");
  return (
    user === context.name &&
    String(user).endsWith(`@${cluster}`) &&
    contexts.some((other) => itemFields(other, "context").cluster === cluster)
  );
}
