import type { ObjectReference } from "../../api/kinds/schema/api/audit.v1.js";
import type { Status as ResponseStatus } from "../../api/kinds/schema/api/meta.v1.js";
import type { ResourceAttributes } from "../auth/authorizer.js";
import type { UserInfo } from "../auth/user.js";
import type { Status } from "../errors.js";
import { DIAGNOSIS_PREFIX } from "./diagnosis.js";
import { type AuditRecord, microTime, sortMapKeys, toAuditUser, withoutManagedFields } from "./event.js";
import { type AuditAttributes, type AuditLevel, type AuditStage, LEVELS, type RequestAuditConfig } from "./policy.js";

/** Decides which events are recorded, and receives them. */
export interface AuditSink {
  evaluatePolicy(request: AuditAttributes): RequestAuditConfig;
  emit(event: AuditRecord): void;
  /** If true, the sink gets the live record, which keeps changing while the request runs, instead of a copy. */
  readonly readsLazily?: boolean;
  /** If true, the sink also gets mockube's own annotations, which explain a request in the report of a failed test. */
  readonly wantsDiagnosis?: boolean;
  /** Milliseconds since the epoch, from the cluster's clock. */
  now(): number;
}

/** The details of a request that are known before it is authenticated. */
export interface AuditRequest {
  readonly auditID: string;
  readonly requestURI: string;
  readonly sourceIPs: readonly string[];
  readonly userAgent: string;
  /**
   * Returns the request's attributes and API version. `user` is undefined if the request was refused before
   * authentication.
   */
  getAttributes(user: UserInfo | undefined): { readonly attributes: AuditAttributes; readonly version: string };
}

const LONG_RUNNING_VERBS = new Set(["watch", "proxy"]);
const LONG_RUNNING_SUBRESOURCES = new Set(["attach", "exec", "proxy", "log", "portforward"]);

/**
 * Records the audit events of one request, at each of its stages. Sources: apiserver pkg/endpoints/filters audit.go and
 * authn_audit.go, pkg/audit request.go and context.go.
 */
export class AuditRecorder implements AuditRecord {
  private readonly receivedAt: number;
  private config: RequestAuditConfig | undefined;
  private user: UserInfo | undefined;
  private verb = "";
  private objectRef: ObjectReference | undefined;
  private isLongRunning = false;
  private impersonated: { readonly user: UserInfo; readonly constraint: string } | undefined;
  private status: ResponseStatus | undefined;
  requestObject: string | undefined;
  responseObject: string | undefined;
  private readonly annotations: Record<string, string> = {};
  /**
   * The progress of the response: "open" until its headers are sent, and "ended" once no more events will be emitted.
   */
  private state: "open" | "started" | "ended" = "open";
  stage: AuditStage = "RequestReceived";
  private stageTime = 0;

  constructor(
    private readonly sink: AuditSink,
    private readonly auditRequest: AuditRequest,
  ) {
    this.receivedAt = sink.now();
  }

  /** Records the authenticated user. */
  logUser(user: UserInfo): void {
    this.initializeConfig(user);
    this.user = user;
    this.emit("RequestReceived", this.receivedAt);
  }

  /** Records the impersonated user. */
  logImpersonatedUser(user: UserInfo, constraint: string): void {
    this.impersonated = { user, constraint };
  }

  logAuthorization(allowed: boolean, reason: string): void {
    this.annotate("authorization.k8s.io/decision", allowed ? "allow" : "forbid");
    this.annotate("authorization.k8s.io/reason", reason);
  }

  /** Adds an annotation to events logged at `level` or higher. */
  annotate(key: string, value: string, level?: AuditLevel): void {
    if (!this.sink.wantsDiagnosis && key.startsWith(DIAGNOSIS_PREFIX)) return;
    if (this.state === "ended") return;
    if (!level || this.isLevelEnabled(level)) this.annotations[key] = value;
  }

  /**
   * Records the request object, and completes the object reference from its metadata. `text` is called only if the
   * audit level includes request bodies.
   */
  logRequestObject(
    metadata: { readonly [key in "namespace" | "name" | "uid" | "resourceVersion"]?: string } | undefined,
    text: () => string | undefined,
  ): void {
    if (this.state === "ended") return;
    const ref = this.objectRef;
    if (ref && metadata) {
      const { namespace, name, uid, resourceVersion } = metadata;
      const filled = { namespace: ref.namespace || namespace, name: ref.name || name, uid, resourceVersion };
      this.objectRef = { ...ref, ...filled };
    }
    if (this.isLevelEnabled("Request")) this.requestObject = this.stripManagedFieldsIfConfigured(text());
  }

