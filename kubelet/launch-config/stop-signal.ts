import { parseSignal, type Signal } from "../../containers/contract/index.js";
import type { ContainerSpec } from "../pod/spec.js";

/** The signal that replaces the image's STOPSIGNAL. Undefined also if the simulated kernel lacks it, as it does SIGRTMIN. */
export const stopSignalOf = ({ lifecycle }: Pick<ContainerSpec, "lifecycle">): Signal | undefined =>
  lifecycle?.stopSignal ? parseSignal(lifecycle.stopSignal) : undefined;
