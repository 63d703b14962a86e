import { groupOf } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { getRelease, type Release } from "../../../api/kinds/releases/index.js";
import { stringifyLossless } from "../../../api/machinery/exact.js";
import { jsonToYaml } from "../../../server/codec/yaml.js";
import { type FolderSyncResult, RECORDED_PODS_FILE, syncExportFolder } from "../../manifests/export-folder.js";
import { objectIdentity } from "../../manifests/order.js";
import { formatRecordingFile, RECORDING_FILE, RECORDING_FORMAT } from "../../manifests/recording-file.js";
import { ApiResponseError, type JsonApiClient } from "./api-client.js";
import {
  discoverPreferredResources,
  listAllObjects,
  qualifiedResourceName,
  type ReadFailure,
  type ResourceDescription,
} from "./discovery.js";
import { isEmptyDefaultObject, isExcludedFromExport, isTransientKind } from "./exclusions.js";
import { exportFilePath } from "./file-path.js";
import { type ClusterLookup, createClusterLookup } from "./lookup.js";
import { toPortable } from "./portable.js";
import { describeForRecording } from "./recorded-details.js";
import { selectRecordedPods } from "./recorded-pods.js";

export interface ExportOptions {
  /** Also exports built-in objects and controller-generated objects. */
  readonly all?: boolean;
  /** Whether to export Secrets. Default: true. */
  readonly secrets?: boolean;
  /** Exports only these namespaces. Default: all. */
  readonly namespaces?: readonly string[];
  /** Also writes `RECORDING_FILE`. */
  readonly isRecording?: boolean;
}

export interface ExportResult extends FolderSyncResult {
  /** Kinds that could not be read. */
  readonly readFailures: readonly ReadFailure[];
}

/**
 * Writes the objects of a cluster into a folder, one file for each. Only reads from the cluster. The same objects
 * always give the same bytes.
 */
export async function exportTo(
  folder: string,
  client: JsonApiClient,
  options: ExportOptions = {},
): Promise<ExportResult> {
  const { resources, readFailures: unread } = await discoverPreferredResources(client);
  const exportable = resources.filter((resource) => shouldExport(resource, options));
  const readFailures = [...unread];
  const listings = await Promise.all(
    exportable.map((resource) => listForExport(client, resource, options, readFailures)),
  );

  const objects = listings.flatMap((listing) => listing.objects);
  const lookup = createClusterLookup(objects);
  const exported = selectObjects(listings, lookup, options);
  const files = new Map(exported.map(({ file, portable }) => [file, jsonToYaml(stringifyLossless(portable))]));
  const kubernetesVersion = await readVersion(client);
  const recordedPods = formatRecordedPods(
    objects,
    new Set(exported.map(({ object }) => object)),
    lookup,
    getRelease(kubernetesVersion),
  );
  const fileCount = files.size;
  if (recordedPods) files.set(RECORDED_PODS_FILE, recordedPods);
  if (options.isRecording) {
    const failed = new Set(readFailures.map(({ resource }) => resource));
    const kinds = resources.map((each) => {
      const { apiVersion, kind, namespaced } = each;
      const resource = qualifiedResourceName(each);
      return { apiVersion, kind, resource, namespaced, wasRead: exportable.includes(each) && !failed.has(resource) };
    });
    const unreadApis = unread.map(({ resource }) => resource).sort();
    const scope = { format: RECORDING_FORMAT, kubernetesVersion, namespaces: options.namespaces, kinds, unreadApis };
    const entries = exported.map(({ object, file }) => describeForRecording(object, file));
    files.set(RECORDING_FILE, formatRecordingFile({ scope, entries }));
  }
  const hasSecrets = options.secrets !== false;
  const syncResult = await syncExportFolder(folder, files, {
    // Keep the old files of resources that could not be read.
    shouldKeep: (relativePath) => readFailures.some(({ resource }) => fileBelongsTo(resource, relativePath)),
    // kubectl's copy of an applied Secret has its values.
    isSecret: (relativePath) =>
      fileBelongsTo("secrets", relativePath) || (hasSecrets && relativePath === RECORDING_FILE),
    isUncounted: (relativePath) => relativePath === RECORDING_FILE,
  });
  return { ...syncResult, fileCount, readFailures };
}

