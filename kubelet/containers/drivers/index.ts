import { readContainerMode } from "../../placeholder/annotations.js";
import { predictPlaceholder } from "../../placeholder/prediction.js";
import { resolveImage } from "../../pod/identity.js";
import type { ContainerProgram } from "../../pod/program.js";
import { isBatchPod } from "../../pod/spec.js";
import type { DriverTarget } from "./driver.js";
import { LocalDriver } from "./local.js";
import { describeRealRun, RealDriver } from "./real.js";
import { SimulatedDriver } from "./simulated.js";

/** Chooses the kind of a container, and creates its program. Returns undefined if the container is predicted not to start. */
export function createProgram(target: DriverTarget): ContainerProgram | undefined {
  const { host, pod, record } = target;
  const { spec, role } = record;
  const externalProgram = host.externalProgramFor?.(pod, spec);
  const runtime = host.realImagesFor?.(pod, spec);
  const realRun = runtime && describeRealRun(runtime, pod, record);
  // These outlast the run. Assigning them to every container would make its record larger.
  if (externalProgram || record.externalProgram) record.externalProgram = externalProgram;
  if (realRun || record.realRun) record.realRun = realRun;

  // Nothing that was estimated from the image holds for a real process.
  if (runtime || externalProgram?.isMappedImage) record.prediction = { user: record.prediction?.user, stopCode: 0 };
  if (runtime && realRun) return new RealDriver(target, runtime, realRun);
  if (externalProgram)
    return record.prediction?.fault === undefined ? new LocalDriver(target, externalProgram) : undefined;

  const isModule = host.containers.hasUserProgram(resolveImage(spec.image).reference);
  const mode = readContainerMode(pod, spec) ?? (host.isOpaque?.(pod) ? "opaque" : host.containerMode);
  // Ephemeral containers are never opaque, because `kubectl debug` must work just as `kubectl exec` does.
  const isOpaque = role !== "ephemeral" && mode === "opaque" && !isModule;
  if (isOpaque) record.prediction = predictPlaceholder(record.prediction, role === "main" && isBatchPod(pod));
  return record.prediction?.fault === undefined ? new SimulatedDriver(target, { isOpaque, isModule }) : undefined;
}
