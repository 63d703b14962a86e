/**
 * The objects of the sample API server, in memory, and the requests for them. Source: the REST handlers of apiserver,
 * as far as tests and tutorials need them.
 */
import { randomUUID } from "node:crypto";
import { isObject } from "../../../api/kinds/go-fmt.js";
import { parseLabelSelector } from "../../../api/kinds/labels.js";
import type { ApiObject } from "../../../api/kinds/object.js";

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
  readonly namespace: string;
  readonly name: string;
}

/** Applies a JSON merge patch (RFC 7386). */
function patched(value: unknown, patch: unknown): unknown {
  if (!isObject(patch)) return patch;
  const result = isObject(value) ? { ...value } : {};
  for (const [name, part] of Object.entries(patch)) {
    if (part === null) delete result[name];
    else result[name] = patched(result[name], part);
  }
  return result;
}

const refused = ({ resource, name }: SampleApiPath, code: number, reason: string, why: string): SampleApiError =>
  new SampleApiError(code, reason, `${resource.name}.${GROUP} "${name}" ${why}`, {
    name,
    group: GROUP,
    kind: resource.name,
  });

export class Objects {
  private readonly all = new Map<string, ApiObject>();
  private revision = 1;

  constructor(private readonly now: () => number) {}

  private keyOf = ({ resource, namespace, name }: SampleApiPath): string => `${resource.name}/${namespace}/${name}`;

  private store(place: SampleApiPath, object: ApiObject): ApiObject {
    const kept = { ...object, metadata: { ...object.metadata, resourceVersion: String(++this.revision) } };
    this.all.set(this.keyOf(place), kept);
    return this.shown(place, kept);
  }

  /** The object in the requested version. */
  private shown = ({ apiVersion, resource }: SampleApiPath, object: ApiObject): ApiObject => ({
    ...object,
    kind: resource.kind,
    apiVersion,
  });

  get(place: SampleApiPath): ApiObject {
    const found = this.all.get(this.keyOf(place));
    if (!found) throw refused(place, 404, "NotFound", "not found");
    return this.shown(place, found);
  }

  list(
    place: SampleApiPath,
    selector: string,
  ): { readonly resourceVersion: string; readonly items: readonly ApiObject[] } {
    const prefix = place.namespace === "" ? `${place.resource.name}/` : `${place.resource.name}/${place.namespace}/`;
    const { matches } = parseLabelSelector(selector);
    const items = [...this.all]
      .filter(([key, { metadata }]) => key.startsWith(prefix) && matches(metadata.labels ?? {}))
      .sort(([a], [b]) => (a < b ? -1 : 1));
    return { resourceVersion: String(this.revision), items: items.map(([, object]) => this.shown(place, object)) };
  }

  create(at: SampleApiPath, { metadata = {}, ...rest }: Partial<ApiObject>): ApiObject {
    const name = metadata.name ?? (metadata.generateName ? metadata.generateName + randomUUID().slice(0, 5) : "");
    if (name === "")
      throw refused(
        { ...at, name },
        422,
        "Invalid",
        "is invalid: metadata.name: Required value: name or generateName is required",
      );
    const place = { ...at, name };
    if (this.all.has(this.keyOf(place))) throw refused(place, 409, "AlreadyExists", "already exists");
    const made = { uid: randomUUID(), creationTimestamp: new Date(this.now()).toISOString().replace(/\.\d+/, "") };
    const own = place.resource.namespaced ? { namespace: place.namespace } : {};
    const empty = place.resource.name === "flunders" ? { spec: {}, status: {} } : {};
    return this.store(place, { ...empty, ...rest, metadata: { ...metadata, name, ...own, ...made } } as ApiObject);
  }

  replace(place: SampleApiPath, object: ApiObject): ApiObject {
    const { metadata: before } = this.get(place);
    const { resourceVersion } = object.metadata;
    if (!resourceVersion)
      throw refused(
        place,
        422,
        "Invalid",
        "is invalid: metadata.resourceVersion: Invalid value: 0: must be specified for an update",
      );
    if (resourceVersion !== before.resourceVersion)
      throw new SampleApiError(
        409,
        "Conflict",
        `Operation cannot be fulfilled on ${place.resource.name}.${GROUP} "${place.name}": the object has been modified; please apply your changes to the latest version and try again`,
      );
    return this.store(place, {
      ...object,
      metadata: { ...object.metadata, uid: before.uid, creationTimestamp: before.creationTimestamp },
    });
  }

  patch(place: SampleApiPath, patch: unknown): ApiObject {
    return this.store(place, patched(this.get(place), patch) as ApiObject);
  }

  delete(place: SampleApiPath): ApiObject {
    const found = this.get(place);
    this.all.delete(this.keyOf(place));
    return found;
  }
}