  /** Records the response object. A Status is summarized at every audit level. */
  logResponseObject(status: Status | undefined, text: () => string): void {
    if (this.state === "ended") return;
    if (status) {
      const { status: result, message, reason, details, code } = status;
      this.status = { metadata: {}, status: result, message, reason, details, code } as ResponseStatus;
    }
    if (this.isLevelEnabled("RequestResponse")) this.responseObject = this.stripManagedFieldsIfConfigured(text());
  }

  /** Called when the response headers are sent. A request rejected before authentication gets only one event. */
  onResponseStarted(code: number): void {
    if (this.state !== "open") return;
    this.status = { ...(this.status ?? { metadata: {} }), code };
    const isAuthenticated = this.user !== undefined;
    if (!isAuthenticated) {
      this.state = "ended";
      this.emit("ResponseStarted");
      return;
    }

    this.state = "started";
    // Only a long-running request stays open. An ordinary request is complete once its headers are sent.
    if (this.isLongRunning) this.emit("ResponseStarted");
    else this.onResponseComplete();
  }

  /** Called when the response has ended, or the client has disconnected. */
  onResponseComplete(): void {
    if (this.state === "open") {
      this.status = { metadata: {}, status: "Success", message: "Connection closed early" };
      // Unless the request is long-running, this call also ends it.
      this.onResponseStarted(200);
    }
    if (this.state === "ended") return;
    this.state = "ended";
    this.emit("ResponseComplete");
  }

  /**
   * Stores the request's verb and object reference, then asks the sink's policy how to audit the request, and stores
   * the result.
   */
  private initializeConfig(user: UserInfo | undefined): RequestAuditConfig {
    const { attributes, version } = this.auditRequest.getAttributes(user);
    this.verb = attributes.verb;
    if (!("path" in attributes)) {
      const { resource, namespace, name, group, subresource } = attributes as ResourceAttributes;
      // `uid` and `resourceVersion` are filled in later. They are listed here to keep the fields in Go's order.
      this.objectRef = {
        resource: resource || undefined,
        namespace: namespace || undefined,
        name: name || undefined,
        uid: undefined,
        apiGroup: group || undefined,
        apiVersion: version || undefined,
        resourceVersion: undefined,
        subresource: subresource || undefined,
      };
      this.isLongRunning = LONG_RUNNING_VERBS.has(this.verb) || LONG_RUNNING_SUBRESOURCES.has(subresource);
    }
    this.config = this.sink.evaluatePolicy(attributes);
    return this.config;
  }

  /** The level at which the request is recorded. */
  get level(): AuditLevel {
    return (this.config ?? this.initializeConfig(undefined)).level;
  }

  private isLevelEnabled(level: AuditLevel): boolean {
    return LEVELS.indexOf(this.level) >= LEVELS.indexOf(level);
  }

  private stripManagedFieldsIfConfigured(text: string | undefined): string | undefined {
    return text !== undefined && this.config?.omitManagedFields ? withoutManagedFields(text) : text;
  }

  private emit(stage: AuditStage, time = this.sink.now()): void {
    const config = this.config ?? this.initializeConfig(undefined);
    if (config.level === "None" || config.omitStages.includes(stage)) return;
    this.stage = stage;
    this.stageTime = time;
    this.sink.emit(this.sink.readsLazily ? this : this.snapshot);
  }

  /** A copy of the event in its current state. */
  private get snapshot(): AuditRecord {
    const { stage, head, requestObject, responseObject, tail } = this;
    return { stage, head, requestObject, responseObject, tail };
  }

  /** The event's fields that come before the request and response objects. */
  get head(): AuditRecord["head"] {
    const { auditRequest, impersonated } = this;
    const { constraint } = impersonated ?? {};
    return {
      kind: "Event",
      apiVersion: "audit.k8s.io/v1",
      level: this.level,
      auditID: auditRequest.auditID,
      stage: this.stage,
      requestURI: auditRequest.requestURI,
      verb: this.verb,
      user: this.user ? toAuditUser(this.user) : {},
      impersonatedUser: impersonated && toAuditUser(impersonated.user),
      authenticationMetadata: constraint ? { impersonationConstraint: constraint } : undefined,
      sourceIPs: auditRequest.sourceIPs.length ? [...auditRequest.sourceIPs] : undefined,
      userAgent: auditRequest.userAgent || undefined,
      objectRef: this.objectRef,
      responseStatus: this.status,
    };
  }

  /** The event's fields that come after the request and response objects. */
  get tail(): AuditRecord["tail"] {
    const { annotations } = this;
    return {
      requestReceivedTimestamp: microTime(this.receivedAt),
      stageTimestamp: microTime(this.stageTime),
      annotations: Object.keys(annotations).length ? sortMapKeys(annotations) : undefined,
    };
  }
}
