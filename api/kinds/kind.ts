import type { FieldError } from "../machinery/field.js";
import type { ApiObject } from "./object.js";
import { DEFAULT_RELEASE, type Features, type Release } from "./releases/index.js";
import type { TypedResource } from "./resources.js";
import type { KindSchema } from "./schema/schema.js";

/**
 * A function type with bivariant parameters, like a method, so that a `Kind<Pod>` is assignable to `Kind`. This is safe
 * because a kind's hooks receive only objects that were decoded with its schema.
 */
export type KindHook<Args extends unknown[], Result> = { hook(...args: Args): Result }["hook"];

/** Verbs that a resource can serve, as discovery spells them. */
export type Verb = "create" | "delete" | "deletecollection" | "get" | "list" | "patch" | "update" | "watch";

/** All verbs, for kinds that support every one. */
export const ALL_VERBS: readonly Verb[] = [
  "create",
  "delete",
  "deletecollection",
  "get",
  "list",
  "patch",
  "update",
  "watch",
];

/** One column of `kubectl get`, as in metav1.TableColumnDefinition. */
export interface TableColumn {
  readonly name: string;
  readonly type: "string" | "integer" | "number" | "boolean" | "date";
  readonly format?: string;
  /** 0 if the column is always shown, or 1 if it appears only with `-o wide`. */
  readonly priority?: number;
  readonly description?: string;
}

/** Data that printing a row may need. */
export interface PrintContext {
  /** The cluster's current time in epoch milliseconds, used to compute ages. */
  readonly now: number;
  /** All objects of the table, if it shows a list. */
  readonly list?: readonly ApiObject[];
}

/** The table of a kind in `kubectl get`. Source: pkg/printers/internalversion. */
export interface Printer<T extends ApiObject = ApiObject> {
  readonly columns: readonly TableColumn[];
  /** Compares two rows, for lists that are not sorted by name. */
  compareRows?(a: T, b: T): number;
  /**
   * Builds a row, with cells in the order of `columns`. A row may also have conditions, such as Completed for a
   * finished pod.
   */
  row(
    object: T,
    ctx: PrintContext,
  ): { readonly cells: readonly (string | number | boolean | null)[]; readonly conditions?: readonly object[] };
}

/** The request and cluster details that are passed to a strategy. */
export interface PrepareContext {
  /** Milliseconds since the epoch. */
  readonly now: number;
  readonly user: string;
  readonly release: Release;
  /** Whether the request set a field that a feature gate has dropped. Set only on updates. */
  readonly hasDroppedFields?: boolean;
  /** The user's UID. Like `groups` and `extra`, it is set only on creates. */
  readonly uid?: string;
  readonly groups?: readonly string[];
  readonly extra?: Readonly<Record<string, readonly string[]>>;
  /**
   * Adds a warning about the submitted object to the response. It is set only on creates whose warnings are returned to
   * the client.
   */
  warn?(text: string): void;
}

/**
 * Fields that a write ignores, including their subfields. No field manager takes ownership of them. Source: the
 * strategies' GetResetFields.
 */
export interface FieldRules {
  /** Fields that the strategy resets. Default: the status on writes of the object, the spec on writes of the status. */
  readonly resetFields?: readonly (readonly string[])[];
}

/**
 * Status, or another subresource that is a view of the same object (`ephemeralcontainers`, `resize`, `approval`,
 * `finalize`).
 */
export interface ViewSubresource<T extends ApiObject = ApiObject> extends FieldRules {
  readonly name: string;
  readonly verbs: readonly Verb[];
  /** Set if the subresource cannot be returned as a Table. */
  readonly tableless?: true;
  /**
   * Keeps the fields of `object` that the subresource may change, and resets all others to `old`. May edit `object` in
   * place.
   */
  prepareForUpdate(object: T, old: T, ctx: PrepareContext): void;
  validateUpdate(object: T, old: T, release: Release): FieldError[];
  /** Returns warnings of the subresource's strategy. */
  warningsOnUpdate?(object: T, old: T): string[];
}

