/** The decisions of agnhost's webhook. Source: the files of test/images/agnhost/webhook. */

import type { ResourceRef } from "../../../../api/kinds/resources.js";
import type { ConfigMap, Pod } from "../../../../api/kinds/schema/api/core.v1.js";

/** The fields of a pod, ConfigMap or custom resource that the webhooks read. */
type ReviewedObject = ConfigMap & Partial<Pick<Pod, "spec">>;
type ContainerList = "containers" | "initContainers";

export interface AdmissionRequest {
  readonly uid: string;
  readonly resource: ResourceRef;
  readonly subResource?: string;
  readonly name?: string;
  readonly operation: string;
  readonly object?: ReviewedObject | null;
  readonly oldObject?: ReviewedObject | null;
}

/** An AdmissionResponse, with the fields in the order of Go's JSON. */
export interface AgnhostVerdict {
  readonly allowed: boolean;
  readonly status?: {
    readonly metadata: object;
    readonly status?: string;
    readonly message?: string;
    readonly reason?: string;
    readonly code?: number;
  };
  /** The base64-encoded JSON patch. */
  readonly patch?: string;
  readonly patchType?: "JSONPatch";
}

/**
 * Decides an admission request. Returns undefined for an unexpected request, which upstream leaves without a response.
 */
type AgnhostRule = (request: AdmissionRequest) => AgnhostVerdict | undefined;

const verdictWithMessage = (allowed: boolean, message: string): AgnhostVerdict => ({
  allowed,
  status: { metadata: {}, message },
});
/** Denies a request because the webhook could not process it. */
const denyWithError = (message: string): AgnhostVerdict => verdictWithMessage(false, message);
const allowWithPatch = (text: string): AgnhostVerdict => ({
  allowed: true,
  patch: Buffer.from(text).toString("base64"),
  patchType: "JSONPatch",
});

/** Formats a JSON patch operation with upstream's whitespace. */
const patchOperation = (path: string, value: string, op = "add"): string =>
  `[\n         { "op": "${op}", "path": "${path}", "value": ${value} }\n     ]`;
const FIRST_LABEL_PATCH =
  '[\n         { "op": "add", "path": "/metadata/labels", "value": {"added-label": "yes"}}\n     ]';
const INIT_CONTAINER_PATCH =
  '[\n\t\t {"op":"add","path":"/spec/initContainers","value":[{"image":"webhook-added-image","name":"webhook-added-init-container","resources":{}}]}\n\t]';
const sidecarPatch = (image: string): string =>
  `[\n\t\t{"op":"add", "path":"/spec/containers/-","value":{"image":"${image}","name":"webhook-added-sidecar","resources":{}}}\n\t]`;

const isCoreResource = ({ resource: { group, version, resource } }: AdmissionRequest, wanted: string): boolean =>
  group === "" && version === "v1" && resource === wanted;
/** Formats like Go's `%v`. */
const formatResource = ({ group, version, resource }: ResourceRef): string => `{${group} ${version} ${resource}}`;
/** The pods resource, as `formatResource` prints it. */
const PODS = "{ v1 pods}";
const EMPTY_OBJECT_ERROR = "unexpected end of JSON input";

export const alwaysAllow: AgnhostRule = () => verdictWithMessage(true, "this webhook allows all requests");
export const alwaysDeny: AgnhostRule = () => verdictWithMessage(false, "this webhook denies all requests");

export const addLabel: AgnhostRule = ({ object }) => {
  if (!object) return denyWithError(EMPTY_OBJECT_ERROR);
  const labels = object.metadata?.labels ?? {};
  const label = labels["added-label"];
  if (Object.keys(labels).length === 0) return allowWithPatch(FIRST_LABEL_PATCH);
  if (label === undefined) return allowWithPatch(patchOperation("/metadata/labels/added-label", '"yes"'));
  if (label === "yes") return { allowed: true };
  return allowWithPatch(patchOperation("/metadata/labels/added-label", '"yes"', "replace"));
};

/**
 * Creates a rule that admits or denies an object based on the `webhook-e2e-test` key in its data. `noun` and `unwanted`
 * are inserted into the denial message.
 */
const validateByData =
  (noun: string, unwanted: string): AgnhostRule =>
  ({ operation, object, oldObject }) => {
    const data = (operation === "DELETE" ? oldObject : object)?.data ?? {};
    const marker = data["webhook-e2e-test"];
    const denyWithReason = (reason: string): AgnhostVerdict => ({ allowed: false, status: { metadata: {}, reason } });
    if (marker === "webhook-disallow" && (operation === "CREATE" || operation === "UPDATE"))
      return denyWithReason(`the ${noun} contains unwanted ${unwanted}`);
    if (marker === "webhook-nondeletable" && operation === "DELETE")
      return denyWithReason(`the ${noun} cannot be deleted because it contains unwanted key and value`);
    return { allowed: true };
  };

