/**
 * Compares the scripts that a skipped container would run with the ConfigMaps that it mounts. This works from the spec,
 * because the probes and hooks of a placeholder never run.
 */

import { posix } from "node:path";
import type { Container } from "../../api/kinds/schema/api/core.v1.js";
import { isWithin } from "../../api/machinery/paths.js";
import { CONFIG_MAPS, type Pod } from "../../client/api.js";
import type { Informers } from "../../client/index.js";
import { affectsCommand, type SkippedCommand, type SkipSource } from "../../kubelet/pod/skips.js";
import { inlineScriptOf } from "../../simulation/shell/syntax/index.js";

export interface MissingScript {
  readonly source: SkipSource;
  readonly path: string;
  readonly configMap: string;
  /** Where the ConfigMap's script of that name is. Absent if `path` is in its volume, and so certainly missing. */
  readonly mountedAt?: string;
}

interface ContainerMount {
  readonly path: string;
  /** Set if the volume is a ConfigMap that exists. `files` holds their contents by absolute path. */
  readonly configMap?: { readonly name: string; readonly files: ReadonlyMap<string, string> };
}

const SHELL = /^(?:a|ba|da)?sh$/;
const INTERPRETER = /^(?:perl|python3?|ruby)$/;
const PLAIN_PATH = /^(?:\/\w[\w.-]*)+$/;

/** The file that a command line certainly runs, if it names one. */
function scriptOf([program = "", ...args]: readonly string[]): string | undefined {
  const name = posix.basename(program);
  if (INTERPRETER.test(name)) return args[0];
  if (!SHELL.test(name)) return program;
  const inline = inlineScriptOf(args)?.text?.trim();
  if (inline === undefined) return args.find((arg) => !arg.startsWith("-"));
  // With more than one command, the script may tolerate the failure.
  return /[\n;&|]/.test(inline) ? undefined : scriptOf(inline.replace(/^exec\s+/, "").split(/\s+/));
}

const commandsOf = (container: Container): [SkipSource, readonly string[] | undefined][] => [
  // Without `command`, the image's entrypoint decides what the arguments mean.
  ["command", container.command?.length ? [...container.command, ...(container.args ?? [])] : undefined],
  ["startupProbe", container.startupProbe?.exec?.command],
  ["readinessProbe", container.readinessProbe?.exec?.command],
  ["livenessProbe", container.livenessProbe?.exec?.command],
  ["postStart", container.lifecycle?.postStart?.exec?.command],
  ["preStop", container.lifecycle?.preStop?.exec?.command],
];

/** Lists a container's mounts, innermost first. */
function listMounts(informers: Informers, { metadata, spec }: Pod, { volumeMounts = [] }: Container): ContainerMount[] {
  const sources = new Map(spec.volumes?.map(({ name, configMap }) => [name, configMap]));
  const mounts = volumeMounts.map(({ name: volume, mountPath, subPath = "", subPathExpr }): ContainerMount => {
    const path = posix.resolve("/", mountPath);
    const { name = "", items = [] } = sources.get(volume) ?? {};
    const configMap = informers.informer(CONFIG_MAPS).get(metadata.namespace ?? "", name);
    if (!configMap || subPathExpr) return { path };
    const data = new Map(Object.entries({ ...configMap.binaryData, ...configMap.data }));
    const files = new Map<string, string>();
    for (const item of items.length > 0 ? items : [...data.keys()].map((key) => ({ key, path: key }))) {
      const relativePath = posix.relative(`/${subPath}`, `/${item.path}`);
      const content = data.get(item.key);
      if (content !== undefined && !relativePath.startsWith("..")) files.set(posix.join(path, relativePath), content);
    }
    return { path, configMap: { name, files } };
  });
  return mounts.sort((a, b) => b.path.length - a.path.length);
}

/**
 * Finds a mounted script that has the same name as `path`, and that nothing refers to. One that is in use is no
 * evidence of a mistake: a chart's `entrypoint.sh` often calls the image's `entrypoint.sh`.
 */
function findUnusedNamesake(container: Container, mounts: readonly ContainerMount[], path: string) {
  const files = mounts.flatMap(({ configMap }) =>
    configMap ? [...configMap.files].map(([file, content]) => ({ file, content, configMap: configMap.name })) : [],
  );
  const namesake = files.find(
    ({ file, content }) =>
      posix.basename(file) === posix.basename(path) && (/\.(?:sh|py)$/.test(file) || content.startsWith("#!")),
  );
  if (!namesake) return undefined;
  const folder = posix.dirname(namesake.file);
  // Images find the scripts in folders such as /usr/local/bin and /docker-entrypoint-initdb.d by themselves.
  if (/(?:\.d|\/s?bin)$/.test(folder)) return undefined;

  const texts = [
    container.workingDir,
    ...(container.args ?? []),
    ...(container.env ?? []).map(({ value }) => value),
    ...commandsOf(container).flatMap(([, command = []]) => command),
    ...files.map(({ content }) => content),
  ];
  const words = new Set(texts.join(" ").split(/[^\w./-]+/));
  if ([namesake.file, folder, `${folder}/`].some((word) => words.has(word))) return undefined;
  return { configMap: namesake.configMap, mountedAt: namesake.file };
}

/** Lists the missing scripts that a skip has hidden. */
export function findMissingScripts(
  informers: Informers,
  pod: Pod,
  name: string,
  skip: SkippedCommand,
): MissingScript[] {
  const container = [...(pod.spec.initContainers ?? []), ...pod.spec.containers].find((spec) => spec.name === name);
  if (!container?.volumeMounts || skip.source === "opaque" || skip.source === "settings") return [];
  const isPlaceholder = affectsCommand(skip) && skip.missing === undefined;
  const scripts = isPlaceholder
    ? commandsOf(container).map(([source, command = []]) => ({ source, path: scriptOf(command) }))
    : [{ source: skip.source, path: skip.missing }];

  return scripts.flatMap(({ source, path = "" }): MissingScript[] => {
    if (!PLAIN_PATH.test(path)) return [];
    const mounts = listMounts(informers, pod, container);
    const mount = mounts.find((candidate) => isWithin(path, candidate.path));
    if (!mount) {
      const namesake = findUnusedNamesake(container, mounts, path);
      return namesake ? [{ source, path, ...namesake }] : [];
    }
    if (!isPlaceholder || !mount.configMap) return [];
    // Python can also run a folder.
    const exists = [...mount.configMap.files.keys()].some((file) => isWithin(file, path));
    return exists ? [] : [{ source, path, configMap: mount.configMap.name }];
  });
}
