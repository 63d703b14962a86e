/** Finds servers that want the same port: only the first one gets it, so both have to run before a client looks. */
import type { Containers } from "../../containers/container.js";
import { heldImage } from "../identity.js";
import type { ContainerRuntime, PodRuntime } from "../runtime-manager/runtime.js";

interface RivalSearch {
  readonly containers: Pick<Containers, "portsOf">;
  /** The pod has its node's address. */
  readonly isOnHost: boolean;
  pods(): Iterable<PodRuntime>;
}

/** The running containers with the same network and a port of this one's image. */
export function rivalsOf(
  runtime: PodRuntime,
  c: ContainerRuntime,
  { containers, isOnHost, pods }: RivalSearch,
): readonly (readonly [PodRuntime, ContainerRuntime])[] {
  if (!isOnHost && runtime.containers.length === 1) return [];
  const portsOf = ({ spec }: ContainerRuntime): readonly number[] =>
    containers.portsOf(heldImage(spec.image ?? "").full);
  const ports = portsOf(c);
  if (ports.length === 0) return [];
  const isRival = (one: ContainerRuntime): boolean =>
    one !== c &&
    one.state.kind === "running" &&
    one.program?.isOurs === true &&
    portsOf(one).some((port) => ports.includes(port));
  const near = isOnHost ? [...pods()].filter(({ ip }) => ip === runtime.ip) : [runtime];
  return near.flatMap((other) => other.containers.filter(isRival).map((one) => [other, one] as const));
}