/** Accessors for the fields that the scale subresource exposes. */
export interface ScaleSubresource<T extends ApiObject = ApiObject> {
  /** The path of the replicas field. Defaults to `["spec", "replicas"]`. */
  readonly replicasPath?: readonly string[];
  /**
   * The path of the replicas field in each apiVersion, for kinds with several versions. It is null for a version
   * without a scale subresource.
   */
  readonly replicasPaths?: Readonly<Record<string, readonly string[] | null>>;
  /** Returns Go's error message if the scale fields are invalid, which can happen in custom objects. */
  findFieldError?(object: T): string | undefined;
  /** Returns the desired replicas, or undefined if unset. Built-in kinds always have a default. */
  getReplicas(object: T): number | undefined;
  setReplicas(object: T, replicas: number): void;
  getStatusReplicas(object: T): number;
  /** Returns the label selector in its string form. */
  getSelector(object: T): string;
}

/** Grace periods on deletion; only pods have them. */
export interface GracefulDeletion<T extends ApiObject = ApiObject> {
  /**
   * Returns the grace period in seconds; undefined to delete at once. `requested` is DeleteOptions.gracePeriodSeconds.
   * Source: pkg/registry/core/pod strategy CheckGracefulDelete.
   */
  gracePeriod(object: T, requested: number | undefined): number | undefined;
}

/**
 * How a kind converts to and from the stored version. Both functions are pure and return new objects, which may share
 * parts with the given one. Converting there and back loses nothing that the version can express.
 */
export interface StoredAs<T extends ApiObject = ApiObject> {
  /** The version of this resource that is stored. It must not have a `storedAs` of its own. */
  readonly kind: Kind;
  toStored(object: T): ApiObject;
  fromStored(object: ApiObject): T;
}

/**
 * The versions of a custom kind. Each stored object says which version it has, because the storage version can change.
 */
export interface CustomKindVersions {
  /** Finds a version by `apiVersion`, even if it is not served. */
  find(apiVersion: string): Kind | undefined;
  /** All versions, in the order in which the CRD lists them. */
  readonly all: readonly Kind[];
  /**
   * Calls the conversion webhook; absent if versions differ only in their schemas. If it rejects, the request fails.
   */
  readonly convert?: Conversion;
}

/** Converts an object to another version. The result is not validated with the version's schema. */
export type Conversion = (object: ApiObject, apiVersion: string) => Promise<ApiObject>;

/**
 * The definition of one kind: discovery, OpenAPI, tables, decoding, validation, subresources and storage keys all
 * derive from it.
 *
 * Hooks have no side effects, except that `defaults` and the `prepareFor…` hooks may edit the object passed to them.
 *
 * A write goes through these steps: decode → defaults → mutating admission → prepareFor… → validate… → canonicalise.
 * Source: registry.BeforeCreate and BeforeUpdate.
 */
export interface Kind<T extends ApiObject = ApiObject> extends FieldRules, TypedResource<T> {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  /** Plural resource name. */
  readonly resource: string;
  readonly singular: string;
  readonly shortNames?: readonly string[];
  readonly categories?: readonly string[];
  readonly namespaced: boolean;
  /** The supported verbs. Defaults to `ALL_VERBS`. */
  readonly verbs?: readonly Verb[];
  /** The schema of its objects. */
  readonly schema: KindSchema;
  /**
   * The etcd path below /registry, if it differs from the resource name, as in `services/specs` or `minions`. It has no
   * leading or trailing slash.
   */
  readonly storagePath?: string;
  /** The kind of the list when it is not kind + "List". */
  readonly listKind?: string;
  /** Set for read-only kinds such as ComponentStatus, whose objects a pipeline hook computes on each read. */
  readonly computed?: true;
  /**
   * Upstream's storage version, if that version is not served. It determines the storageVersionHash in discovery.
   * Source: default_storage_factory_builder.go.
   */
  readonly storageVersion?: string;
  /**
   * Returns the stored representation, for kinds that upstream stores as JSON. etcd's size limit applies to the result.
   */
  storedJson?(object: T): ApiObject;
  /**
   * Reads bypass the watch cache, which changes details of their responses. Source: pkg/kubeapiserver
   * DefaultWatchCacheSizes.
   */
  readonly uncached?: true;
  /**
   * The conversion to the storage version, if this kind is another version. All other hooks receive unconverted
   * objects. Source: runtime.Scheme's conversions.
   */
  readonly storedAs?: StoredAs<T>;
  /** The CRD's versions. Set only for custom kinds. */
  readonly versions?: CustomKindVersions;
  /**
   * Returns the properties that depend on feature gates, such as columns. A kind with several versions must not use
   * this: overriding creates a new Kind object, and versions are compared by reference equality.
   */
  overrides?(features: Features): Partial<Kind<T>> | undefined;