/** Returns undefined if the server hides its version. */
async function readVersion(client: JsonApiClient): Promise<string | undefined> {
  const version = await client.get("/version").catch((error: unknown) => {
    if (!(error instanceof ApiResponseError)) throw error;
  });
  // Managed clusters report a minor version such as "33+".
  return version ? `${version.major}.${Number.parseInt(version.minor, 10)}` : undefined;
}

/** Returns the text of `RECORDED_PODS_FILE`, if any exported workload needs objects that have no file of their own. */
function formatRecordedPods(
  objects: readonly ApiObject[],
  exported: ReadonlySet<ApiObject>,
  lookup: ClusterLookup,
  release: Release,
): string | undefined {
  const entries = [...selectRecordedPods(objects, lookup, release)].flatMap(([workload, generated]) => {
    const recorded = generated.filter((object) => !exported.has(object)).map((object) => toPortable(object, lookup));
    return exported.has(workload) && recorded.length > 0
      ? [[objectIdentity(workload, workload.metadata.namespace), recorded]]
      : [];
  });
  return entries.length > 0 ? jsonToYaml(stringifyLossless(Object.fromEntries(entries))) : undefined;
}

interface ExportListing {
  readonly resource: ResourceDescription;
  readonly objects: readonly ApiObject[];
}

/** Lists a resource's objects. If the server responds with an error, adds it to `readFailures` and lists nothing. */
async function listForExport(
  client: JsonApiClient,
  resource: ResourceDescription,
  options: ExportOptions,
  readFailures: ReadFailure[],
): Promise<ExportListing> {
  // The namespace "" stands for the whole cluster.
  const namespacesToList = resource.namespaced && options.namespaces ? options.namespaces : [""];
  try {
    const lists = await Promise.all(namespacesToList.map((namespace) => listAllObjects(client, resource, namespace)));
    return { resource, objects: lists.flat() };
  } catch (error) {
    // An error without a response means that the server is unreachable, so abort the whole export.
    if (!(error instanceof ApiResponseError)) throw error;
    readFailures.push({ resource: qualifiedResourceName(resource), reason: error.message });
    return { resource, objects: [] };
  }
}

/** Returns each object to export, with its portable form and its relative file path. */
function selectObjects(listings: readonly ExportListing[], lookup: ClusterLookup, { all }: ExportOptions) {
  return listings.flatMap(({ resource, objects }) =>
    objects.flatMap((object) => {
      if (object.metadata.deletionTimestamp || (!all && isExcludedFromExport(object, lookup))) return [];
      const portable = toPortable(object, lookup);
      if (!all && isEmptyDefaultObject(portable)) return [];
      return [{ object, portable, file: exportFilePath(resource, portable) }];
    }),
  );
}

/**
 * Whether an exported file belongs to a resource, such as `statefulsets.apps`, or a group version, such as `apps/v1`.
 */
function fileBelongsTo(resourceOrGroupVersion: string, relativePath: string): boolean {
  // The path is `NAMESPACE/RESOURCE/NAME.yaml`.
  const [, resource = ""] = relativePath.split("/");
  if (resource === resourceOrGroupVersion) return true;
  const isGroupVersion = resourceOrGroupVersion.includes("/");
  return isGroupVersion && resource.endsWith(`.${groupOf(resourceOrGroupVersion)}`);
}

/**
 * Whether to export a resource. It must support list and create, which excludes reviews and metrics. Events are
 * exported from the core group only.
 */
function shouldExport(
  { apiVersion, kind, name, namespaced, verbs }: ResourceDescription,
  { all = false, secrets = true, namespaces }: ExportOptions,
): boolean {
  if (!all && isTransientKind({ apiVersion, kind })) return false;
  if (!verbs.includes("list") || !verbs.includes("create") || apiVersion.startsWith("events.k8s.io/")) return false;
  if (!secrets && apiVersion === "v1" && name === "secrets") return false;
  // If only some namespaces are exported, the only cluster-scoped objects included are CRDs.
  return namespaced || namespaces === undefined || kind === "CustomResourceDefinition";
}
