/** The Secrets and ConfigMaps that a pod refers to. Source: pkg/api/v1/pod/util.go VisitPodSecretNames. */
import type { Container, KeyToPath, PodSpec } from "../../api/kinds/schema/api/core.v1.js";

export interface ConfigReference {
  readonly kind: "ConfigMap" | "Secret";
  readonly name: string;
  /** The keys that must exist. */
  readonly keys: readonly string[];
  /** The path within the pod spec, with list items by name: `containers[app].env[TOKEN].valueFrom.secretKeyRef`. */
  readonly field: string;
  /** The name of the volume, unless the reference is for environment variables. */
  readonly volume?: string;
  readonly isOptional: boolean;
}

/** The fields that the various kinds of references to a Secret or ConfigMap may have. */
interface ConfigSource {
  readonly name?: string;
  readonly secretName?: string;
  readonly optional?: boolean;
  readonly key?: string;
  readonly items?: readonly KeyToPath[];
}

/** Returns the init containers and the regular containers, each with its path within the pod spec. */
export const containersWithFields = (spec: PodSpec): (readonly [container: Container, field: string])[] =>
  (["initContainers", "containers"] as const).flatMap((list) =>
    (spec[list] ?? []).map((container) => [container, `${list}[${container.name}]`] as const),
  );

export function configReferences(spec: PodSpec): ConfigReference[] {
  const references: ConfigReference[] = [];
  const add = (kind: ConfigReference["kind"], source: ConfigSource | undefined, field: string, volume?: string) => {
    const name = source?.name ?? source?.secretName;
    if (!source || !name) return;
    const keys = source.key ? [source.key] : (source.items ?? []).map(({ key }) => key);
    references.push({ kind, name, keys, field, volume, isOptional: source.optional === true });
  };

  for (const { name, secret, configMap, projected } of spec.volumes ?? []) {
    add("Secret", secret, `volumes[${name}].secret`, name);
    add("ConfigMap", configMap, `volumes[${name}].configMap`, name);
    for (const [i, source] of projected?.sources?.entries() ?? []) {
      add("Secret", source.secret, `volumes[${name}].projected.sources[${i}].secret`, name);
      add("ConfigMap", source.configMap, `volumes[${name}].projected.sources[${i}].configMap`, name);
    }
  }

  for (const [{ env = [], envFrom = [] }, field] of containersWithFields(spec)) {
    for (const [i, { secretRef, configMapRef }] of envFrom.entries()) {
      add("Secret", secretRef, `${field}.envFrom[${i}].secretRef`);
      add("ConfigMap", configMapRef, `${field}.envFrom[${i}].configMapRef`);
    }
    for (const { name, valueFrom } of env) {
      add("Secret", valueFrom?.secretKeyRef, `${field}.env[${name}].valueFrom.secretKeyRef`);
      add("ConfigMap", valueFrom?.configMapKeyRef, `${field}.env[${name}].valueFrom.configMapKeyRef`);
    }
  }
  return references;
}
