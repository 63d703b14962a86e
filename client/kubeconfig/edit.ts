/**
 * Adds and removes mockube clusters in the text of a kubeconfig. Each cluster has an administrator's context, marked by
 * an "owner extension" that records the cluster's state folder or PID and the previously current context. A cluster may
 * also have "user contexts", one for each user that was added to it.
 */
import { type KubeconfigDocument, openKubeconfig } from "./document.js";
import {
  chooseEntryNames,
  contextExtensions,
  findByName,
  hasOurCA,
  type IsClusterGone,
  itemFields,
  type KubeconfigEntries,
  type KubeconfigItem,
  ownedEntryNames,
  readOwnerExtension,
} from "./entries.js";
import { KubeconfigError } from "./error.js";
import {
  type AdminConnection,
  adminFields,
  clusterFields,
  type KubeconfigOwner,
  NAME,
  type OwnerExtension,
} from "./render.js";
import { isUserOf } from "./user.js";

/** A cluster's context in a kubeconfig file, and the context that was current before it was added. */
export interface ContextChange {
  /** The name of the cluster's context. */
  readonly context: string;
  /** The name of the context that was current before. */
  readonly previous?: string;
}

/** Adds a cluster to the text of a kubeconfig, and makes its context the current one. Throws KubeconfigError. */
export function putCluster(
  text: string,
  connection: AdminConnection,
  owner: KubeconfigOwner,
  isGone: IsClusterGone,
): ContextChange & { readonly text: string } {
  const document = openKubeconfig(text);
  const config = document.config();
  const { context, cluster, user } = chooseEntryNames(config, owner, isGone);
  const oldContext = findByName(config.contexts, context);
  // If the cluster's context is already current, keep the previous context that was recorded for it.
  const previous =
    config.current === context ? readOwnerExtension(oldContext)?.previousContext : config.current || undefined;
  const fields = clusterFields(connection);
  // Keep user settings such as the namespace only if the CA shows that this is the same cluster.
  const isSameCluster =
    itemFields(findByName(config.clusters, cluster), "cluster")["certificate-authority-data"] ===
    fields["certificate-authority-data"];
  // If this replaces a different cluster of the same name, remove that cluster's users and their contexts.
  if (!isSameCluster && oldContext) removeUsers(document, userContexts(config, [oldContext]));
  document.put("clusters", cluster, "cluster", fields);
  document.put("users", user, "user", adminFields(connection));
  document.put("contexts", context, "context", {
    ...(isSameCluster ? itemFields(oldContext, "context") : {}),
    cluster,
    user,
    extensions: withOwnerExtension(isSameCluster ? oldContext : undefined, { ...owner, previousContext: previous }),
  });
  document.setCurrent(context);
  return { text: document.text(), context, previous };
}

const withOwnerExtension = (context: KubeconfigItem | undefined, ownerExtension: OwnerExtension): KubeconfigItem[] => [
  ...contextExtensions(context).filter((extension) => extension.name !== NAME),
  {
    name: NAME,
    extension: Object.fromEntries(
      Object.entries(ownerExtension).flatMap(([key, value]) => (value === undefined ? [] : [[key, String(value)]])),
    ),
  },
];

/** The contexts that were removed, and the context that is current now. */
export interface RemovedContexts {
  readonly contexts: readonly string[];
  readonly current?: string;
}

/**
 * Removes the cluster of a state folder, or all mockube clusters, from a kubeconfig. If the current context is removed,
 * the previous one is restored. Throws KubeconfigError.
 */
export function removeClusters(
  text: string,
  stateFolder?: string,
  isSameFolder: (folder: string, other: string) => boolean = Object.is,
): RemovedContexts & { readonly text: string } {
  const document = openKubeconfig(text);
  const config = document.config();
  const removedAdminContexts = config.contexts.filter((context) => {
    const ownerExtension = readOwnerExtension(context);
    if (stateFolder !== undefined)
      return ownerExtension?.state !== undefined && isSameFolder(ownerExtension.state, stateFolder);
    const names = ownedEntryNames(context);
    // Older releases wrote no owner extension, so also recognize entries by their names and their CA.
    return (
      ownerExtension !== undefined ||
      (names !== undefined && names.context === names.cluster && hasOurCA(findByName(config.clusters, names.cluster)))
    );
  });
  if (removedAdminContexts.length === 0) return { text, contexts: [], current: config.current };
  /** The user contexts that belong to the removed clusters. */
  const removedUserContexts = userContexts(config, removedAdminContexts);
  const remaining = config.contexts.filter(
    (context) => !removedAdminContexts.includes(context) && !removedUserContexts.includes(context),
  );
  /** Follows the chain of previous contexts to the first context that is not being removed. */
  const findSurvivingContext = (name: string | undefined): string => {
    const seen = new Set<string>();
    for (
      let current = name;
      current && !seen.has(current);
      current = readOwnerExtension(findByName(removedAdminContexts, current))?.previousContext
    ) {
      seen.add(current);
      if (findByName(remaining, current)) return current;
    }
    return "";
  };
  for (const context of removedAdminContexts) removeClusterEntries(document, context);
  removeUsers(document, removedUserContexts);
  // Repair the `previousContext` links that point to a removed context.
  for (const context of remaining) {
    const ownerExtension = readOwnerExtension(context);
    if (ownerExtension?.previousContext && findByName(removedAdminContexts, ownerExtension.previousContext))
      document.put("contexts", String(context.name), "context", {
        ...itemFields(context, "context"),
        extensions: withOwnerExtension(context, {
          ...ownerExtension,
          previousContext: findSurvivingContext(ownerExtension.previousContext) || undefined,
        }),
      });
  }
  // A user context records no previous context, so follow the chain from its cluster's administrator context.
  const currentUserContext = findByName(removedUserContexts, config.current);
  const chainStart = currentUserContext
    ? removedAdminContexts.find((context) => isUserOf(currentUserContext, [context]))?.name
    : config.current;
  const current = findByName(removedAdminContexts, chainStart) ? findSurvivingContext(chainStart) : config.current;
  if (current !== config.current) document.setCurrent(current ?? "");
  return {
    text: document.text(),
    contexts: [...removedAdminContexts, ...removedUserContexts].map((context) => String(context.name)),
    current,
  };
}

/** Whether a kubeconfig contains only mockube entries. Returns false for an invalid kubeconfig. */
export function hasOnlyOurEntries(text: string): boolean {
  try {
    const { clusters, users, contexts } = openKubeconfig(removeClusters(text).text).config();
    return clusters.length + users.length + contexts.length === 0;
  } catch (error) {
    if (error instanceof KubeconfigError) return false;
    throw error;
  }
}

const userContexts = ({ contexts }: KubeconfigEntries, adminContexts: readonly KubeconfigItem[]): KubeconfigItem[] =>
  contexts.filter((context) => !adminContexts.includes(context) && isUserOf(context, adminContexts));

function removeUsers(document: KubeconfigDocument, users: readonly KubeconfigItem[]): void {
  for (const { name } of users) for (const list of ["contexts", "users"] as const) document.remove(list, String(name));
}

function removeClusterEntries(document: KubeconfigDocument, context: KubeconfigItem): void {
  const names = ownedEntryNames(context);
  document.remove("contexts", String(context.name));
  if (!names) return;
  document.remove("clusters", names.cluster);
  document.remove("users", names.user);
}