  /**
   * Applies the defaults of upstream's SetDefaults functions. It runs on create, update, patch and apply, and must be
   * idempotent. `now` is passed when the client's object is first defaulted, but not when it is defaulted again after
   * admission.
   */
  defaults?(object: T, release: Release, now?: number): void;
  /**
   * Applies only the defaults of the metadata and status, and must not read the spec. With this hook, a status update
   * by a built-in component can skip copying and defaulting the unchanged spec.
   */
  defaultsWithoutSpec?(object: T): void;
  /** Returns Go's error message if the object cannot be converted to upstream's internal type, which fails decoding. */
  conversionFault?(object: T): string | undefined;
  /**
   * Annotations that carry fields of upstream's internal type. Metadata-only responses omit them. Source:
   * conversion.go.
   */
  readonly hiddenAnnotations?: readonly string[];
  /**
   * Validates the object's name and returns error messages. `prefix` is true for a generateName. By default, names must
   * be DNS subdomains.
   */
  validateName?(name: string, prefix: boolean, object?: T): string[];
  /**
   * Selects other rules for validating the metadata. With "plain", finalizer names are not checked, as in
   * apimachinery's ValidateObjectMeta. With "apart", any path segment is a valid name, and the metadata is checked only
   * if the object has no other errors.
   */
  readonly metadataRules?: "plain" | "apart";
  /** An object without a name gets a UID as its name; only LimitRange's strategy does this. */
  readonly namelessGetsUid?: boolean;
  /** A generateName becomes the name, without a random suffix; only IPAddress's strategy does this. */
  readonly generatesNoSuffix?: boolean;
  /**
   * Clears fields that a client may not set on create (mostly the status), sets the first generation and so on.
   * Default: drops the status of kinds with a status subresource.
   */
  prepareForCreate?(object: T, ctx: PrepareContext): void;
  /**
   * Applies the defaults that upstream adds when it reads a new object back from storage, which may depend on fields
   * that the strategy set. Runs after validation.
   */
  readBack?(object: T): void;
  /**
   * Prepares an object for an update. By default, kinds with a status subresource keep the old status. The pipeline
   * increments the generation.
   */
  prepareForUpdate?(object: T, old: T, ctx: PrepareContext): void;
  /** Validates everything except metadata, which the pipeline has already validated. */
  validate?(object: T, release: Release, metadataErrors?: readonly FieldError[]): FieldError[];
  /**
   * Validates the rules for changes, such as immutable fields. If upstream validates the whole object again on update,
   * this hook does too.
   */
  validateUpdate?(object: T, old: T, release: Release): FieldError[];
  /** Returns the messages for Warning headers. `old` is set on updates. */
  warnings?(object: T, old?: T, release?: Release): string[];
  /**
   * When to increment metadata.generation. "spec" does so for any change outside metadata and status, and "none" leaves
   * it unset. A function applies a custom rule.
   */
  readonly generation?: "spec" | "none" | KindHook<[object: T, old: T], boolean>;
  /** Upstream's AllowUnconditionalUpdate: accepts a PUT without resourceVersion. Default true. */
  readonly allowUnconditionalUpdate?: boolean;
  /** Upstream's AllowCreateOnUpdate: a PUT to a missing name creates the object. Default false. */
  readonly allowCreateOnUpdate?: boolean;
  readonly gracefulDeletion?: GracefulDeletion<T>;
  /**
   * DELETE returns the object (true) or a Status (false or absent). Source: `ReturnDeletedObject` in each registry's
   * storage.
   */
  readonly returnDeletedObject?: boolean;
  /** The propagation policy when the client names none: background by default; "orphan" for the legacy batch kinds. */
  readonly defaultPropagation?: "background" | "orphan";

