/**
 * Checks for a pod's access to its node. Sources: pod-security-admission
 * policy/check_host{Namespaces,PathVolumes,Ports,ProbesAndhostLifecycle}.go, check_windowsHostProcess.go.
 */
import type { Container } from "../../schema/api/core.v1.js";
import {
  describeContextOwners,
  formatNames,
  joinQuoted,
  namesOf,
  type PodSecurityCheck,
  plural,
  sortedUnique,
} from "../pod.js";

export const hostNamespaces: PodSecurityCheck = ({ spec }) => {
  const shared = (["hostNetwork", "hostPID", "hostIPC"] as const).filter((field) => spec[field]);
  return shared.length > 0
    ? { reason: "host namespaces", detail: shared.map((field) => `${field}=true`).join(", ") }
    : undefined;
};

export const hostPathVolumes: PodSecurityCheck = ({ spec }) => {
  const violating = (spec.volumes ?? []).filter(({ hostPath }) => hostPath).map(({ name }) => name);
  return violating.length > 0 ? { reason: "hostPath volumes", detail: formatNames("volume", violating) } : undefined;
};

/** Builds the start of a violation message, such as `container "a" uses hostPort`. */
const describeUsage = (names: readonly string[], what: string, values: readonly string[]): string =>
  `${formatNames("container", names)} ${names.length === 1 ? "uses" : "use"} ${plural(what, values)}`;

export const hostPorts: PodSecurityCheck = ({ containers }) => {
  const portsOf = ({ ports }: Container): string[] =>
    (ports ?? []).flatMap(({ hostPort }) => (hostPort ? [String(hostPort)] : []));
  const violating = containers.filter((container) => portsOf(container).length > 0);
  if (violating.length === 0) return undefined;
  const ports = sortedUnique(violating.flatMap(portsOf));
  return { reason: "hostPort", detail: `${describeUsage(namesOf(violating), "hostPort", ports)} ${ports.join(", ")}` };
};

/**
 * Returns the explicit hosts of a container's probes and lifecycle handlers. Handlers without a host connect to the
 * pod.
 */
function hostsOf({ livenessProbe, readinessProbe, startupProbe, lifecycle }: Container): string[] {
  const hosts: string[] = [];
  for (const handler of [livenessProbe, readinessProbe, startupProbe, lifecycle?.postStart, lifecycle?.preStop]) {
    if (handler?.httpGet?.host) hosts.push(handler.httpGet.host);
    if (handler?.tcpSocket?.host) hosts.push(handler.tcpSocket.host);
  }
  return hosts;
}

export const probeHosts: PodSecurityCheck = ({ containers }) => {
  const violating = containers.filter((container) => hostsOf(container).length > 0);
  if (violating.length === 0) return undefined;
  const hosts = sortedUnique(violating.flatMap(hostsOf));
  const description = "probe or lifecycle host";
  return {
    reason: description,
    detail: `${describeUsage(sortedUnique(namesOf(violating)), description, hosts)} ${joinQuoted(hosts)}`,
  };
};

export const windowsHostProcess: PodSecurityCheck = ({ securityContexts }) => {
  const violating = securityContexts.filter(({ context }) => context.windowsOptions?.hostProcess);
  if (violating.length === 0) return undefined;
  return {
    reason: "hostProcess",
    detail: `${describeContextOwners(violating)} must not set securityContext.windowsOptions.hostProcess=true`,
  };
};
