/** Collects the text that configures a container: its environment, its arguments and its mounted configuration files. */

import type { Container, EnvVar, KeyToPath, PodSpec, Volume, VolumeMount } from "../../api/kinds/schema/api/core.v1.js";
import { isWithin } from "../../api/machinery/paths.js";
import { CONFIG_MAPS, SECRETS } from "../../client/api.js";
import type { Informers } from "../../client/index.js";
import { expandReferences } from "../../kubelet/launch-config/expand.js";
import type { ConfigKind, ConfigLookup, ConfigObject } from "../../kubelet/pod/start-inputs.js";
import { ROOT_CA_CONFIG_MAP } from "../../kubelet/volume-manager/volumes.js";

export interface Setting {
  readonly text: string;
  /** The path within the container's spec, such as `env[PEERS]`. */
  readonly field: string;
  /** The key that holds the text. The text of a Secret must never be printed. */
  readonly source?: { readonly kind: ConfigKind; readonly name: string; readonly key: string };
}

type ConfigEntry = Required<Omit<Setting, "field">>;

export const findConfig = (
  informers: Informers,
  namespace: string | undefined,
  { kind, name }: { readonly kind: ConfigKind; readonly name: string },
): ConfigObject | undefined =>
  informers.informer<ConfigObject>(kind === "Secret" ? SECRETS : CONFIG_MAPS).get(namespace ?? "", name);

export const currentConfig =
  (informers: Informers, namespace: string | undefined): ConfigLookup =>
  (kind, name) =>
    findConfig(informers, namespace, { kind, name });

export function readEntries(find: ConfigLookup, kind: ConfigKind, name = "", onlyKey?: string): ConfigEntry[] {
  const data = find(kind, name)?.data ?? {};
  return (onlyKey === undefined ? Object.keys(data) : [onlyKey])
    .filter((key) => Object.hasOwn(data, key))
    .map((key) => ({
      text: kind === "Secret" ? Buffer.from(data[key], "base64").toString() : data[key],
      source: { kind, name, key },
    }));
}

/** Variables that refer to each other can grow exponentially, so a longer value is not substituted. */
const MAX_SUBSTITUTED_LENGTH = 253;

/** Replaces `$(NAME)`, unless the value differs between pods or comes from a Secret. */
const expand = (text: string, variables: ReadonlyMap<string, Setting>): string =>
  expandReferences(text, (name) => {
    const variable = variables.get(name);
    if (!variable || variable.source?.kind === "Secret") return undefined;
    return variable.text.length <= MAX_SUBSTITUTED_LENGTH ? variable.text : undefined;
  });

/** Returns the variables by name. A value that differs between pods, such as a pod's name, stays a `$(NAME)`. */
export function environmentOf(
  { env = [], envFrom = [] }: Container,
  namespace: string,
  find: ConfigLookup,
): Map<string, Setting> {
  const variables = new Map<string, Setting>();
  for (const [i, { prefix = "", configMapRef, secretRef }] of envFrom.entries()) {
    for (const entry of readEntries(find, secretRef ? "Secret" : "ConfigMap", (secretRef ?? configMapRef)?.name))
      variables.set(prefix + entry.source.key, { ...entry, field: `envFrom[${i}]` });
  }

  const resolve = ({ name, value = "", valueFrom }: EnvVar): Omit<Setting, "field"> | undefined => {
    if (!valueFrom) return { text: expand(value, variables) };
    const ref = valueFrom.secretKeyRef ?? valueFrom.configMapKeyRef;
    if (ref) return readEntries(find, valueFrom.secretKeyRef ? "Secret" : "ConfigMap", ref.name, ref.key).at(0);
    return { text: valueFrom.fieldRef?.fieldPath === "metadata.namespace" ? namespace : `$(${name})` };
  };
  for (const variable of env) {
    const setting = resolve(variable);
    if (setting) variables.set(variable.name, { ...setting, field: `env[${variable.name}]` });
  }
  return variables;
}

function mountedFiles(volume: Volume, { subPath }: VolumeMount, find: ConfigLookup): ConfigEntry[] {
  const isVisible = (path: string): boolean => !subPath || isWithin(path, subPath);
  const read = (
    kind: ConfigKind,
    source?: { name?: string; secretName?: string; items?: KeyToPath[] },
  ): ConfigEntry[] => {
    const name = source?.name ?? source?.secretName;
    if (!name || name === ROOT_CA_CONFIG_MAP) return [];
    if (!source?.items?.length) return readEntries(find, kind, name, subPath || undefined);
    return source.items.filter(({ path }) => isVisible(path)).flatMap(({ key }) => readEntries(find, kind, name, key));
  };
  return [volume, ...(volume.projected?.sources ?? [])].flatMap(({ configMap, secret }) => [
    ...read("ConfigMap", configMap),
    ...read("Secret", secret),
  ]);
}

export const listMountedSettings = (spec: PodSpec, container: Container, find: ConfigLookup): Setting[] =>
  (container.volumeMounts ?? []).flatMap((mount) => {
    const volume = spec.volumes?.find(({ name }) => name === mount.name);
    const field = `volumeMounts[${mount.name}]`;
    return volume ? mountedFiles(volume, mount, find).map((entry) => ({ ...entry, field })) : [];
  });

export function settingsOf(informers: Informers, namespace: string, spec: PodSpec, container: Container): Setting[] {
  const find = currentConfig(informers, namespace);
  const variables = environmentOf(container, namespace, find);
  const words = (["command", "args"] as const).flatMap((field) =>
    (container[field] ?? []).map((word) => ({ text: expand(word, variables), field })),
  );
  return [...variables.values(), ...words, ...listMountedSettings(spec, container, find)];
}

/** Removes the lines that are comments in shell scripts and most configuration formats. */
export const withoutComments = (text: string): string => text.replace(/^[ \t]*(?:#|\/\/|;).*$/gm, "");
