import { cloneJson } from "../../api/machinery/exact.js";
import type { ApiObject, Gvk, OwnerReference, Pod, PodTemplateSpec } from "../api.js";

/** metav1.NewControllerRef: the owner reference to the managing controller. */
export const controllerRef = (owner: ApiObject, gvk: Gvk): OwnerReference => ({
  apiVersion: gvk.apiVersion,
  kind: gvk.kind,
  name: owner.metadata.name ?? "",
  uid: owner.metadata.uid ?? "",
  controller: true,
  blockOwnerDeletion: true,
});

/** The reference to the managing controller, if there is one. */
export const controllerOf = (object: ApiObject): OwnerReference | undefined =>
  object.metadata.ownerReferences?.find((ref) => ref.controller === true);

/**
 * The prefix of pod names: the parent's name and a dash. Source: getPodsPrefix, which drops the dash when the result
 * would be no valid prefix.
 */
function podPrefix(name: string): string {
  const prefix = `${name}-`;
  return prefix.length <= 253 && /^[a-z0-9]([-a-z0-9.]*[-a-z0-9])?$/.test(prefix) ? prefix : name;
}

/**
 * A new pod from a template, without name or namespace. The caller may change all of it. Source: pkg/controller
 * GetPodFromTemplate.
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
