/** Messages between the main API server, which owns the store, and its replica threads. */
import type { IncomingHttpHeaders, OutgoingHttpHeaders } from "node:http";
import type { MessagePort } from "node:worker_threads";
import type { KubernetesVersion } from "../../api/kinds/releases/index.js";
import type { GateOverrides } from "../../api/kinds/releases/types.js";
import { ENGINE_ERRORS } from "../../api/machinery/engine-errors.js";
import { StorageError } from "../../storage/errors.js";
import { CompactedError, FutureRevisionError, type ListResult, type StoreListOptions } from "../../storage/store.js";
import type { RequestAudit } from "../audit/broadcaster.js";
import type { AuditLevel } from "../audit/policy.js";
import { InvalidCredentialsError, type TokenAuthResult } from "../auth/authenticator.js";
import type { TokenIssuer } from "../auth/serviceaccounts/index.js";
import type { UserInfo } from "../auth/user.js";
import { ApiError } from "../errors.js";
import type { AdmissionMetrics } from "../metrics/admission.js";
import type { AdmissionSettings } from "../pipeline/admission/plugin-flags.js";
import type { StoredUpdate, UpdateResultObserver } from "../pipeline/contracts/types.js";
import type { ServiceRanges } from "../pipeline/resources/services.js";
import type { WebhookClient } from "../webhooks/client.js";
import { SimulatedServiceError, WebhookConfigError, WebhookError } from "../webhooks/errors.js";

/** The options of an API server that its replicas need too. */
export interface ApiServerSettings {
  /** The Kubernetes version to simulate. Default: the newest. */
  readonly kubernetesVersion?: KubernetesVersion;
  readonly featureGates?: GateOverrides;
  readonly authorization?: "RBAC" | "AlwaysAllow";
  /** The ranges from which Services get their cluster IPs and node ports. */
  readonly ranges?: ServiceRanges;
  readonly admission?: AdmissionSettings;
  /** Whether controllers run with this server; default: yes. */
  readonly controllers?: boolean;
}

export interface ReplicaSettings extends ApiServerSettings {
  /** The settings for service account tokens. Absent if the cluster issues none. */
  readonly tokens?: Pick<TokenIssuer, "audiences">;
}

/** The initial data of the thread. */
export interface ReplicaSetup {
  /** The port for all asynchronous messages. */
  readonly port: MessagePort;
  /** The port for the results of blocking calls. */
  readonly now: MessagePort;
  /** A flag in shared memory. The main thread sets it after posting the result of a blocking call. */
  readonly signal: Int32Array;
  readonly settings: ReplicaSettings;
}

/** An entry of the store in a message, with its stored text. */
export interface SerializedEntry {
  readonly key: string;
  readonly revision: number;
  /** The revision at which the key was created. */
  readonly created: number;
  readonly text: string;
}

export interface SerializedEvent {
  readonly type: "put" | "delete";
  readonly entry: SerializedEntry;
}

/** One change in a write. Its JSON has a placeholder resourceVersion, because the revision is not known yet. */
export interface ReplicaChange {
  readonly type: "put" | "delete";
  readonly key: string;
  readonly text: string;
  /** The offset and length of the temporary resourceVersion in `text`, which is replaced at commit. */
  readonly placeholder: readonly [at: number, length: number];
  /** A hint to the store that the object is rarely read. */
  readonly seldomRead?: boolean;
}

/** A write proposed by a replica. It commits only if the data that it read is unchanged. */
export interface ReplicaWrite {
  /** The keys that were read, with their revisions (0 for a missing key). */
  readonly keys: readonly (readonly [key: string, revision: number])[];
  /** The prefixes that were listed, with their fingerprints. */
  readonly prefixes: readonly (readonly [prefix: string, fingerprint: string])[];
  /** The last change is the main write. The earlier ones commit atomically with it. */
  readonly changes: readonly [...ReplicaChange[], ReplicaChange];
}

