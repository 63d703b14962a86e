import { validatePodAnnotationsUpdate } from "../../../api/kinds/core/pod/annotations.js";
import { dropInitContainerAnnotations } from "../../../api/kinds/core/pod/defaults.js";
import { podValidationOptions } from "../../../api/kinds/core/pod/stored-exceptions.js";
import { aggregateFieldErrors } from "../../../api/kinds/go-fmt.js";
import { storageKey } from "../../../api/kinds/kind.js";
import type { Release } from "../../../api/kinds/releases/types.js";
import { PODS } from "../../../api/kinds/resources.js";
import type { Binding, Pod } from "../../../api/kinds/schema/api/core.v1.js";
import { validateDNS1123Subdomain } from "../../../api/kinds/validation/core.js";
import { validateAnnotations, validateLabels } from "../../../api/kinds/validation/metadata.js";
import { collectErrors, type FieldError, notSupportedText, quote, required } from "../../../api/machinery/field.js";
import { badRequest, bareInternalError, conflict, invalid, notFound } from "../../errors.js";
import { canonicalize, copyToEdit } from "../../objects/normalize.js";
import { formatTimestamp } from "../../objects/timestamp.js";
import type { ResourceHook } from "../contracts/resource-hooks.js";
import { objectResponse, successStatus } from "../contracts/responses.js";
import type { RequestContext, RequestTarget, Services, VerbResponse } from "../contracts/types.js";
import { admitBody } from "../verbs/connect.js";
import { commit } from "../write/commit.js";
import { evict } from "./eviction.js";
import { withPodCondition } from "./pod-conditions.js";

const BINDING = { group: "", resource: "pods/binding" };

/** Handles the `binding` and `eviction` subresources of pods. Source: pkg/registry/core/pod/storage. */
export const pods: ResourceHook<Pod> = { connect: { binding: bind, eviction: evict } };

/**
 * Handles the legacy `bindings` resource, which takes the pod's name from the body. System metadata is cleared, as on
 * every create. Source: LegacyBindingREST.
 */
export const bindings: ResourceHook<Binding> = {
  async create(input, { kind, namespace }, ctx, services) {
    const podKind = services.kinds.require(PODS);
    const { name = "" } = input.metadata;
    const podTarget = { kind: podKind, namespace, name, subresource: "binding" };
    const requestTarget = { kind, namespace, name, subresource: "" };
    return bind(input, podTarget, ctx, services, requestTarget);
  },
};

/** Throws when a binding is invalid. */
function checkBinding(body: Binding, name: string, { features }: Release): void {
  if ((body.metadata.name ?? "") !== name) throw badRequest("name in URL does not match name in Binding object");
  const errors: FieldError[] = [];
  const { kind = "", name: node = "" } = body.target ?? {};
  if (kind !== "" && kind !== "Node") errors.push(notSupportedText("target.kind", kind, ["Node", "<empty>"]));
  if (node === "") errors.push(required("target.name"));
  if (features.BindingValidation)
    errors.push(
      ...collectErrors(() => [
        ...(errors.length === 0 ? validateDNS1123Subdomain(node, "target.name") : []),
        ...validateAnnotations(body.metadata.annotations, "metadata.annotations"),
        ...validateLabels(body.metadata.labels, "metadata.labels"),
      ]),
    );
  if (errors.length) throw bareInternalError(aggregateFieldErrors(errors));
}

/** Validates a pod's annotations after those of a Binding were added. */
function checkBoundAnnotations({ metadata: { annotations }, spec }: Pod, old: Pod, release: Release): void {
  const path = "metadata.annotations";
  const errors = collectErrors(() => [
    ...validatePodAnnotationsUpdate(
      annotations,
      old.metadata.annotations,
      spec,
      path,
      podValidationOptions(release, false),
    ),
    ...validateAnnotations(annotations, path),
  ]);
  if (errors.length) throw invalid({ group: "", kind: "Binding" }, "", errors);
}

/** Throws a conflict if the pod does not meet the Binding's preconditions, or cannot be assigned to a node. */
function checkPodCanBeBound(current: Pod, body: Binding, target: RequestTarget<Pod>): void {
  const bindingConflict = (reason: string): Error => conflict(BINDING, target.name, reason);
  const { uid, resourceVersion } = body.metadata;
  if (uid && uid !== current.metadata.uid)
    throw conflict(
      { group: "", resource: "pods" },
      target.name,
      `StorageError: invalid object, Code: 4, Key: ${storageKey(target.kind, target.namespace, target.name)}, ResourceVersion: 0, AdditionalErrorMsg: Precondition failed: UID in precondition: ${uid}, UID in object meta: ${current.metadata.uid}`,
    );
  if (resourceVersion && resourceVersion !== current.metadata.resourceVersion)
    throw bindingConflict("the object has been modified");

  if (current.metadata.deletionTimestamp)
    throw bindingConflict(`pod ${target.name} is being deleted, cannot be assigned to a host`);
  if (current.spec.nodeName)
    throw bindingConflict(`pod ${target.name} is already assigned to node ${quote(current.spec.nodeName)}`);
  if (current.spec.schedulingGates?.length)
    throw bindingConflict(`pod ${target.name} has non-empty .spec.schedulingGates`);
}

/** Returns a copy of the pod with the Binding's node, annotations and labels, and with the PodScheduled condition. */
function buildBoundPod(current: Pod, body: Binding, release: Release, now: number): Pod {
  const pod = copyToEdit(current);
  pod.spec.nodeName = body.target.name;

  const { annotations, labels = {} } = body.metadata;
  if (annotations) pod.metadata.annotations = { ...pod.metadata.annotations, ...annotations };
  if (release.features.BindingValidation && Object.keys(annotations ?? {}).length > 0) {
    dropInitContainerAnnotations(pod.metadata.annotations);
    checkBoundAnnotations(pod, current, release);
  }
  if (Object.keys(labels).length) pod.metadata.labels = { ...pod.metadata.labels, ...labels };

  pod.status = {
    ...pod.status,
    nominatedNodeName: undefined,
    conditions: withPodCondition(
      pod.status?.conditions,
      { type: "PodScheduled", status: "True" },
      formatTimestamp(now),
    ),
  };
  return pod;
}

/**
 * Handles POST pods/NAME/binding, which assigns a pod to a node. `target` is the pod. Admission sees `requestTarget`,
 * which differs only for the legacy `bindings` resource. Source: BindingREST.
 */
async function bind(
  input: Binding,
  target: RequestTarget<Pod>,
  ctx: RequestContext,
  services: Services,
  requestTarget: RequestTarget = target,
): Promise<VerbResponse> {
  const { object } = await commit(
    services,
    ctx,
    target.kind,
    storageKey(target.kind, target.namespace, target.name),
    (current, attempt) => {
      const { body, validate } = admitBody(attempt, ctx, requestTarget, input);
      const { release } = services.kinds;
      checkBinding(body, target.name, release);
      validate();

      // Upstream checks the name only when it looks up the pod, after all other checks (NamespaceKeyFunc).
      if (target.name === "") throw badRequest("Name parameter required.");
      if (!current) throw notFound({ group: "", resource: "pods" }, target.name);
      checkPodCanBeBound(current, body, target);

      const pod = buildBoundPod(current, body, release, attempt.now());
      // The server itself writes nodeName and the condition, so no field manager owns them.
      return { action: "put", object: canonicalize(target.kind, pod) };
    },
  );
  return objectResponse(201, { ...successStatus(services, object), code: 201 });
}
