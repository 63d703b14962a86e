/** Finds container ports that conflict or repeat. Source: pkg/api/pod/warnings.go. */
import { quote } from "../../../machinery/field.js";
import type { ContainerPort, PodSpec } from "../../schema/api/core.v1.js";
import { visitContainers } from "./visit.js";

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

interface IndexedPort {
  readonly order: number;
  readonly path: string;
  readonly port: ContainerPort;
}

/**
 * Finds conflicting ports without comparing all pairs. Each combination of container port and protocol has its own
 * buckets. Every port goes into the bucket `all`. A port without a host port also goes into `0`. Any other port also
 * goes into `<hostPort>` and `<hostPort> <hostIP>`, where the IP may be empty.
 */
class PortIndex {
  private readonly buckets = new Map<string, IndexedPort[]>();
  private count = 0;

  /** Returns the previously added ports that conflict with a port, in insertion order. */
  findConflicts({ containerPort = 0, protocol = "", hostPort = 0, hostIP = "" }: ContainerPort): IndexedPort[] {
    // An unset host port conflicts with every host port, and an unset host IP with every host IP.
    const bucketNames =
      hostPort === 0 ? ["all"] : hostIP === "" ? ["0", `${hostPort}`] : ["0", `${hostPort} ${hostIP}`, `${hostPort} `];
    return bucketNames
      .flatMap((name) => this.buckets.get(`${containerPort}/${protocol} ${name}`) ?? [])
      .sort((a, b) => a.order - b.order);
  }

  add(path: string, port: ContainerPort): void {
    const { containerPort = 0, protocol = "", hostPort = 0, hostIP = "" } = port;
    const entry = { order: this.count++, path, port };
    for (const name of hostPort === 0 ? ["all", "0"] : ["all", `${hostPort}`, `${hostPort} ${hostIP}`]) {
      const key = `${containerPort}/${protocol} ${name}`;
      const list = this.buckets.get(key);
      if (list) list.push(entry);
      else this.buckets.set(key, [entry]);
    }
  }
}

/** Stop at this many warnings, which already exceeds what response headers can hold. */
const MAX_WARNINGS = 4096;

export function portWarnings(spec: PodSpec, path: string): string[] {
  const result: string[] = [];
  const ports = new PortIndex();
  const containers = visitContainers(spec, path, (container) => container.ports);
  for (const [container, containerPath] of containers)
    for (const [i, port] of (container.ports ?? []).entries()) {
      const itemPath = `${containerPath}.ports[${i}]`;
      if (port.hostIP && !port.hostPort) result.push(`${itemPath}: hostIP set without hostPort: ${goPort(port)}`);
      for (const other of ports.findConflicts(port)) {
        result.push(`${itemPath}: ${conflictType(port, other.port)} port definition with ${other.path}`);
        if (result.length >= MAX_WARNINGS) return result;
      }
      ports.add(itemPath, port);
    }
  const firstPathByName = new Map<string, string>();
  for (const [container, containerPath] of containers)
    for (const [i, port] of (container.ports ?? []).entries()) {
      if (!port.name) continue;
      const other = firstPathByName.get(port.name);
      if (other)
        result.push(
          `${containerPath}.ports[${i}]: duplicate port name ${quote(port.name)} with ${other}, services and probes that select ports by name will use ${other}`,
        );
      else firstPathByName.set(port.name, `${containerPath}.ports[${i}]`);
    }
  return result;
}
