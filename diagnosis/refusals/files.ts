/** Relates a path that a container could not use to its mounts. */

import type { Volume } from "../../api/kinds/schema/api/core.v1.js";
import { incidental, type Phrase, say } from "../../client/explanations/phrase.js";
import type { FilePermissions, MissingCapability, Operation } from "../../containers/contract/index.js";
import { TOKEN_MOUNT } from "../../kubelet/placeholder/ports.js";
import type { InspectedContainer } from "../containers/inspected.js";
import { findInnermostMount } from "../containers/server-directory.js";
import { findConfig } from "../containers/settings.js";
import type { CheckContext } from "../context.js";
import { readLog } from "../evidence/log-excerpt.js";
import { nameFrom } from "../findings/cause-id.js";
import { formatList } from "../findings/finding.js";
import { findNamedVolume } from "../objects/volumes.js";

export function describeVolumes({ pod, container }: InspectedContainer, home?: string): Phrase[] {
  const own = container.volumeMounts?.filter(({ mountPath }) => mountPath !== TOKEN_MOUNT) ?? [];
  const paths = formatList(own.map(({ mountPath }) => mountPath));
  return paths
    ? [say`container ${container.name} of ${incidental(nameFrom(home, pod.metadata))} has volumes only at ${paths}`]
    : [];
}

export function describeMount({ informers }: CheckContext, target: InspectedContainer, path: string): Phrase[] {
  const { pod, container } = target;
  const mount = findInnermostMount(container, path);
  if (!mount) return describeVolumes(target);
  const { persistentVolumeClaim, configMap, secret } = pod.spec.volumes?.find(({ name }) => name === mount.name) ?? {};
  const place = say`the path is on volume ${mount.name}, which is mounted at ${mount.path}`;
  if (persistentVolumeClaim) {
    // Each pod of a StatefulSet has its own claim from a template.
    const { claimName } = persistentVolumeClaim;
    return [claimName === `${mount.name}-${pod.metadata.name}` ? place : say`${place} from claim ${claimName}`];
  }
  const source = { kind: secret ? "Secret" : "ConfigMap", name: secret?.secretName ?? configMap?.name ?? "" } as const;
  const config = findConfig(informers, pod.metadata.namespace, source);
  if (!config) return [place];
  const files =
    (configMap ?? secret)?.items?.map((item) => item.path) ?? Object.keys({ ...config.data, ...config.binaryData });
  return [say`${place} from ${source.kind} ${source.name} (files: ${formatList(files) || "<none>"})`];
}

/** How nginx logs a file or folder that it could not serve. */
const UNSERVED_PATH = /(?:open\(\)|directory index of) "([^"]+)"|"([^"]*\/)[^"/]*" is not found/g;

/** A web server's volumes bear on its error only if it has looked for the requested file, and outside all of them. */
export function describeMissingPage(
  context: CheckContext,
  server: InspectedContainer,
  request: string,
  home?: string,
): Phrase[] {
  const { pod, container } = server;
  const [, requested = "/"] = /:\/\/[^/]*(\/[^?]*)/.exec(request) ?? [];
  const log = readLog(context, pod, { pod: pod.metadata.name ?? "", container: container.name });
  const path = [...log.matchAll(UNSERVED_PATH)]
    .map(([, file, folder]) => file ?? folder)
    .findLast((logged) => logged.endsWith(requested));
  return path && !findInnermostMount(container, path) ? describeVolumes(server, home) : [];
}

interface Denial {
  /** What the volume has to do with the error, if that is certain. It ends the cause's first line. */
  readonly reason?: Phrase | undefined;
  readonly facts: readonly Phrase[];
  /** The field of the pod spec that has made the kernel deny the operation. */
  readonly field?: string;
}

export function explainCapability({ field }: InspectedContainer, { capability, user }: MissingCapability): Denial {
  if (user !== 0)
    return { facts: [say`this needs the capability ${capability}, which the program lacks as user ${user}`] };
  return {
    facts: [say`the program runs as root, but the container lacks the capability ${capability}`],
    field: `${field}.securityContext.capabilities`,
  };
}

export function volumeAt({ pod, container }: InspectedContainer, path: string): Volume | undefined {
  const mount = findInnermostMount(container, path);
  return pod.spec.volumes?.find(({ name }) => name === mount?.name);
}

function explainReadOnly(target: InspectedContainer, path: string): Denial {
  const volume = volumeAt(target, path);
  if (volume) return { facts: [say`volume ${volume.name} is mounted read-only`] };
  // The runtime mounts /proc and /sys, whatever the root file system is.
  if (/^\/(proc|sys)\//.test(path) || !target.container.securityContext?.readOnlyRootFilesystem) return { facts: [] };
  // The setting may well be intended, and a volume be missing.
  return { facts: [say`the container has readOnlyRootFilesystem: true`] };
}

function isHostPath({ informers }: CheckContext, { pod }: InspectedContainer, volume: Volume): boolean {
  const { claimName = "" } = volume.persistentVolumeClaim ?? {};
  const bound = findNamedVolume(informers, pod.metadata.namespace, claimName);
  return (bound?.spec ?? volume).hostPath !== undefined;
}

function describeFsGroup(context: CheckContext, target: InspectedContainer, path: string): Phrase[] {
  const volume = volumeAt(target, path);
  if (!volume) return [];
  if (isHostPath(context, target, volume)) return [say`fsGroup does not apply to a hostPath volume`];
  return target.pod.spec.securityContext?.fsGroup === undefined ? [say`the pod has no fsGroup`] : [];
}

function describePermissions({ user, path, uid, gid, mode }: FilePermissions, mask: (text: string) => string): Phrase {
  const owner = `${uid}:${gid}`;
  const octalMode = (mode & 0o7777).toString(8).padStart(4, "0");
  return say`the program runs as user ${user}, and ${mask(path)} belongs to ${owner} with mode ${octalMode}`;
}

/** Whether the program's own folder has the mode that fsGroup gives. Source: changeFilePermission in pkg/volume. */
const isOpenedByGroup = ({ user, uid, gid, mode }: FilePermissions, fsGroup: number): boolean =>
  user === uid && gid === fsGroup && (mode & 0o2770) === 0o2770;

export function explainFile(
  context: CheckContext,
  target: InspectedContainer,
  { target: path, code, permissions, lacks, isInImage, entries }: Extract<Operation, { kind: "file" | "save" }>,
  mask: (text: string) => string,
): Denial {
  const facts = describeMount(context, target, path);
  const withMount = (denial: Denial): Denial => ({ ...denial, facts: [...facts, ...denial.facts] });
  if (lacks) return withMount(explainCapability(target, lacks));
  if (code === "EROFS") return withMount(explainReadOnly(target, path));

  if (isInImage && volumeAt(target, path)) facts.push(say`the image has this path, but the mount hides it`);
  if (permissions) facts.push(describePermissions(permissions, mask));
  if (entries) return { reason: say`it contains ${formatList(entries.map(mask))}`, facts };
  // A group gives access to a file, but not the right to change its mode.
  if (code !== "EACCES") return { facts };
  const { fsGroup } = target.pod.spec.securityContext ?? {};
  if (fsGroup !== undefined && permissions && isOpenedByGroup(permissions, fsGroup))
    return { reason: say`fsGroup has made it writable for the group, which the server refuses`, facts };
  const ofGroup = describeFsGroup(context, target, path);
  return fsGroup === undefined ? { facts: [...facts, ...ofGroup] } : { reason: ofGroup.at(0), facts };
}
