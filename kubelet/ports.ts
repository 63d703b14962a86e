/**
 * Detects probes that target a port on which the container does not listen. mockube knows the open ports only for a pod
 * with one container. That container must run its image with the default configuration, or run a command that only
 * sleeps.
 */

import { isSidecar } from "../api/kinds/core/pod/visit.js";
import type { Pod } from "../client/api.js";
import type { ContainerSpec, Probe } from "./runtime-manager/runtime.js";

export const TOKEN_MOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";

/** Whether nothing in the container's spec can change the ports of its image. */
export const hasDefaultConfig = ({ env = [], envFrom = [], volumeMounts = [], lifecycle }: ContainerSpec): boolean =>
  env.length === 0 &&
  envFrom.length === 0 &&
  !lifecycle &&
  volumeMounts.every((mount) => mount.mountPath === TOKEN_MOUNT);

/**
 * Resolves a probe's port number. Returns undefined if the probe has no port, targets another host, or uses an unknown
 * port name.
 */
export function resolveProbePort({ ports = [] }: ContainerSpec, { httpGet, tcpSocket }: Probe): number | undefined {
  const action = httpGet ?? tcpSocket;
  if (!action || action.host) return undefined;
  return typeof action.port === "string" ? ports.find((port) => port.name === action.port)?.containerPort : action.port;
}

/** The error for a port name that the container does not declare. Source: pkg/probe/util.go ResolveContainerPort. */
export function portNameError({ ports = [] }: ContainerSpec, { httpGet, tcpSocket }: Probe): string | undefined {
  const port = (httpGet ?? tcpSocket)?.port;
  if (typeof port !== "string" || ports.some(({ name }) => name === port)) return undefined;
  return `strconv.Atoi: parsing ${JSON.stringify(port)}: invalid syntax`;
}

/**
 * Whether the probe's connection is refused. `listeningPorts` lists all the container's open ports, or is undefined if
 * they are unknown.
 */
export function isProbeRefused(
  { spec }: Pod,
  container: ContainerSpec,
  probe: Probe,
  listeningPorts: readonly number[] | undefined,
): boolean {
  if (!listeningPorts) return false;
  // If the container shares its network, another program may be listening on the port.
  const sharesNetwork = spec?.hostNetwork || spec?.containers?.length !== 1 || spec.initContainers?.some(isSidecar);
  if (sharesNetwork) return false;
  const port = probe.grpc?.port ?? resolveProbePort(container, probe);
  return port !== undefined && !listeningPorts.includes(port);
}

/** The probe's error message for a refused connection. Sources: pkg/probe/http, pkg/probe/tcp, pkg/probe/grpc. */
export function connectionRefusedMessage(container: ContainerSpec, probe: Probe, ip = ""): string {
  if (probe.grpc)
    return `timeout: failed to connect service "${ip}:${probe.grpc.port}" within ${probe.timeoutSeconds || 1}s: context deadline exceeded`;
  const address = `${ip}:${resolveProbePort(container, probe) ?? 0}`;
  const dialError = `dial tcp ${address}: connect: connection refused`;
  if (!probe.httpGet) return dialError;
  const { scheme = "HTTP", path = "/" } = probe.httpGet;
  const absolutePath = path.startsWith("/") ? path : `/${path}`;
  return `Get "${scheme.toLowerCase()}://${address}${absolutePath}": ${dialError}`;
}
