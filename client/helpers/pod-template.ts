import { cloneJson } from "../../api/machinery/exact.js";
import type { ApiObject, Gvk, OwnerReference, Pod, PodTemplateSpec } from "../api.js";

const MAX_NAME_LENGTH = 253;
/** Matches the start of a DNS subdomain. Unlike a complete name, it may end in a dash. */
const NAME_PREFIX = /^[a-z0-9]([-a-z0-9.]*[-a-z0-9])?$/;

/** Builds a controller owner reference, like metav1.NewControllerRef. */
export const controllerRef = (owner: ApiObject, gvk: Gvk): OwnerReference => ({
  apiVersion: gvk.apiVersion,
  kind: gvk.kind,
  name: owner.metadata.name ?? "",
  uid: owner.metadata.uid ?? "",
  controller: true,
  blockOwnerDeletion: true,
});

/** Returns the reference to the managing controller, if there is one. */
export const controllerOf = (object: ApiObject): OwnerReference | undefined =>
  object.metadata.ownerReferences?.find((ref) => ref.controller === true);

/**
 * Returns the prefix of pod names: the parent's name, plus a dash unless that makes the prefix invalid. Source:
 * getPodsPrefix.
 */
function podPrefix(name: string): string {
  const prefix = `${name}-`;
  return prefix.length <= MAX_NAME_LENGTH && NAME_PREFIX.test(prefix) ? prefix : name;
}

/**
 * Builds a pod from a template, without a name or namespace. The result is a deep copy that the caller may modify.
 * Source: pkg/controller GetPodFromTemplate.
 */
export function podFromTemplate(template: PodTemplateSpec, parent: ApiObject, gvk: Gvk): Pod {
  const { labels, annotations, finalizers } = template.metadata ?? {};
  const pod: Pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      generateName: podPrefix(parent.metadata.name ?? ""),
      labels: { ...labels },
      annotations: { ...annotations },
      ownerReferences: [controllerRef(parent, gvk)],
    },
    spec: cloneJson(template.spec ?? { containers: [] }) as Pod["spec"],
  };
  if (Object.keys(pod.metadata.annotations!).length === 0) delete pod.metadata.annotations;
  if (finalizers?.length) pod.metadata.finalizers = [...finalizers];
  return pod;
}
