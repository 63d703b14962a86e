/** Describes a container to the local process that replaces it. Pure. */

import type { Container } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import type { ContainerConfig, Mount, VolumeFile } from "../../containers/container.js";
import { ownProbePort } from "../../kubelet/ports.js";
import type { RunContainer, RunFile, RunMount } from "./messages.js";

export const toRunFiles = (files: readonly VolumeFile[]): RunFile[] =>
  files.map(({ path, mode, content }) => ({ path, mode, content: Buffer.from(content).toString("base64") }));

function toRunMount({ path, subPath, source }: Mount): RunMount {
  if (source.kind === "files") return { path, subPath, kind: "files", files: toRunFiles(source.files()) };
  if (source.kind === "folder") return { path, subPath, kind: "folder", folder: source.folder };
  return source.kind === "file" ? { path, kind: "file", content: source.content() } : { path, kind: "image" };
}

/** Returns the TCP port numbers that the container's spec mentions in `ports`, in probes or in lifecycle hooks. */
function referencedPorts(container: Container): number[] {
  const { ports = [], startupProbe, readinessProbe, livenessProbe, lifecycle } = container;
  const probes = [startupProbe, readinessProbe, livenessProbe];
  const handlerPorts = [...probes, lifecycle?.postStart, lifecycle?.preStop].map(
    (handler) => handler && ownProbePort(container, handler),
  );
  const declaredPorts = ports.flatMap(({ containerPort, protocol = "TCP" }) =>
    protocol === "TCP" ? [containerPort] : [],
  );
  const allPorts = [...declaredPorts, ...handlerPorts].filter((port) => port !== undefined);
  return [...new Set(allPorts)];
}

export const toRunContainer = (
  pod: Pod,
  container: Container,
  { command = [], args = [], env, hostname, address, mounts }: ContainerConfig,
): RunContainer => ({
  pod: pod.metadata.name ?? "",
  command,
  args,
  env: Object.fromEntries(env),
  hostname,
  address,
  mounts: mounts.map(toRunMount),
  ports: referencedPorts(container),
});
