import { apiVersionOf, type Kind } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { Scale } from "../../api/kinds/schema/api/autoscaling.v1.js";
import { cloneJson } from "../../api/machinery/exact.js";
import type { UserInfo } from "../../server/auth/user.js";
import { type ApiError, badRequest, unknownResource } from "../../server/errors.js";
import { decodeEntry } from "../../server/objects/entries.js";
import type { RequestContext, RequestTarget, Services } from "../../server/pipeline/contracts/types.js";
import { parseSelection } from "../../server/pipeline/options/selection.js";
import { runRead } from "../../server/pipeline/read/read.js";
import { create } from "../../server/pipeline/verbs/create.js";
import { remove } from "../../server/pipeline/verbs/delete.js";
import { get } from "../../server/pipeline/verbs/get.js";
import { list } from "../../server/pipeline/verbs/list.js";
import { patch } from "../../server/pipeline/verbs/patch.js";
import { getScale, writeScale } from "../../server/pipeline/verbs/scale.js";
import { modify, put } from "../../server/pipeline/verbs/update.js";
import type {
  Client,
  ClientDeleteOptions,
  ClientListOptions,
  ResourceClient,
  ResourceRef,
  WriteOptions,
} from "../client.js";
import { OffloadingResourceClient } from "./offloading-client.js";

/** Creates an in-process client that runs the API server's request pipeline without HTTP. */
export function createClient(
  services: Services,
  user = "system:apiserver",
  fieldManager = "mockube",
  phase: StartPhase = {},
): Client {
  const caller: ClientContext = { services, user, fieldManager, phase };
  return {
    as: (nextUser, nextManager) => createClient(services, nextUser, nextManager, phase),
    resource: <T extends ApiObject>(ref: ResourceRef) =>
      createResourceClient(caller, ref) as unknown as ResourceClient<T>,
  };
}

/** `isBootstrap` is set for the client that creates the server's bootstrap objects. */
type StartPhase = Pick<RequestContext, "isBootstrap">;

interface ClientContext {
  readonly services: Services;
  readonly user: string;
  readonly fieldManager: string;
  readonly phase: StartPhase;
}

function createResourceClient(
  { services, user, fieldManager, phase }: ClientContext,
  ref: ResourceRef,
): ResourceClient {
  const resource = new PipelineResourceClient({ services, user, fieldManager, phase }, ref);
  const { replicas } = services;
  if (!replicas || phase.isBootstrap) return resource;
  return new OffloadingResourceClient(resource, {
    services,
    replicas,
    user: userInfoFor(user),
    userAgent: fieldManager,
    kind: () => resource.kind,
  });
}

const withTypeMeta = (kind: Kind, object: ApiObject): ApiObject => ({
  ...object,
  kind: kind.kind,
  apiVersion: apiVersionOf(kind),
});
const ignoreWarning = (): void => {};

/**
 * Calls the request pipeline for one resource. A starting cluster creates hundreds of these clients, so they are
 * instances of a class, which share one set of methods.
 */
class PipelineResourceClient implements ResourceClient {
  constructor(
    private readonly caller: ClientContext,
    private readonly ref: ResourceRef,
  ) {}

  /** The resource's kind. It is looked up on each call, because kinds can be added and removed at run time. */
  get kind(): Kind {
    const { group, version, resource } = this.ref;
    const kind = this.caller.services.kinds.find(group, version, resource);
    if (!kind) throw unknownResource();
    return kind;
  }

  private target(namespace: string, name = "", subresource = ""): RequestTarget {
    return { kind: this.kind, namespace, name, subresource };
  }

  private context(options: WriteOptions = {}): RequestContext {
    const { user, fieldManager, phase } = this.caller;
    return {
      user: userInfoFor(user),
      userAgent: fieldManager,
      fieldManager: options.fieldManager ?? fieldManager,
      dryRun: options.dryRun === true,
      fieldValidation: options.fieldValidation ?? "Ignore",
      trusted: true,
      policiesAt: options.policiesAt,
      ...phase,
      warn: ignoreWarning,
      annotate: options.annotate,
    };
  }

  async get(namespace: string, name: string): Promise<ApiObject> {
    const { services } = this.caller;
    const target = this.target(namespace, name);
    const result = await runRead(services, target.kind, (state) => get(state, target), namespace);
    return result.object;
  }

