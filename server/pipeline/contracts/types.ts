import type { KindCatalogue } from "../../../api/kinds/catalogue.js";
import type { Kind } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { Draft, KeyValue, Store, StoreView } from "../../../storage/store.js";
import type { Authenticator } from "../../auth/authenticator.js";
import type { Authorizer, ResourceAttributes } from "../../auth/authorizer.js";
import type { UserInfo } from "../../auth/user.js";
import type { WriteInterceptor } from "../../faults/writes.js";
import type { ExternalCaller } from "../../objects/pending.js";
import type { RequestDeadline } from "../options/deadline.js";
import type { Admission } from "./admission.js";
import type { ResourceHooks } from "./resource-hooks.js";

/** The per-cluster dependencies of reads. The pipeline itself is stateless. */
export interface ReadServices {
  readonly store: StoreView;
  readonly kinds: KindCatalogue;
  readonly admission: Admission;
  readonly resourceHooks: ResourceHooks;
  readonly authorizer: Authorizer;
  /** Authenticates a bearer token. This may call a webhook, so use it only within `callExternal`. */
  readonly authenticateToken: Authenticator["authenticateToken"];
  /** Milliseconds since the epoch, from the cluster's clock. */
  now(): number;
  uid(): string;
  /** A seeded random number in [0,1). */
  random(): number;
}

/** Objects that are refreshed only when a client reads or watches them. */
export interface LazyObjects {
  /** Refreshes the objects before a read (`namespace` "" means all). Returns undefined if they are up to date. */
  refreshForRead(kind: Kind, namespace: string): Promise<void> | undefined;
  /** Keeps the objects up to date for a watch, until the returned function is called. */
  keepFreshForWatch(kind: Kind, namespace: string): (() => void) | undefined;
}

/** An update that changed a stored object, and its author. */
export interface StoredUpdate extends Pick<Kind, "group" | "version" | "kind"> {
  readonly namespace: string | undefined;
  readonly name: string;
  readonly uid: string;
  readonly user: string;
  readonly manager: string;
  readonly isInProcess: boolean;
  readonly prunedFields?: RequestContext["prunedFields"];
  readonly labels?: ApiObject["metadata"]["labels"];
  readonly ownerReferences?: ApiObject["metadata"]["ownerReferences"];
}

/** Called after an update is committed. `changedFields` compares the two versions, so call it only if needed. */
export type UpdateObserver = (update: StoredUpdate, changedFields: () => readonly string[]) => void;

/** An update that validation or admission has refused. */
export interface UpdateRefusal {
  readonly before: ApiObject;
  /** As far as it had been prepared for storage. */
  readonly after: ApiObject;
  readonly message: string;
  /** The fields that the error names. */
  readonly fields: readonly string[];
}

/** Called when an update is refused, and when one is accepted, even if it changes nothing. Dry runs are left out. */
export type UpdateResultObserver = (update: StoredUpdate, subresource: string, refused?: UpdateRefusal) => void;

/** The per-cluster dependencies of all verbs. */
export interface Services extends ReadServices {
  readonly store: Store;
  readonly lazyObjects?: LazyObjects;
  readonly onUpdate?: UpdateObserver;
  /** While there are any, no write goes to the `replicas`, which could not call them. */
  readonly writeInterceptors?: Set<WriteInterceptor>;
  /** Returns mockube's own warnings for a client that has created or updated an object. */
  readonly warningsAfterWrite?: (kind: Kind, object: ApiObject, old: ApiObject | undefined) => Promise<string[]>;
  readonly onUpdateResult?: UpdateResultObserver;
  /** Throws an ApiError if there is no capacity for a new object with this key. */
  readonly checkCapacity?: (key: string) => void;
  /** Worker threads for expensive writes. If absent, all writes run on the main thread. */
  readonly replicas?: PipelineReplicas;
  /**
   * Wraps a request's wait for a webhook or another server, so that flow control can limit how many requests wait at
   * once. If absent, there is no limit.
   */
  readonly waitExternal?: <T>(wait: () => Promise<T>) => Promise<T>;
}

