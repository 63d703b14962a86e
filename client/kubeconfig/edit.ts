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
  MOCKUBE_ENTRY_NAME,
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
  document.setCurrentContext(context);
  return { text: document.text(), context, previous };
}

/** Returns the extensions of a context, with mockube's extension added or replaced. */
function withOwnerExtension(context: KubeconfigItem | undefined, ownerExtension: OwnerExtension): KubeconfigItem[] {
  const otherExtensions = contextExtensions(context).filter((extension) => extension.name !== MOCKUBE_ENTRY_NAME);
  const fields = Object.entries(ownerExtension)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => [key, String(value)]);
  return [...otherExtensions, { name: MOCKUBE_ENTRY_NAME, extension: Object.fromEntries(fields) }];
}

/** The contexts that were removed, and the context that is current now. */
export interface RemovedContexts {
  readonly contexts: readonly string[];
  readonly current?: string;
}

/** The contexts of a kubeconfig, grouped by what the removal of clusters does to them. */
interface KubeconfigRemoval {
  readonly removedAdminContexts: readonly KubeconfigItem[];
  readonly removedUserContexts: readonly KubeconfigItem[];
  readonly remaining: readonly KubeconfigItem[];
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
    if (stateFolder === undefined) return isOurAdminContext(config, context);
    const state = readOwnerExtension(context)?.state;
    return state !== undefined && isSameFolder(state, stateFolder);
  });
  if (removedAdminContexts.length === 0) return { text, contexts: [], current: config.current };

  const removedUserContexts = userContexts(config, removedAdminContexts);
  const remaining = config.contexts.filter(
    (context) => !removedAdminContexts.includes(context) && !removedUserContexts.includes(context),
  );
  const removal = { removedAdminContexts, removedUserContexts, remaining };

  for (const context of removedAdminContexts) removeClusterEntries(document, context);
  removeUsers(document, removedUserContexts);
  repairPreviousContextLinks(document, removal);
  const current = chooseCurrentContext(config.current, removal);
  if (current !== config.current) document.setCurrentContext(current ?? "");
  return {
    text: document.text(),
    contexts: [...removedAdminContexts, ...removedUserContexts].map((context) => String(context.name)),
    current,
  };
}

function isOurAdminContext(config: KubeconfigEntries, context: KubeconfigItem): boolean {
  if (readOwnerExtension(context)) return true;
  // A stored or copied entry may have no owner extension, so also recognize entries by their names and their CA.
  const names = ownedEntryNames(context);
  return names !== undefined && names.context === names.cluster && hasOurCA(findByName(config.clusters, names.cluster));
}

/**
 * Follows the chain of previous contexts to the first context that is not being removed. Returns "" if there is none.
 */
function findSurvivingContext(
  start: string | undefined,
  { removedAdminContexts, remaining }: KubeconfigRemoval,
): string {
  const seen = new Set<string>();
  let name = start;
  while (name && !seen.has(name)) {
    if (findByName(remaining, name)) return name;
    seen.add(name);
    name = readOwnerExtension(findByName(removedAdminContexts, name))?.previousContext;
  }
  return "";
}

/** Updates each `previousContext` that points to a removed context. */
function repairPreviousContextLinks(document: KubeconfigDocument, removal: KubeconfigRemoval): void {
  for (const context of removal.remaining) {
    const ownerExtension = readOwnerExtension(context);
    const oldLink = ownerExtension?.previousContext;
    if (!oldLink || !findByName(removal.removedAdminContexts, oldLink)) continue;

    const previousContext = findSurvivingContext(oldLink, removal) || undefined;
    document.put("contexts", String(context.name), "context", {
      ...itemFields(context, "context"),
      extensions: withOwnerExtension(context, { ...ownerExtension, previousContext }),
    });
  }
}

function chooseCurrentContext(current: string | undefined, removal: KubeconfigRemoval): string | undefined {
  const { removedAdminContexts, removedUserContexts } = removal;
  // A user context records no previous context, so follow the chain from its cluster's administrator context.
  const currentUserContext = findByName(removedUserContexts, current);
  const chainStart = currentUserContext
    ? removedAdminContexts.find((context) => isUserOf(currentUserContext, [context]))?.name
    : current;
  return findByName(removedAdminContexts, chainStart) ? findSurvivingContext(chainStart, removal) : current;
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
  for (const { name } of users) {
    document.remove("contexts", String(name));
    document.remove("users", String(name));
  }
}

function removeClusterEntries(document: KubeconfigDocument, context: KubeconfigItem): void {
  const names = ownedEntryNames(context);
  document.remove("contexts", String(context.name));
  if (!names) return;
  document.remove("clusters", names.cluster);
  document.remove("users", names.user);
}
