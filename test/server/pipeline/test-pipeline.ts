/** A request pipeline over an in-memory store, with a manual clock and without HTTP or controllers. */

import type { Kind } from "../../../api/kinds/kind.js";
import type { KubeObject } from "../../../api/kinds/object.js";
import type { KubernetesVersion } from "../../../api/kinds/releases/index.js";
import { cloneJson } from "../../../api/machinery/exact.js";
import { type ManualClock, manualClock } from "../../../client/clock/clock.js";
import { randomUuid, seededRandom } from "../../../cluster/randomness/random.js";
import { type ApiServer, createApiServer, type HttpOptions } from "../../../server/apiserver.js";
import type { Authenticator } from "../../../server/auth/authenticator.js";
import { ADMIN } from "../../../server/auth/user.js";
import { ApiError, type Status } from "../../../server/errors.js";
import type { AdmissionSettings } from "../../../server/pipeline/admission/plugin-flags.js";
import type { RequestContext, RequestTarget, Services } from "../../../server/pipeline/contracts/types.js";
import type { DeleteParameters } from "../../../server/pipeline/options/delete-options.js";
import { DEFAULT_SERVICE_RANGES, type ServiceRanges } from "../../../server/pipeline/resources/services.js";
import { create } from "../../../server/pipeline/verbs/create.js";
import { remove } from "../../../server/pipeline/verbs/delete.js";
import { get } from "../../../server/pipeline/verbs/get.js";
import { type PatchType, patch } from "../../../server/pipeline/verbs/patch.js";
import { put } from "../../../server/pipeline/verbs/update.js";
import { openStore } from "../../../storage/index.js";
import type { Store } from "../../../storage/store.js";
import { decidingTwice } from "./stores.js";

/** The initial time of every pipeline's clock. */
export const START = Date.parse("2026-01-02T03:04:05Z");

export interface TestPipeline {
  readonly server: ApiServer;
  readonly services: Services;
  readonly store: Store;
  readonly clock: ManualClock;
  /** The warnings returned so far. */
  readonly warnings: string[];
  ctx(changes?: Partial<RequestContext>): RequestContext;
  /** `pods/web-0` in default, `kube-system:pods/web-0`, `nodes/n`; `pods/web-0/status` for a view. */
  target(path: string): RequestTarget;
  create(path: string, object: Record<string, unknown>, changes?: Partial<RequestContext>): Promise<KubeObject>;
  put(path: string, object: KubeObject, changes?: Partial<RequestContext>): Promise<KubeObject>;
  patch(path: string, body: unknown, type?: PatchType, changes?: Partial<RequestContext>): Promise<KubeObject>;
  remove(path: string, options?: DeleteParameters, changes?: Partial<RequestContext>): Promise<KubeObject>;
  get(path: string): KubeObject;
  /** Whether the store holds it. */
  has(path: string): boolean;
}

export interface PipelineOptions {
  readonly ranges?: ServiceRanges;
  readonly kubernetesVersion?: KubernetesVersion;
  readonly seed?: number;
  /** Default: an in-memory store. Reopening an earlier pipeline's file needs another seed, or UIDs repeat. */
  readonly file?: string;
  readonly clock?: ManualClock;
  /** By default, every HTTP request is authenticated as the administrator. */
  readonly authenticator?: Authenticator;
  readonly admission?: AdmissionSettings;
  /** Default: a store that decides every write twice. */
  store?(store: Store): Store;
}

const EVERYBODY_IS_ADMIN: Authenticator = {
  authenticateRequest: () => ADMIN,
  authenticateToken: (_, audiences) => ({ user: ADMIN, audiences }),
};

/** A pipeline with the namespaces `default` and `kube-system`, each with its account `default`. */
export async function createPipeline(options: PipelineOptions = {}): Promise<TestPipeline> {
  const clock = options.clock ?? manualClock(START);
  const store = (options.store ?? decidingTwice)(openStore({ file: options.file ?? ":memory:" }));
  const random = seededRandom(options.seed ?? 1);
  const { authenticator = EVERYBODY_IS_ADMIN } = options;
  const server = createApiServer({
    store,
    clock,
    random,
    uid: () => randomUuid(random),
    authenticator,
    kubernetesVersion: options.kubernetesVersion,
    ranges: options.ranges,
    admission: options.admission,
  });
  const { services } = server;
  const warnings: string[] = [];
  const ctx = (changes: Partial<RequestContext> = {}): RequestContext => ({
    user: ADMIN,
    userAgent: "test/1",
    fieldManager: "",
    dryRun: false,
    fieldValidation: "Warn",
    warn(text) {
      if (!warnings.includes(text)) warnings.push(text);
    },
    ...changes,
  });
  const target = (path: string): RequestTarget => {
    const [, namespace = "default", resource = "", name = "", subresource = ""] =
      /^(?:([^:/]*):)?([^/]+)\/?([^/]*)\/?(.*)$/.exec(path) ?? [];
    const kind = services.kinds.all.find((k) => k.resource === resource) as Kind;
    return { kind, namespace: kind.namespaced ? namespace : "", name, subresource };
  };
  const pipeline: TestPipeline = {
    server,
    services,
    store,
    clock,
    warnings,
    ctx,
    target,
    create: async (path, object, changes) => {
      const at = target(path);
      const body = cloneJson({ metadata: {}, ...object }) as KubeObject;
      if (at.name) body.metadata.name = at.name;
      return (await create(services, ctx(changes), at, body)).object;
    },
    put: async (path, object, changes) => (await put(services, ctx(changes), target(path), cloneJson(object))).object,
    patch: async (path, body, type = "application/merge-patch+json", changes = {}) => {
      const given = type === "application/apply-patch+yaml" ? { force: false, manager: changes.fieldManager } : {};
      return (await patch(services, ctx(changes), target(path), { type, body, ...given })).object;
    },
    remove: async (path, deletion = {}, changes = {}) =>
      (await remove(services, ctx(changes), target(path), deletion)).object,
    get: (path) => get(services, target(path)).object,
    has: (path) => {
      try {
        get(services, target(path));
        return true;
      } catch {
        return false;
      }
    },
  };
  if (pipeline.has("namespaces/default")) return pipeline;
  const { clusterIPs } = options.ranges ?? DEFAULT_SERVICE_RANGES;
  await pipeline.create("servicecidrs/kubernetes", { spec: { cidrs: [clusterIPs] } });
  for (const name of ["default", "kube-system"]) {
    await pipeline.create(`namespaces/${name}`, {});
    await pipeline.create(`${name}:serviceaccounts/default`, {});
  }
  return pipeline;
}

/** The Status of the ApiError that a promise rejects with. */
export async function rejectionStatus(promise: Promise<unknown>): Promise<Status> {
  try {
    await promise;
  } catch (error) {
    if (error instanceof ApiError) return error.status;
    throw error;
  }
  throw new Error("was not refused");
}

/** A pipeline's Fastify app, for use with `inject`. `internal` collects internal errors. */
export function createApp(pipeline: TestPipeline, options: Partial<HttpOptions> = {}) {
  const internal: { readonly error: unknown; readonly url: string }[] = [];
  const app = pipeline.server.createHttpServer({
    clock: pipeline.clock,
    address: () => "127.0.0.1:6443",
    isReady: () => true,
    onInternalError: (error, request) => internal.push({ error, url: `${request.method} ${request.url}` }),
    ...options,
  });
  return { app, internal };
}

export const podSpec = { containers: [{ name: "c", image: "nginx" }] };