/** An in-process write, expressed as a request for a replica. */
export interface OffloadedWrite {
  readonly method: "POST" | "PATCH" | "DELETE";
  readonly url: string;
  /** The media type of the body. */
  readonly contentType: string;
  readonly body: string;
  /** Whether the replica must return the full response, because it cannot be read from the store. */
  readonly needsFullResponse?: boolean;
  readonly user: UserInfo;
  readonly userAgent: string;
  readonly annotate?: RequestContext["annotate"];
}

/** API server replicas in worker threads, which handle expensive writes (server/replica-pool). */
export interface PipelineReplicas {
  /** Whether an entry that is already in the store is large enough that a replica should handle changes to it. */
  isLargeEntry(entry: KeyValue): boolean;
  /** Whether an object or patch that a client is about to send is large enough that a replica should write it. */
  isLargeObject(object: unknown): boolean;
  /**
   * Runs a write in a replica. Resolves to the whole object if `needsFullResponse` is set, and otherwise to at least
   * its type and metadata. Rejects with an ApiError.
   */
  write(write: OffloadedWrite): Promise<ApiObject>;
}

/**
 * The services available while a write is evaluated. Admission, hooks and strategies must read all state, including
 * permissions, through them.
 */
export interface DecisionServices extends ReadServices, ExternalCaller {
  readonly store: Draft;
  /** The committed state, for reads at an earlier revision. */
  readonly history: Store;
}

export type FieldValidation = "Strict" | "Warn" | "Ignore";

/** The query parameter that sets `RequestContext.policiesAt`. */
export const POLICIES_AT_PARAMETER = "mockubePoliciesAt";

/** The parts of a request that every verb needs. */
export interface RequestContext {
  readonly user: UserInfo;
  readonly userAgent: string;
  /** The `fieldManager` query parameter. If it is "", the manager's name is derived from the user agent. */
  readonly fieldManager: string;
  readonly dryRun: boolean;
  readonly fieldValidation: FieldValidation;
  /** The request's verb for authorizers; absent if authorization is skipped. */
  readonly verb?: string;
  /**
   * Whether the request comes from mockube itself. Such requests have all permissions, like upstream's loopback client.
   */
  readonly trusted?: boolean;
  /** Adds a `Warning: 299 - "…"` header; duplicates are dropped. */
  warn(text: string): void;
  /** The request's write options, without TypeMeta. They are passed to webhooks. */
  readonly options?: { readonly fieldManager?: string; readonly fieldValidation?: string };
  /** The first unknown fields that decoding has dropped from a custom object, if it has dropped any. */
  prunedFields?: readonly string[] | undefined;
  /** If absent, the request waits without a limit. */
  readonly deadline?: RequestDeadline;
  /** Marks a bootstrap request. These skip webhooks, which may depend on the server being up. */
  readonly isBootstrap?: true;
  /**
   * The revision whose quotas, admission policies and Pod Security labels judge this write. Default: the latest. See
   * cluster/manifests/apply.ts.
   */
  readonly policiesAt?: number | undefined;
  /**
   * Adds an annotation to the request's audit event. A repeated key replaces the value, because a write may be retried.
   * `level` is the lowest audit level at which the annotation is recorded. The default is Metadata.
   */
  annotate?(key: string, value: string, level?: "Request"): void;
}

/** The object or collection of a request. */
export interface RequestTarget<T extends ApiObject = ApiObject> {
  readonly kind: Kind<T>;
  /** "" for cluster-scoped kinds, and for lists over all namespaces. */
  readonly namespace: string;
  readonly name: string;
  /** "" for the object itself. */
  readonly subresource: string;
}

/** The response to an API request. */
export interface VerbResponse<T extends ApiObject = ApiObject> {
  readonly code: 200 | 201 | 202;
  readonly apiVersion: string;
  readonly kind: string;
  readonly object: T;
  /**
   * Set if the object comes straight from storage. The entry's bytes, which omit kind and apiVersion, can then be sent
   * without parsing.
   */
  readonly entry?: KeyValue;
}

/** Describes for an authorizer that a user does `verb` to an object. The target's own subresource does not count. */
export const actionOn = (
  user: UserInfo,
  verb: string,
  { kind: { group, resource }, namespace, name }: RequestTarget,
): ResourceAttributes => ({ user, verb, group, resource, subresource: "", namespace, name });