/** A two-stage mutation: stage 2 applies only after stage 1, which may come from another webhook. */
const mutateInStages: AgnhostRule = ({ object }) => {
  const data = object?.data ?? {};
  if (data["mutation-stage-1"] === "yes") return allowWithPatch(patchOperation("/data/mutation-stage-2", '"yes"'));
  if (data["mutation-start"] === "yes") return allowWithPatch(patchOperation("/data/mutation-stage-1", '"yes"'));
  return { allowed: true };
};

const forConfigMapsOnly =
  (rule: AgnhostRule): AgnhostRule =>
  (request) =>
    isCoreResource(request, "configmaps") ? rule(request) : undefined;

export const admitConfigMaps = forConfigMapsOnly(validateByData("configmap", "key and value"));
export const mutateConfigMaps = forConfigMapsOnly(mutateInStages);
export const admitCustomResources = validateByData("custom resource", "data");
export const mutateCustomResources: AgnhostRule = (request) =>
  request.object ? mutateInStages(request) : denyWithError(EMPTY_OBJECT_ERROR);

const CRD_RESOURCES = ["v1beta1", "v1"].map((version) => `{apiextensions.k8s.io ${version} customresourcedefinitions}`);

export const admitCrd: AgnhostRule = ({ resource, object }) => {
  const actual = formatResource(resource);
  if (!CRD_RESOURCES.includes(actual))
    return denyWithError(`expect resource to be one of [${CRD_RESOURCES.join(", ")}] but got ${actual}`);
  return object?.metadata?.labels?.["webhook-e2e-test"] === "webhook-disallow"
    ? verdictWithMessage(false, "the crd contains unwanted label")
    : { allowed: true };
};

const containersOf = (
  object: ReviewedObject | null | undefined,
  list: ContainerList = "containers",
): readonly { readonly name: string }[] => object?.spec?.[list] ?? [];

/** Admits or denies a pod. Returns `forever` if the webhook should hang. */
export const admitPods = (request: AdmissionRequest): AgnhostVerdict | "forever" => {
  if (!isCoreResource(request, "pods")) return denyWithError(`expect resource to be ${PODS}`);
  const label = request.object?.metadata?.labels?.["webhook-e2e-test"];
  if (label === "wait-forever") return "forever";

  const violations: string[] = [];
  if (label === "webhook-disallow") violations.push("the pod contains unwanted label;");
  for (const { name } of containersOf(request.object)) {
    if (name.includes("webhook-disallow")) violations.push("the pod contains unwanted container name;");
  }
  return violations.length > 0 ? verdictWithMessage(false, violations.join(" ")) : { allowed: true };
};

export const mutatePods: AgnhostRule = (request) => {
  if (!isCoreResource(request, "pods")) return undefined;
  const { object } = request;
  if (object?.metadata?.name !== "webhook-to-be-mutated") return { allowed: true };
  const isInjected = containersOf(object, "initContainers").some(({ name }) => name === "webhook-added-init-container");
  return isInjected ? { allowed: true } : allowWithPatch(INIT_CONTAINER_PATCH);
};

const NO_SIDECAR_IMAGE: AgnhostVerdict = {
  allowed: false,
  status: { metadata: {}, status: "Failure", message: "No image specified by the sidecar-image parameter", code: 500 },
};

export const addSidecar =
  (image: string): AgnhostRule =>
  (request) => {
    if (image === "") return NO_SIDECAR_IMAGE;
    if (!isCoreResource(request, "pods")) return undefined;
    const isInjected = containersOf(request.object).some(({ name }) => name === "webhook-added-sidecar");
    return isInjected ? { allowed: true } : allowWithPatch(sidecarPatch(image));
  };

export const admitAttach: AgnhostRule = (request) => {
  const { name, resource, subResource = "", object } = request;
  if (name !== "to-be-attached-pod") return { allowed: true };
  if (!isCoreResource(request, "pods"))
    return denyWithError(`expect resource to be ${PODS}, got ${formatResource(resource)}`);
  if (subResource !== "attach") return denyWithError(`expect subresource to be attach, got ${subResource}`);
  const { stdin, container } = (object ?? {}) as { stdin?: boolean; container?: string };
  return stdin && container === "container1"
    ? verdictWithMessage(false, "attaching to pod 'to-be-attached-pod' is not allowed")
    : { allowed: true };
};
