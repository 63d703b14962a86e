/** Finds containers that would bind the same port. They must start in order, so that the first one gets it. */
import type { Containers } from "../../containers/container.js";
import { resolveImage } from "../identity.js";
import type { ContainerRuntime, PodRuntime } from "../runtime-manager/runtime.js";

interface PortConflictSearch {
  readonly containers: Pick<Containers, "portsOf">;
  /** Whether the pod shares its node's network, and therefore its ports. */
  readonly usesHostNetwork: boolean;
  pods(): Iterable<PodRuntime>;
}

/** The running containers in the same network namespace whose images use one of this container's ports. */
export function findPortConflicts(
  runtime: PodRuntime,
  container: ContainerRuntime,
  { containers, usesHostNetwork, pods }: PortConflictSearch,
): readonly (readonly [PodRuntime, ContainerRuntime])[] {
  if (!usesHostNetwork && runtime.containers.length === 1) return [];
  const portsOf = ({ spec }: ContainerRuntime): readonly number[] =>
    containers.portsOf(resolveImage(spec.image ?? "").canonicalName);
  const ports = portsOf(container);
  if (ports.length === 0) return [];
  const conflicts = (candidate: ContainerRuntime): boolean =>
    candidate !== container &&
    candidate.state.kind === "running" &&
    candidate.program?.runsCommand === true &&
    portsOf(candidate).some((port) => ports.includes(port));
  const sameNetwork = usesHostNetwork ? [...pods()].filter(({ ip }) => ip === runtime.ip) : [runtime];
  return sameNetwork.flatMap((other) =>
    other.containers.filter(conflicts).map((candidate) => [other, candidate] as const),
  );
}
