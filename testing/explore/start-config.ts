/** Follows the ConfigMaps and Secrets with which containers start. It has no effects. */
import type { ContainerStatus, PodSpec } from "../../api/kinds/schema/api/core.v1.js";
import {
  type ConfigReference,
  configReferences,
  containersWithFields,
} from "../../client/helpers/config-references.js";
import type { WrittenObject } from "./fields.js";
import { nameObject } from "./names.js";

interface ConfigAtLaunch {
  readonly id: string;
  readonly sources: readonly { readonly reference: ConfigReference; readonly config: WrittenObject | undefined }[];
}

/** A key that has changed since a container that uses it has started. */
export interface OutdatedKey extends Pick<ConfigReference, "kind" | "name"> {
  readonly pod: WrittenObject;
  readonly container: string;
  readonly key: string;
}

const dataOf = (config: WrittenObject | undefined): Record<string, string> => ({
  ...config?.data,
  ...config?.binaryData,
});

function referencesOf(spec: PodSpec, containerName: string): ConfigReference[] {
  const [container, path] = containersWithFields(spec).find(([{ name }]) => name === containerName) ?? [];
  return configReferences(spec).flatMap((reference) => {
    if (!reference.volume) return reference.field.startsWith(`${path}.`) ? reference : [];
    const mounts = container?.volumeMounts?.filter(({ name }) => name === reference.volume) ?? [];
    return mounts.map(({ subPath }) =>
      subPath && reference.keys.length === 0 ? { ...reference, keys: [subPath] } : reference,
    );
  });
}

export class StartConfigs {
  private readonly configs = new Map<string, WrittenObject | undefined>();
  private readonly pods = new Map<string, { pod: WrittenObject; starts: Map<string, ConfigAtLaunch> }>();

  /** Takes each version of a built-in object. `current` is undefined once the object is gone. */
  update(kind: string, { metadata }: WrittenObject, current: WrittenObject | undefined): void {
    const key = nameObject(kind, metadata.namespace, metadata.name);
    if (kind === "ConfigMap" || kind === "Secret") this.configs.set(key, current);
    else if (kind === "Pod" && current) this.updatePod(key, current);
    else this.pods.delete(key);
  }

  findOutdated(): OutdatedKey[] {
    return [...this.pods.values()].flatMap(({ pod, starts }) =>
      [...starts].flatMap(([container, { sources }]) =>
        sources.flatMap(({ reference, config }) => {
          const { kind, name, keys } = reference;
          const [then, now] = [config, this.configOf(pod, reference)].map(dataOf);
          const used = keys.length > 0 ? keys : Object.keys({ ...then, ...now });
          return used.filter((key) => then[key] !== now[key]).map((key) => ({ pod, container, kind, name, key }));
        }),
      ),
    );
  }

  private configOf(pod: WrittenObject, { kind, name }: ConfigReference): WrittenObject | undefined {
    return this.configs.get(nameObject(kind, pod.metadata.namespace, name));
  }

  private updatePod(key: string, pod: WrittenObject): void {
    const starts = this.pods.get(key)?.starts ?? new Map<string, ConfigAtLaunch>();
    this.pods.set(key, { pod, starts });
    const statuses: ContainerStatus[] = [
      ...(pod.status?.initContainerStatuses ?? []),
      ...(pod.status?.containerStatuses ?? []),
    ];
    for (const { name, containerID: id } of statuses) {
      if (!id || starts.get(name)?.id === id) continue;
      const sources = referencesOf(pod.spec, name).map((reference) => ({
        reference,
        config: this.configOf(pod, reference),
      }));
      starts.set(name, { id, sources });
    }
  }
}
