/** Tells whether the ConfigMaps and Secrets that a pod started with have changed, without keeping their data. */
import type { Pod } from "../../client/api.js";
import type { ConfigObject } from "../../kubelet/pod/start-inputs.js";
import { digestOf } from "../containers/credentials.js";
import { currentConfig } from "../containers/settings.js";
import type { CheckContext, ConfigDigest } from "../context.js";
import { subjectOf } from "../objects/workloads.js";
import { podReferences } from "../references/table.js";

/** Replicas share their objects. */
const digests = new WeakMap<ConfigObject, string>();

const digestOfData = (object: ConfigObject): string =>
  digests.getOrInsertComputed(object, ({ data, binaryData }) => digestOf(JSON.stringify([data, binaryData])));

export function listConfigAtStart({ configAtStart }: CheckContext, pod: Pod): ConfigDigest[] {
  const containers = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])];
  const lookups = containers.flatMap(({ name }) => configAtStart(pod.metadata.uid ?? "", name) ?? []);
  return podReferences(subjectOf("Pod", pod)).flatMap(({ kind, name }) => {
    if (kind !== "ConfigMap" && kind !== "Secret") return [];
    const object = lookups.map((find) => find(kind, name)).find(Boolean);
    return object ? { kind, name, digest: digestOfData(object) } : [];
  });
}

export function findChangedConfig(
  { informers }: CheckContext,
  namespace: string | undefined,
  atStart: readonly ConfigDigest[],
): ConfigDigest | undefined {
  const find = currentConfig(informers, namespace);
  return atStart.find(({ kind, name, digest }) => {
    const current = find(kind, name);
    return !current || digestOfData(current) !== digest;
  });
}
