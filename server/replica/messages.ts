/**
 * Messages between the API servers of a process: the first has the store, the others decide about long requests in
 * their own threads.
 */
import type { IncomingHttpHeaders, OutgoingHttpHeaders } from "node:http";
import type { MessagePort } from "node:worker_threads";
import type { KubernetesVersion } from "../../api/kinds/releases/index.js";
import { ENGINE_ERRORS } from "../../api/machinery/engine-errors.js";
import { StorageError } from "../../storage/errors.js";
import { CompactedError, FutureRevisionError, type ListResult, type StoreListOptions } from "../../storage/store.js";
import type { RequestAudit } from "../audit/index.js";
import type { AuditLevel } from "../audit/policy.js";
import { InvalidCredentialsError, type TokenAuthResult } from "../auth/authenticator.js";
import type { TokenIssuer } from "../auth/serviceaccounts/index.js";
import { ApiError } from "../errors.js";
import type { AdmissionMetrics } from "../metrics/admission.js";
import type { AdmissionSettings } from "../pipeline/admission/plugin-flags.js";
import type { ServiceRanges } from "../pipeline/resources/services.js";
import type { UserInfo } from "../pipeline/types.js";
import type { WebhookClient } from "../webhooks/client.js";
import { SimulatedServiceError, WebhookConfigError, WebhookError } from "../webhooks/errors.js";

/** Settings that both servers need. */
export interface ReplicaSettings {
  readonly kubernetesVersion?: KubernetesVersion;
  readonly authorization?: "RBAC" | "AlwaysAllow";
  readonly ranges?: ServiceRanges;
  readonly admission?: AdmissionSettings;
  readonly controllers?: boolean;
  /** If absent, the cluster makes no tokens. */
  readonly tokens?: Pick<TokenIssuer, "audiences">;
}

/** The initial data of the thread. */
export interface ReplicaSetup {
  readonly port: MessagePort;
  /** For results that the thread blocks for. */
  readonly now: MessagePort;
  /** A shared flag that is set when a result is waiting on `now`. */
  readonly signal: Int32Array;
  readonly settings: ReplicaSettings;
}

/** An entry of the store in a message, with its stored text. */
export interface SerializedEntry {
  readonly key: string;
  readonly revision: number;
  readonly created: number;
  readonly text: string;
}

export interface SerializedEvent {
  readonly type: "put" | "delete";
  readonly entry: SerializedEntry;
}

/** One change in a write. Its text has a placeholder number, because the revision is not known yet. */
export interface ReplicaChange {
  readonly type: "put" | "delete";
  readonly key: string;
  readonly text: string;
  /** The position and length of this number. */
  readonly place: readonly [at: number, length: number];
  readonly seldomRead?: boolean;
}

/** A write that the thread has decided. It is committed only if the data that it read has not changed since. */
export interface ReplicaWrite {
  /** With the revisions that were read; 0: there was no object. */
  readonly keys: readonly (readonly [key: string, revision: number])[];
  /** With the fingerprints of the lists that were read. */
  readonly prefixes: readonly (readonly [prefix: string, mark: string])[];
  /** The last change is the main write. The earlier ones commit atomically with it. */
  readonly changes: readonly [...ReplicaChange[], ReplicaChange];
}

/** The calls that a replica can make to the main server. */
export interface ReplicaOrigin {
  revisions(): { readonly revision: number; readonly compacted: number };
  /** `known`: the revision that the thread has already. */
  get(key: string, known?: number): SerializedEntry | "known" | undefined;
  /** `known`: the fingerprint of the list that the thread has already. */
  list(prefix: string, known?: string): readonly SerializedEntry[] | "known";
  page(
    prefix: string,
    options: StoreListOptions,
  ): Omit<ListResult, "entries"> & { readonly entries: readonly SerializedEntry[] };
  count(prefix: string): number;
  /** The revision of the write; undefined when the data has changed, so that it must be decided again. */
  commit(proposal: ReplicaWrite): Promise<number | undefined>;
  /** Returns past events. Later ones are sent with this ID. */
  watch(id: number, prefix: string, after: number): readonly SerializedEvent[];
  unwatch(id: number): void;
  now(): number;
  uid(): string;
  random(): number;
  post: WebhookClient["post"];
  token(token: string, audiences: readonly string[]): TokenAuthResult | Promise<TokenAuthResult>;
  grant: TokenIssuer["grant"];
  /** Counts the end of an admission step, or a call of a webhook. */
  admitted: AdmissionMetrics["endStep"];
  asked: AdmissionMetrics["webhook"];
}

/** A function call by the thread. */
export interface ReplicaCall {
  readonly id: number;
  readonly name: keyof ReplicaOrigin;
  readonly args: readonly unknown[];
  /** Whether the thread blocks until the result arrives. */
  readonly isNow?: boolean;
}

/** Also the thread's response to a request. */
export interface ReplicaResult {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: ReplicaError;
}

export interface WatchMessage {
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
  /** Whether a component of the process makes the request. */
  readonly trusted?: true;
  /** The audit level of the request; absent: it is not recorded. */
  readonly audit?: AuditLevel;
}

/** The calls of a request to the audit log, which are repeated in the first server. */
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

/** The parts of an error in a message. */
interface ReplicaError {
  /** The index of its class in `ERROR_CLASSES`. */
  readonly known: number;
  readonly message: string;
  readonly stack?: string;
  readonly fields: object;
}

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
  if (!(error instanceof Error)) return { known: ERROR_CLASSES.length - 1, message: String(error), fields: {} };
  const { message, stack, cause: _, ...fields } = error;
  return { known: ERROR_CLASSES.findIndex((errorClass) => error instanceof errorClass), message, stack, fields };
}

export const deserializeError = ({ known, message, stack, fields }: ReplicaError): Error =>
  Object.assign(Object.create((ERROR_CLASSES[known] as typeof Error).prototype), { message, stack, ...fields });
