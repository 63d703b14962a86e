import { isKind } from "../../../api/kinds/conventions.js";
import { groupOf } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { stringifyLossless } from "../../../api/machinery/exact.js";
import { jsonToYaml } from "../../../server/codec/yaml.js";
import { ApiResponseError, type JsonApiClient } from "./api-client.js";
import {
  discoverPreferredResources,
  listAllObjects,
  qualifiedResourceName,
  type ReadFailure,
  type ResourceDescription,
} from "./discovery.js";
import { type ClusterLookup, isEmptyDefaultObject, isExcludedFromExport, isTransientKind } from "./exclusions.js";
import { exportFilePath } from "./file-path.js";
import { type FolderSyncResult, syncExportFolder } from "./folder.js";
import { toPortable } from "./portable.js";

export interface ExportOptions {
  /** Also exports built-in objects and controller-generated objects. */
  readonly all?: boolean;
  /** Whether to export Secrets. Default: true. */
  readonly secrets?: boolean;
  /** Exports only these namespaces. Default: all. */
  readonly namespaces?: readonly string[];
}

export interface ExportResult extends FolderSyncResult {
  /** Kinds that could not be read. */
  readonly unread: readonly ReadFailure[];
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
  const { resources, unread } = await discoverPreferredResources(client);
  const exportable = resources.filter((resource) => shouldExport(resource, options));
  const readFailures = [...unread];
  const objectsByResource = await Promise.all(
    exportable.map(async (resource): Promise<[ResourceDescription, ApiObject[]]> => {
      const namespacesToList = resource.namespaced && options.namespaces ? options.namespaces : [""];
      try {
        return [
          resource,
          (await Promise.all(namespacesToList.map((namespace) => listAllObjects(client, resource, namespace)))).flat(),
        ];
      } catch (error) {
        // Any other error means that the server is unreachable, so abort the whole export.
        if (!(error instanceof ApiResponseError)) throw error;
        readFailures.push({ what: qualifiedResourceName(resource), why: error.message });
        return [resource, []];
      }
    }),
  );
  const lookup = createClusterLookup(objectsByResource.flatMap(([, objects]) => objects));
  const files = new Map<string, string>();
  for (const [resource, objects] of objectsByResource) {
    for (const object of objects) {
      // objects that are being deleted are left out
      if (object.metadata.deletionTimestamp || (!options.all && isExcludedFromExport(object, lookup))) continue;
      const portable = toPortable(object, lookup.exists);
      if (options.all || !isEmptyDefaultObject(portable))
        files.set(exportFilePath(resource, portable), jsonToYaml(stringifyLossless(portable)));
    }
  }
  const shouldKeep = (relativePath: string): boolean =>
    readFailures.some(({ what }) => fileBelongsTo(what, relativePath));
  return {
    ...(await syncExportFolder(folder, files, {
      stays: shouldKeep,
      isSecret: (relativePath) => fileBelongsTo("secrets", relativePath),
    })),
    unread: readFailures,
  };
}

/**
 * Whether an exported file belongs to the given resource or group version. Used to keep the files of resources that
 * could not be read.
 */
function fileBelongsTo(resourceOrGroupVersion: string, relativePath: string): boolean {
  // The path is `NAMESPACE/RESOURCE/NAME.yaml`.
  const [, resource] = relativePath.split("/");
  return (
    resource === resourceOrGroupVersion ||
    (resourceOrGroupVersion.includes("/") && resource.endsWith(`.${groupOf(resourceOrGroupVersion)}`))
  );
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

function createClusterLookup(objects: readonly ApiObject[]): ClusterLookup {
  const uids = new Set(objects.map(({ metadata }) => metadata.uid));
  const servicesWithSelector = objects.filter(
    (object) => object.apiVersion === "v1" && isKind(object, "Service") && object.spec?.selector,
  );
  const services = new Set(servicesWithSelector.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`));
  return {
    exists: (uid) => uids.has(uid),
    hasSelector: (namespace, service) => services.has(`${namespace}/${service}`),
  };
}