  async list(namespace: string, options: ClientListOptions = {}): ReturnType<ResourceClient["list"]> {
    const { kind } = this;
    const selection = parseSelection(kind, options.labelSelector ?? "", options.fieldSelector ?? "");
    const page = await runRead(
      this.caller.services,
      kind,
      (state) => list(state, kind, namespace, undefined, selection),
      namespace,
    );
    return { items: page.entries.map((entry) => decodeEntry(entry, kind)), resourceVersion: page.resourceVersion };
  }

  async create(namespace: string, object: ApiObject, options?: WriteOptions): Promise<ApiObject> {
    const target = this.target(namespace, object.metadata.name);
    const result = await create(this.caller.services, this.context(options), target, withTypeMeta(target.kind, object));
    return result.object;
  }

  update(namespace: string, object: ApiObject, options?: WriteOptions): Promise<ApiObject> {
    return this.put(namespace, object, "", options);
  }

  updateStatus(namespace: string, object: ApiObject, options?: WriteOptions): Promise<ApiObject> {
    return this.put(namespace, object, "status", options);
  }

  private async put(
    namespace: string,
    object: ApiObject,
    subresource: string,
    options?: WriteOptions,
  ): Promise<ApiObject> {
    const target = this.target(namespace, object.metadata.name, subresource);
    const result = await put(this.caller.services, this.context(options), target, withTypeMeta(target.kind, object));
    return result.object;
  }

  async modify(...[namespace, name, change, options]: Parameters<ResourceClient["modify"]>): Promise<ApiObject> {
    const target = this.target(namespace, name, options?.subresource);
    const result = await modify(this.caller.services, this.context(options), target, change);
    return result.object;
  }

  async patch(...[namespace, name, type, body, options]: Parameters<ResourceClient["patch"]>): Promise<ApiObject> {
    const { services, fieldManager } = this.caller;
    const change = { type, body, force: options?.force, manager: options?.fieldManager ?? fieldManager };
    const target = this.target(namespace, name, options?.subresource);
    const result = await patch(services, this.context(options), target, change);
    return result.object;
  }

  async delete(namespace: string, name: string, options: ClientDeleteOptions = {}): Promise<void> {
    const { gracePeriodSeconds, propagationPolicy, preconditions } = options;
    await remove(this.caller.services, this.context(options), this.target(namespace, name), {
      gracePeriodSeconds,
      propagationPolicy,
      preconditions,
    });
  }

  async getScale(namespace: string, name: string): Promise<Scale> {
    const target = requireScale(this.target(namespace, name, "scale"));
    const result = await runRead(this.caller.services, target.kind, (state) => getScale(state, target));
    return result.object;
  }

  async updateScale(namespace: string, scale: Scale, options?: WriteOptions): Promise<Scale> {
    const target = requireScale(this.target(namespace, scale.metadata.name, "scale"));
    const result = await writeScale(this.caller.services, this.context(options), target, {
      isApply: false,
      transform: () => cloneJson(scale),
    });
    return result.object;
  }

  async createSubresource(
    ...[namespace, name, subresource, body, options]: Parameters<ResourceClient["createSubresource"]>
  ): Promise<ApiObject> {
    const { services } = this.caller;
    const target = this.target(namespace, name, subresource);
    const resourceHandlers = services.resourceHooks.get(`${target.kind.group}/${target.kind.resource}`);
    const handleSubresource = resourceHandlers?.connect?.[subresource];
    if (!handleSubresource) throw noSuchSubresource(target.kind, subresource);
    const result = await handleSubresource(body, target, this.context(options), services);
    return result.object;
  }
}

function requireScale(target: RequestTarget): RequestTarget {
  if (!target.kind.scale) throw unknownResource();
  return target;
}

const noSuchSubresource = (kind: Kind, subresource: string): ApiError =>
  badRequest(`${kind.resource} has no subresource ${subresource}`);

export const userInfoFor = (name: string): UserInfo => ({ name, groups: defaultGroups(name) });

/** Returns the groups that the authenticators would give to this user. */
function defaultGroups(user: string): string[] {
  const accountNamespace = /^system:serviceaccount:([^:]+):/.exec(user)?.[1];
  if (accountNamespace)
    return ["system:serviceaccounts", `system:serviceaccounts:${accountNamespace}`, "system:authenticated"];
  const nodeGroups = user.startsWith("system:node:") ? ["system:nodes"] : [];
  return [...nodeGroups, "system:masters", "system:authenticated"];
}
