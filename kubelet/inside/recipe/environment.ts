/** The environment variables of a container. Source: kubelet_pods.go makeEnvironmentVariables. */

import { amountOf, type ResourceList } from "../../../api/kinds/resource-list.js";
import type { EnvVarSource, ResourceFieldSelector } from "../../../api/kinds/schema/api/core.v1.js";
import { isZeroQuantity } from "../../../api/machinery/quantity.js";
import type { Node, Pod } from "../../../client/api.js";
import type { ConfigKind, Lookup } from "../../config.js";
import { expand } from "./expand.js";
import { podField, resourceField } from "./fields.js";
import { serviceVariables } from "./services.js";
import { type ContainerStart, found } from "./start.js";

const decoded = (value: string): string => Buffer.from(value, "base64").toString();

/** All values of an object as text. The `binaryData` of a ConfigMap is left out. */
const textsOf = (find: Lookup, kind: ConfigKind, name: string | undefined): [string, string][] =>
  Object.entries<string>(find(kind, name ?? "")?.data ?? {}).map(([key, value]) => [
    key,
    kind === "Secret" ? decoded(value) : value,
  ]);

/**
 * The default limits of a container: those of its pod, or what its node can allocate. Source: kubelet_resources.go
 * defaultPodLimitsForDownwardAPI.
 */
function mostOf({ spec }: Pod, node: Node | undefined): ResourceList {
  const allocatable: ResourceList = node?.status?.allocatable ?? {};
  const limits = ["cpu", "memory"].flatMap((name) => {
    const limit = amountOf(spec.resources?.limits, name);
    return limit === undefined || isZeroQuantity(limit) || !(name in allocatable) ? [] : [[name, limit]];
  });
  return { ...allocatable, ...Object.fromEntries(limits) };
}

function resourceValue({ around, container }: ContainerStart, ref: ResourceFieldSelector): string | undefined {
  const pod = around.pod();
  const most = mostOf(pod, around.node());
  if (!ref.containerName || ref.containerName === container.name) return resourceField(ref, container, most);
  const isIt = ({ name }: { name: string }): boolean => name === ref.containerName;
  const main = pod.spec.containers.find(isIt);
  // Upstream applies no defaults to an init container that another container refers to.
  const other = main ?? pod.spec.initContainers?.find(isIt);
  return other && resourceField(ref, other, main ? most : undefined);
}

/** Undefined: the source is optional and does not exist. */
function valueFrom(
  start: ContainerStart,
  { fieldRef, resourceFieldRef, configMapKeyRef, secretKeyRef, fileKeyRef }: EnvVarSource,
): string | undefined {
  const pod = start.around.pod();
  if (fieldRef) return podField(start.metadata ?? pod.metadata, pod, fieldRef.fieldPath);
  if (resourceFieldRef) return resourceValue(start, resourceFieldRef);
  if (fileKeyRef) return start.fileValues?.get(fileKeyRef)?.text || undefined;
  const ref = configMapKeyRef ?? secretKeyRef;
  const texts = ref && textsOf(found(start), configMapKeyRef ? "ConfigMap" : "Secret", ref.name);
  return texts?.find(([key]) => key === ref?.key)?.[1];
}

export function environmentOf(start: ContainerStart): ReadonlyMap<string, string> {
  const { metadata, spec } = start.around.pod();
  const { env = [], envFrom = [] } = start.container;
  const told = serviceVariables(start.services, metadata.namespace, spec.enableServiceLinks !== false);
  const own = new Map<string, string>();
  for (const { prefix = "", configMapRef, secretRef } of envFrom) {
    const texts = textsOf(found(start), configMapRef ? "ConfigMap" : "Secret", (configMapRef ?? secretRef)?.name);
    for (const [key, value] of texts) own.set(`${prefix}${key}`, value);
  }
  for (const { name, value, valueFrom: source } of env) {
    const text = value
      ? expand(value, (other) => own.get(other) ?? told.get(other))
      : source
        ? valueFrom(start, source)
        : "";
    if (text !== undefined) own.set(name, text);
  }
  return new Map([...own, ...[...told].filter(([name]) => !own.has(name))]);
}
