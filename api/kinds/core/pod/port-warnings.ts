/** Finds container ports that conflict or repeat. Source: pkg/api/pod/warnings.go. */
import { quote } from "../../../machinery/field.js";
import type { ContainerPort, PodSpec } from "../../schema/api/core.v1.js";
import { listContainersWithPaths } from "./visit.js";

/** Formats a port like Go's `%+v`. */
const goPort = (port: ContainerPort): string =>
  `{Name:${port.name ?? ""} HostPort:${port.hostPort ?? 0} ContainerPort:${port.containerPort ?? 0} Protocol:${port.protocol ?? ""} HostIP:${port.hostIP ?? ""}}`;

/** Returns the kind of conflict between two ports. */
function conflictType(a: ContainerPort, b: ContainerPort): string {
  const ipA = a.hostIP ?? "";
  const ipB = b.hostIP ?? "";
  const portA = a.hostPort ?? 0;
  const portB = b.hostPort ?? 0;
  if (ipA === ipB && portA === portB) return "duplicate";
  return portA === 0 || portB === 0 ? "overlapping" : "dangerously ambiguous";
}

/** A port and its field path. */
interface DeclaredPort {
  readonly path: string;
  readonly port: ContainerPort;
}

interface IndexedPort extends DeclaredPort {
  readonly order: number;
}

/** The buckets that a port goes into. In `<hostPort> <hostIP>`, the IP may be empty. */
const bucketsContaining = ({ hostPort = 0, hostIP = "" }: ContainerPort): string[] =>
  hostPort === 0 ? ["all", "0"] : ["all", `${hostPort}`, `${hostPort} ${hostIP}`];

/** An unset host port conflicts with every host port, and an unset host IP with every host IP. */
function bucketsConflictingWith({ hostPort = 0, hostIP = "" }: ContainerPort): string[] {
  if (hostPort === 0) return ["all"];
  return hostIP === "" ? ["0", `${hostPort}`] : ["0", `${hostPort} ${hostIP}`, `${hostPort} `];
}

/** Each combination of container port and protocol has its own buckets. */
const bucketKey = ({ containerPort = 0, protocol = "" }: ContainerPort, name: string): string =>
  `${containerPort}/${protocol} ${name}`;

/** Finds conflicting ports without comparing all pairs, by sorting them into buckets by host port and host IP. */
class PortIndex {
  private readonly buckets = new Map<string, IndexedPort[]>();
  private count = 0;

  /** Returns the previously added ports that conflict with a port, in insertion order. */
  findConflicts(port: ContainerPort): IndexedPort[] {
    return bucketsConflictingWith(port)
      .flatMap((name) => this.buckets.get(bucketKey(port, name)) ?? [])
      .sort((a, b) => a.order - b.order);
  }

  add(path: string, port: ContainerPort): void {
    const entry = { order: this.count++, path, port };
    for (const name of bucketsContaining(port)) {
      const key = bucketKey(port, name);
      const list = this.buckets.get(key);
      if (list) list.push(entry);
      else this.buckets.set(key, [entry]);
    }
  }
}

/** Stop at this many warnings, which already exceeds what response headers can hold. */
const MAX_WARNINGS = 4096;

const listPorts = (spec: PodSpec, specPath: string): DeclaredPort[] =>
  listContainersWithPaths(spec, specPath, (container) => container.ports).flatMap(([container, containerPath]) =>
    (container.ports ?? []).map((port, i) => ({ path: `${containerPath}.ports[${i}]`, port })),
  );

function duplicateNameWarnings(ports: readonly DeclaredPort[]): string[] {
  const warnings: string[] = [];
  const firstPathByName = new Map<string, string>();
  for (const { path, port } of ports) {
    if (!port.name) continue;
    const other = firstPathByName.get(port.name);
    if (other)
      warnings.push(
        `${path}: duplicate port name ${quote(port.name)} with ${other}, services and probes that select ports by name will use ${other}`,
      );
    else firstPathByName.set(port.name, path);
  }
  return warnings;
}

export function portWarnings(spec: PodSpec, path: string): string[] {
  const result: string[] = [];
  const ports = listPorts(spec, path);
  const earlierPorts = new PortIndex();
  for (const { path: itemPath, port } of ports) {
    if (port.hostIP && !port.hostPort) result.push(`${itemPath}: hostIP set without hostPort: ${goPort(port)}`);
    for (const other of earlierPorts.findConflicts(port)) {
      result.push(`${itemPath}: ${conflictType(port, other.port)} port definition with ${other.path}`);
      if (result.length >= MAX_WARNINGS) return result;
    }
    earlierPorts.add(itemPath, port);
  }
  return [...result, ...duplicateNameWarnings(ports)];
}