  /** A warning on DELETE without a propagation policy. Source: pkg/registry/batch/job/storage. */
  readonly deleteWarning?: string;

  /**
   * Getters for selectable fields other than metadata.name and metadata.namespace. For an absent field, a getter
   * returns its zero value as a string.
   */
  readonly selectable?: Readonly<Record<string, KindHook<[object: T], string>>>;
  /** Overrides the error message for an unsupported field selector. */
  readonly unselectable?: (field: string) => string;
  /** Set for a namespaced kind that does not support the field selector metadata.namespace. */
  readonly rejectsNamespaceSelector?: true;
  /** The status subresource, or `true` for one with the default behaviour. */
  readonly status?: ViewSubresource<T> | true;
  readonly scale?: ScaleSubresource<T>;
  /** Subresources that are views of the same object. */
  readonly views?: readonly ViewSubresource<T>[];
  /** Subresources with custom handlers, which the pipeline looks up by name. Discovery lists them too. */
  readonly connect?: readonly {
    readonly name: string;
    readonly kind: string;
    readonly group?: string;
    readonly version?: string;
    readonly verbs: readonly string[];
    readonly defaults?: Kind["defaults"];
    /** Additional apiVersions accepted in the request body. Source: GroupVersionAcceptor. */
    readonly accepts?: readonly string[];
  }[];
  readonly printer?: Printer<T>;
  /** The text of a Warning header in every response. Source: apiserver pkg/endpoints/deprecation. */
  readonly deprecated?: string;
}

/** Returns a kind's apiVersion, such as `apps/v1` or `v1`. */
export const apiVersionOf = (kind: Pick<Kind, "group" | "version">): string =>
  kind.group ? `${kind.group}/${kind.version}` : kind.version;
/** Returns the group of an apiVersion: `apps` for `apps/v1`, and "" for `v1`. */
export function groupOf(apiVersion = ""): string {
  const slash = apiVersion.lastIndexOf("/");
  return slash < 0 ? "" : apiVersion.slice(0, slash);
}

/**
 * The names by which a reference, such as an owner reference or a scale target, can name a kind. Source: client-go's
 * restmapper/discovery.go, which also maps each kind in lower case.
 */
export const referenceNamesOf = ({ kind }: { readonly kind: string }): string[] => [kind, kind.toLowerCase()];

/** Returns the kind in its stored version, usually the kind itself. */
export const storedKind = (kind: Kind): Kind => kind.storedAs?.kind ?? kind;

/** Applies the defaults of a CRD's schema, which do not depend on the release. */
export const defaultCustomObject = (kind: Kind, object: ApiObject): void => kind.defaults?.(object, DEFAULT_RELEASE);

/** Whether a webhook converts between the versions of a kind, so that reading its objects may have to wait. */
export const usesConversionWebhook = (kind: Kind): boolean => kind.versions?.convert !== undefined;

/** Converts an object between two versions of the same resource. Returns the object itself when both are the same. */
export function convertVersion(object: ApiObject, from: Kind, to: Kind): ApiObject {
  if (from === to) return object;
  const stored = from.storedAs ? from.storedAs.toStored(object) : object;
  return to.storedAs ? to.storedAs.fromStored(stored) : stored;
}

/**
 * The storage prefix of each kind. It is cached because every request needs several prefixes, and a reused string is
 * faster as a map key.
 */
const prefixes = new WeakMap<Kind, string>();

/** Returns a kind's storage key prefix, such as `/registry/pods/`. */
export const storagePrefix = (kind: Kind): string => {
  let prefix = prefixes.get(kind);
  if (prefix === undefined) {
    const { storagePath, resource } = storedKind(kind);
    prefix = `/registry/${storagePath ?? resource}/`;
    prefixes.set(kind, prefix);
  }
  return prefix;
};

/** Returns an object's storage key, such as `/registry/pods/default/web-0`. */
export const storageKey = (kind: Kind, namespace: string, name: string): string =>
  kind.namespaced ? `${storagePrefix(kind)}${namespace}/${name}` : storagePrefix(kind) + name;