/** The calls that a replica can make to the main server. */
export interface ReplicaOrigin {
  revisions(): { readonly revision: number; readonly compacted: number };
  /** Reads an entry. Returns "known" if its revision equals `cachedRevision`. */
  get(key: string, cachedRevision?: number): SerializedEntry | "known" | undefined;
  /** Lists entries. Returns "known" if the list's fingerprint equals `cachedFingerprint`. */
  list(prefix: string, cachedFingerprint?: string): readonly SerializedEntry[] | "known";
  /** Lists entries with options such as a limit. Unlike those of `list`, the results are not cached. */
  page(
    prefix: string,
    options: StoreListOptions,
  ): Omit<ListResult, "entries"> & { readonly entries: readonly SerializedEntry[] };
  count(prefix: string): number;
  /** Commits a write and returns its revision. Returns undefined on a conflict, so that the replica retries. */
  commit(proposal: ReplicaWrite): Promise<number | undefined>;
  /**
   * Starts a watch, and returns the events that have already occurred since revision `after`. Later events arrive as
   * WatchMessages that carry `id`.
   */
  watch(id: number, prefix: string, after: number): readonly SerializedEvent[];
  unwatch(id: number): void;
  now(): number;
  uid(): string;
  random(): number;
  /** Calls a webhook. */
  post: WebhookClient["post"];
  skipWarning: WebhookClient["skipWarning"];
  /** Authenticates a bearer token. */
  token(token: string, audiences: readonly string[]): TokenAuthResult | Promise<TokenAuthResult>;
  /** Issues a service account token. */
  grant: TokenIssuer["grant"];
  /** Reports a committed update to `Services.onUpdate`. */
  updated(update: StoredUpdate, changedFields: readonly string[]): void;
  /** Reports to `Services.onUpdateResult`. */
  updateEnded: UpdateResultObserver;
  /** Records the metrics of an admission step. */
  admitted: AdmissionMetrics["endStep"];
  /** Records the metrics of a webhook call. */
  asked: AdmissionMetrics["webhook"];
}

/** A replica's call to the main server. `id` pairs it with an asynchronous result, and is 0 if none is expected. */
export interface ReplicaCall {
  readonly id: number;
  readonly name: keyof ReplicaOrigin;
  readonly args: readonly unknown[];
  /** Whether the thread blocks until the result arrives. */
  readonly isNow?: boolean;
}

/** The result of a call to the main server, or a replica's response to a request. */
export interface ReplicaResult {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: ReplicaError;
}

export interface WatchMessage {
  /** The ID of the watch. */
  readonly watch: number;
  readonly events: readonly SerializedEvent[];
}

/** An authorized request. */
export interface ReplicaRequest {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body?: Uint8Array;
  readonly user: UserInfo;
  /** Set if the request comes from one of the cluster's own components, such as a controller. */
  readonly trusted?: true;
  /** The request's audit level, or undefined if it is not audited. */
  readonly audit?: AuditLevel;
}

/** An audit call made in a replica, which the main server replays. */
export type AuditMessage =
  | { readonly type: "annotate"; readonly args: readonly [key: string, value: string, level?: AuditLevel] }
  | {
      readonly type: "logRequestObject";
      readonly metadata: Parameters<RequestAudit["logRequestObject"]>[0];
      readonly text: string | undefined;
    }
  | {
      readonly type: "logResponseObject";
      readonly status: Parameters<RequestAudit["logResponseObject"]>[0];
      readonly text: string | undefined;
    };

export interface ReplicaResponse {
  readonly code: number;
  readonly headers: OutgoingHttpHeaders;
  readonly body: Uint8Array;
  readonly auditMessages: readonly AuditMessage[];
}

/** An error serialized for transfer between threads. */
interface ReplicaError {
  /** The index of the error's class in `ERROR_CLASSES`. */
  readonly classIndex: number;
  readonly message: string;
  readonly stack?: string;
  readonly fields: object;
}

/**
 * The error classes that survive the transfer. The first match is used, so subclasses must precede their base class.
 */
const ERROR_CLASSES = [
  StorageError,
  CompactedError,
  FutureRevisionError,
  SimulatedServiceError,
  WebhookConfigError,
  WebhookError,
  InvalidCredentialsError,
  ApiError,
  ...ENGINE_ERRORS,
  Error,
];

export function serializeError(error: unknown): ReplicaError {
  if (!(error instanceof Error))
    return { classIndex: ERROR_CLASSES.indexOf(Error), message: String(error), fields: {} };
  const { message, stack, cause: _, ...fields } = error;
  return { classIndex: ERROR_CLASSES.findIndex((errorClass) => error instanceof errorClass), message, stack, fields };
}

export const deserializeError = ({ classIndex, message, stack, fields }: ReplicaError): Error =>
  Object.assign(Object.create((ERROR_CLASSES[classIndex] as typeof Error).prototype), { message, stack, ...fields });

/** Returns a change's JSON with its temporary resourceVersion replaced by the committed revision. */
export const textAtRevision = ({ text, placeholder: [offset, length] }: ReplicaChange, revision: number): string =>
  text.slice(0, offset) + revision + text.slice(offset + length);
