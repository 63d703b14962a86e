/**
 * Stores the sample API server's objects in memory, and implements its REST verbs. Source: the REST handlers of
 * apiserver, as far as tests and tutorials need them.
 */

import { isObject } from "../../../api/kinds/go-fmt.js";
import { parseLabelSelector } from "../../../api/kinds/labels.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { byEntryKey } from "../../../api/machinery/compare.js";
import type { Process } from "../../kernel/program.js";

export const GROUP = "wardle.example.com";

export interface SampleApiResource {
  readonly name: string;
  readonly singularName: string;
  readonly namespaced: boolean;
  readonly kind: string;
}

/** The error of a failed request, as a Status. */
export class SampleApiError extends Error {
  constructor(
    readonly code: number,
    readonly reason: string,
    message: string,
    readonly details: object = {},
  ) {
    super(message);
  }
}

export interface SampleApiPath {
  readonly resource: SampleApiResource;
  readonly apiVersion: string;
  /** Empty for a cluster-scoped resource, or for a list across all namespaces. */
  readonly namespace: string;
  readonly name: string;
}

/** Applies a JSON merge patch (RFC 7386). */
function applyMergePatch(value: unknown, patch: unknown): unknown {
  if (!isObject(patch)) return patch;
  const result = isObject(value) ? { ...value } : {};
  for (const [name, part] of Object.entries(patch)) {
    if (part === null) delete result[name];
    else result[name] = applyMergePatch(result[name], part);
  }
  return result;
}

const statusError = ({ resource, name }: SampleApiPath, code: number, reason: string, cause: string): SampleApiError =>
  new SampleApiError(code, reason, `${resource.name}.${GROUP} "${name}" ${cause}`, {
    name,
    group: GROUP,
    kind: resource.name,
  });

export class SampleObjectStore {
  private readonly objects = new Map<string, ApiObject>();
  private revision = 1;

  constructor(private readonly process: Process) {}

  private keyOf = ({ resource, namespace, name }: SampleApiPath): string => `${resource.name}/${namespace}/${name}`;

  private store(apiPath: SampleApiPath, object: ApiObject): ApiObject {
    this.revision++;
    const stored = { ...object, metadata: { ...object.metadata, resourceVersion: String(this.revision) } };
    this.objects.set(this.keyOf(apiPath), stored);
    return this.toVersion(apiPath, stored);
  }

  /** Returns a copy of the object with the request's apiVersion and kind. No fields are converted. */
  private toVersion = ({ apiVersion, resource }: SampleApiPath, object: ApiObject): ApiObject => ({
    ...object,
    kind: resource.kind,
    apiVersion,
  });

  get(apiPath: SampleApiPath): ApiObject {
    const found = this.objects.get(this.keyOf(apiPath));
    if (!found) throw statusError(apiPath, 404, "NotFound", "not found");
    return this.toVersion(apiPath, found);
  }

  list(
    apiPath: SampleApiPath,
    selector: string,
  ): { readonly resourceVersion: string; readonly items: readonly ApiObject[] } {
    const prefix =
      apiPath.namespace === "" ? `${apiPath.resource.name}/` : `${apiPath.resource.name}/${apiPath.namespace}/`;
    const { matches } = parseLabelSelector(selector);
    const items = [...this.objects]
      .filter(([key, { metadata }]) => key.startsWith(prefix) && matches(metadata.labels ?? {}))
      .sort(byEntryKey);
    return {
      resourceVersion: String(this.revision),
      items: items.map(([, object]) => this.toVersion(apiPath, object)),
    };
  }

  create(path: SampleApiPath, { metadata = {}, ...rest }: Partial<ApiObject>): ApiObject {
    const { random } = this.process;
    const name = metadata.name ?? (metadata.generateName ? metadata.generateName + random.uuid().slice(0, 5) : "");
    const apiPath = { ...path, name };
    if (name === "")
      throw statusError(
        apiPath,
        422,
        "Invalid",
        "is invalid: metadata.name: Required value: name or generateName is required",
      );
    if (this.objects.has(this.keyOf(apiPath))) throw statusError(apiPath, 409, "AlreadyExists", "already exists");

    const generatedFields = {
      uid: random.uuid(),
      creationTimestamp: new Date(this.process.now()).toISOString().replace(/\.\d+/, ""),
    };
    const namespaceField = apiPath.resource.namespaced ? { namespace: apiPath.namespace } : {};
    const defaults = apiPath.resource.name === "flunders" ? { spec: {}, status: {} } : {};
    return this.store(apiPath, {
      ...defaults,
      ...rest,
      metadata: { ...metadata, name, ...namespaceField, ...generatedFields },
    } as ApiObject);
  }

  replace(apiPath: SampleApiPath, object: ApiObject): ApiObject {
    const { metadata: before } = this.get(apiPath);
    const { resourceVersion } = object.metadata;
    if (!resourceVersion)
      throw statusError(
        apiPath,
        422,
        "Invalid",
        "is invalid: metadata.resourceVersion: Invalid value: 0: must be specified for an update",
      );
    if (resourceVersion !== before.resourceVersion)
      throw new SampleApiError(
        409,
        "Conflict",
        `Operation cannot be fulfilled on ${apiPath.resource.name}.${GROUP} "${apiPath.name}": the object has been modified; please apply your changes to the latest version and try again`,
      );
    return this.store(apiPath, {
      ...object,
      metadata: { ...object.metadata, uid: before.uid, creationTimestamp: before.creationTimestamp },
    });
  }

  patch(apiPath: SampleApiPath, patch: unknown): ApiObject {
    return this.store(apiPath, applyMergePatch(this.get(apiPath), patch) as ApiObject);
  }

  delete(apiPath: SampleApiPath): ApiObject {
    const found = this.get(apiPath);
    this.objects.delete(this.keyOf(apiPath));
    return found;
  }
}
