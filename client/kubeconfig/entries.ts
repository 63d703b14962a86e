/**
 * Reads the entries of a kubeconfig, and chooses names for a mockube cluster's entries. mockube recognizes its own
 * contexts by an "owner extension": an item of `extensions` with the cluster's state folder or PID.
 */
import { X509Certificate } from "node:crypto";
import path from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { isKindContextName, kindContextName } from "../../host/named-clusters.js";
import { UserError } from "../../host/user-error.js";
import {
  adminUserName,
  type KubeconfigOwner,
  MOCKUBE_ENTRY_NAME,
  type OwnerExtension,
  preferredContextName,
} from "./render.js";

/** A cluster, user or context entry. Scalars are parsed as strings (see document.ts). */
export interface KubeconfigItem {
  readonly name?: string;
  readonly [field: string]: unknown;
}

export interface KubeconfigEntries {
  readonly clusters: readonly KubeconfigItem[];
  readonly users: readonly KubeconfigItem[];
  readonly contexts: readonly KubeconfigItem[];
  readonly current?: string;
}

/** The names of a cluster's entries in a file. */
interface KubeconfigNames {
  readonly context: string;
  readonly cluster: string;
  readonly user: string;
}

/** Whether the cluster with this owner extension and server URL no longer exists. */
export type IsClusterGone = (ownerExtension: OwnerExtension, server: string) => boolean;

/** Returns the object in a field of an entry, such as its `cluster`. Returns an empty object if there is none. */
export const itemFields = (item: KubeconfigItem | undefined, field: string): Readonly<Record<string, unknown>> => {
  const value = item?.[field];
  return typeof value === "object" && value !== null ? (value as Record<string, unknown>) : {};
};

export const contextExtensions = (context: KubeconfigItem | undefined): readonly KubeconfigItem[] => {
  const { extensions } = itemFields(context, "context");
  return Array.isArray(extensions) ? extensions : [];
};

/** Reads mockube's extension from a context. Returns undefined if the context has none. */
export function readOwnerExtension(context: KubeconfigItem | undefined): OwnerExtension | undefined {
  const ownerExtension = contextExtensions(context).find((item) => item?.name === MOCKUBE_ENTRY_NAME);
  if (!ownerExtension) return undefined;
  const { state, pid, previousContext } = itemFields(ownerExtension, "extension") as Partial<
    Record<keyof OwnerExtension, string>
  >;
  return { state, pid: pid === undefined ? undefined : Number(pid), previousContext };
}

export const findByName = (list: readonly KubeconfigItem[], name: unknown): KubeconfigItem | undefined =>
  list.find((item) => item?.name === name);

function contextServer(config: KubeconfigEntries, context: KubeconfigItem): string {
  const cluster = findByName(config.clusters, itemFields(context, "context").cluster);
  return String(itemFields(cluster, "cluster").server);
}

/**
 * Chooses the names of a cluster's kubeconfig entries. Reuses the existing names if the cluster is already in the file.
 * Otherwise uses its preferred name, with a suffix such as `-2` if that name is taken.
 */
export function chooseEntryNames(
  config: KubeconfigEntries,
  { state }: KubeconfigOwner,
  isGone: IsClusterGone,
): KubeconfigNames {
  const preferred = preferredContextName(state);
  if (state !== undefined) {
    const ownContexts = config.contexts.filter((context) => readOwnerExtension(context)?.state === state);
    // An earlier cluster in this folder may have left entries that follow the other naming scheme.
    const existingNames = ownContexts
      .map(ownedEntryNames)
      .find((names) => names && isKindContextName(names.cluster) === isKindContextName(preferred));
    if (existingNames) return existingNames;
  }

  for (let suffix = 1; ; suffix++) {
    const name = suffix === 1 ? preferred : `${preferred}-${suffix}`;
    if (isNameAvailable(config, name, isGone)) return { context: name, cluster: name, user: adminUserName(name) };
    // Scripts select this context by its name, so with a suffix they would act on the other cluster.
    if (isKindContextName(name))
      throw new UserError(
        `the kubeconfig already uses the name ${name} for another cluster: choose another cluster name, or set KUBECONFIG to another file`,
      );
  }
}

/**
 * Returns the names of a context, its cluster and its user, or undefined if the last two do not follow mockube's naming
 * scheme. The context itself may have been renamed.
 */
export function ownedEntryNames(context: KubeconfigItem): KubeconfigNames | undefined {
  const { cluster, user } = itemFields(context, "context");
  if (typeof cluster !== "string" || user !== adminUserName(cluster)) return undefined;
  const state = readOwnerExtension(context)?.state;
  const names = [MOCKUBE_ENTRY_NAME, preferredContextName(state)];
  if (state !== undefined) {
    const clusterName = path.basename(state);
    // A cluster may have had its name in another home folder. The marker that selects kind's name is missing if the
    // state folder has been removed.
    names.push(`${MOCKUBE_ENTRY_NAME}-${clusterName}`, kindContextName(clusterName));
  }
  const withoutSuffix = cluster.replace(/-\d+$/, "");
  if (!names.includes(cluster) && !names.includes(withoutSuffix)) return undefined;
  return { context: String(context.name), cluster, user };
}

/**
 * Whether the administrator's user entry for a cluster name may be overwritten. It may if it has only a token. It may
 * also have a client certificate, but only if mockube wrote the matching context.
 */
function canOverwriteUser(config: KubeconfigEntries, name: string): boolean {
  const user = findByName(config.users, adminUserName(name));
  const hasOurContext = config.contexts.some(
    (item) => ownedEntryNames(item)?.cluster === name && readOwnerExtension(item),
  );
  const overwritableFields = hasOurContext ? ["token", "client-certificate-data", "client-key-data"] : ["token"];
  return Object.keys(itemFields(user, "user")).every((field) => overwritableFields.includes(field));
}

/** Whether a name is unused, or used only by a mockube cluster that no longer exists. */
function isNameAvailable(config: KubeconfigEntries, name: string, isGone: IsClusterGone): boolean {
  const cluster = findByName(config.clusters, name);
  if (cluster && !hasOurCA(cluster)) return false;
  if (!canOverwriteUser(config, name)) return false;

  // Every context that uses the name must be a mockube context that can be replaced.
  return config.contexts.every((context) => {
    const belongsToNamedCluster = ownedEntryNames(context)?.cluster === name;
    if (!belongsToNamedCluster) return context.name !== name;
    const ownerExtension = readOwnerExtension(context);
    // A context can be replaced if its cluster is gone, or if it has no owner extension, as when the user wrote it.
    return ownerExtension === undefined || isGone(ownerExtension, contextServer(config, context));
  });
}

/** Whether mockube made the cluster's certificate authority. */
export function hasOurCA(cluster: KubeconfigItem | undefined): boolean {
  const data = itemFields(cluster, "cluster")["certificate-authority-data"];
  return unlessThrows(() => new X509Certificate(Buffer.from(String(data), "base64")))?.subject === "CN=mockube-ca";
}
