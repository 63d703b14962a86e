import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import type { Kind } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { Draft, KeyValue, Store, StoreView } from "../../storage/store.js";
import type { Authenticator } from "../auth/authenticator.js";
import type { Authorizer } from "../auth/authorizer.js";
import type { Admission } from "./admission/types.js";
import type { ResourceHooks } from "./resources/types.js";

/** The user of a request. Source: authentication.k8s.io UserInfo. */
export interface UserInfo {
  readonly name: string;
  readonly uid?: string;
  readonly groups: readonly string[];
  readonly extra?: Readonly<Record<string, readonly string[]>>;
}

/** The data and functions of one cluster that reads need. The pipeline itself has no state. */
export interface ReadServices {
  readonly store: StoreView;
  readonly kinds: KindCatalogue;
  readonly admission: Admission;
  readonly resources: ResourceHooks;
  readonly authorizer: Authorizer;
  /** The user and audiences of a token. May need a webhook: call it within `callExternal`. */
  readonly authenticateToken: Authenticator["token"];
  /** Milliseconds since the epoch, from the cluster's clock. */
  now(): number;
  uid(): string;
  /** A seeded random number in [0,1). */
  random(): number;
}

/** Objects that are brought up to date only for clients that look at them. */
export interface LazyObjects {
  /** Refreshes the objects before a read (`namespace` "" means all). Returns undefined if they are up to date. */
  read(kind: Kind, namespace: string): Promise<void> | undefined;
  /** A client watches them until the returned function is called. */
  watch(kind: Kind, namespace: string): (() => void) | undefined;
}

/** The data and functions of one cluster that all verbs need. */
export interface Services extends ReadServices {
  readonly store: Store;
  readonly lazyObjects?: LazyObjects;
  /** Throws an ApiError if there is no capacity for a new object with this key. */
  readonly checkCapacity?: (key: string) => void;
  /** If absent, all writes are decided in this thread. */
  readonly replicas?: PipelineReplicas;
  /** Waits for a webhook or another server while holding a flow control seat. If absent, waits are not limited. */
  readonly waitExternal?: <T>(wait: () => Promise<T>) => Promise<T>;
}

/** A write of a component in this process, in the form of a request. */
export interface OffloadedWrite {
  readonly method: "POST" | "PATCH" | "DELETE";
  readonly url: string;
  /** The media type of the body. */
  readonly type: string;
  readonly body: string;
  /** Whether the whole response is needed, because it is not stored. */
  readonly isWhole?: boolean;
  readonly user: UserInfo;
  readonly userAgent: string;
  readonly annotate?: RequestContext["annotate"];
}

/** Further API servers over the same store, for long requests (server/replica). */
export interface PipelineReplicas {
  /** Whether a change of this object would delay other requests noticeably. */
  isLarge(entry: KeyValue): boolean;
  /** The same for an object that will be written. */
  isLargeObject(object: unknown): boolean;
  /** Resolves with the object's type and metadata, or with the whole object. Rejects with an ApiError. */
  write(write: OffloadedWrite): Promise<ApiObject>;
}

/**
 * The services for deciding a write, on the latest state. Admission, hooks and strategies read everything from here,
 * including the user's permissions.
 */
export interface DecisionServices extends ReadServices {
  readonly store: Draft;
  /**
   * Returns the results of these calls, which run concurrently. If one is missing, the decision is abandoned and
   * repeated when all have arrived.
   */
  callExternal<T>(calls: readonly ExternalCall<T>[]): T[];
}

/** A call to a webhook or another server. */
export interface ExternalCall<T = unknown> {
  /**
   * The cache key. It covers everything that the result depends on, because the state may change while a write waits.
   */
  readonly text: string;
  /** Applies its own timeout. Its error is thrown by `callExternal`. */
  run(): Promise<T>;
}

export type FieldValidation = "Strict" | "Warn" | "Ignore";

/** When a client stops waiting, by `performance.now()`, and the error that it gets then. */
export interface RequestDeadline {
  readonly until: number;
  timeoutError(): Error;
}

/** The parts of a request that every verb needs. */
export interface RequestContext {
  readonly user: UserInfo;
  readonly userAgent: string;
  /** The parameter `fieldManager`, "" when the client named none (then the user agent is used). */
  readonly fieldManager: string;
  readonly dryRun: boolean;
  readonly fieldValidation: FieldValidation;
  /** The request's verb for authorizers; absent if authorization is skipped. */
  readonly verb?: string;
  /** Whether the process itself makes the request: it has all permissions, like upstream's loopback client. */
  readonly trusted?: boolean;
  /** Adds a `Warning: 299 - "…"` header; duplicates are dropped. */
  warn(text: string): void;
  /** The client's parameters: CreateOptions and the like without their type. Webhooks get them. */
  readonly options?: { readonly fieldManager?: string; readonly fieldValidation?: string };
  /** If absent, the request waits without a limit. */
  readonly deadline?: RequestDeadline;
  /** Whether it is part of the server's start: then no webhook is called, because it may need the server. */
  readonly starting?: true;
  /**
   * Adds an annotation to the request's audit event. A repeated key replaces the value, because a write may be decided
   * several times. `level` is the lowest audit level that includes it; default: Metadata.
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

/**
 * The response of a verb: a parsed object and, if it comes from the store unchanged, its stored bytes (without kind and
 * apiVersion), which can be sent without parsing.
 */
export interface VerbResponse<T extends ApiObject = ApiObject> {
  readonly code: 200 | 201 | 202;
  readonly apiVersion: string;
  readonly kind: string;
  readonly object: T;
  readonly entry?: KeyValue;
}
