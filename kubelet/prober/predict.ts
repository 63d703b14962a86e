/** The results of probes that need not be sent. */

import type { Containers } from "../../containers/contract/index.js";
import { describeNetworkError } from "../containers/handlers/dial.js";
import type { Behaviour, ProbeFailureWindow } from "../placeholder/behaviour.js";
import {
  connectionRefusedMessage,
  isProbeRefused,
  networkErrorMessage,
  ownProbePort,
  portNameError,
  probePort,
} from "../placeholder/ports.js";
import { resolveImage } from "../pod/identity.js";
import type { ContainerRecord } from "../pod/records.js";
import type { Probe, ProbeType } from "../pod/spec.js";
import type { PodView } from "../pod/step.js";
import { type ProbeResult, refused, SUCCESS, UNKNOWN } from "./probe-result.js";
import type { ProbeSender } from "./sender.js";

export interface ProbedPod extends PodView {
  readonly behaviour: Behaviour;
  /** The minimum time from a container's start to its readiness, in milliseconds. */
  readonly shortestUnreadyMs?: number;
  /** Undefined if no programs run. */
  readonly probeSender?: ProbeSender | undefined;
}

/** One probe of a container. */
export interface ProbeTask {
  readonly container: ContainerRecord;
  readonly type: ProbeType;
  readonly probe: Probe;
  /** When an annotation makes the probe fail. If set, the annotation alone decides the result. */
  readonly annotated: ProbeFailureWindow | undefined;
}

/** The start time in the container's status, from which annotations count. */
const reportedStart = ({ state }: ContainerRecord): number =>
  state.kind === "running" ? Date.parse(state.startedAt) : 0;

/** When a container without a readiness probe becomes ready, in milliseconds. Only an annotation can delay that. */
export function readyWithoutProbeAt(
  { pod, behaviour }: Pick<ProbedPod, "pod" | "behaviour">,
  container: ContainerRecord,
): number {
  const delaySeconds = behaviour.readyAfterSeconds?.(pod, container.spec) ?? 0;
  return delaySeconds > 0 ? reportedStart(container) + delaySeconds * 1000 : 0;
}

/** The output of a probe that an annotation fails. Sources: pkg/probe/http, tcp, grpc. A command has none. */
function annotatedOutput({ container, probe, type }: ProbeTask, ip = ""): string {
  if (probe.tcpSocket) return connectionRefusedMessage(probe, ip, probePort(container.spec, probe) ?? 0);
  if (probe.httpGet) return `HTTP probe failed with statuscode: ${type === "liveness" ? 500 : 503}`;
  return probe.grpc ? 'service unhealthy (responded with "NOT_SERVING")' : "";
}

/** Whether a simulated program runs in the container, or will when it is needed. */
export const hasProgram = ({ program }: ContainerRecord): boolean =>
  program?.runsCommand === true && !program.hasExited;

/** Returns the result of a probe against a deferred program, or undefined if the program must start to give it. */
function predictDeferredProbe(
  containers: Pick<Containers, "isNoOp">,
  { program, spec }: ContainerRecord,
  probe: Probe,
): ProbeResult | undefined {
  const idle = program?.isDeferred ? program.idle : undefined;
  if (!idle) return undefined;
  if (probe.exec) {
    const image = resolveImage(spec.image).reference;
    return containers.isNoOp(image, probe.exec.command ?? []) ? SUCCESS : undefined;
  }

  const port = ownProbePort(spec, probe);
  if (port === undefined || probe.grpc || !idle.ports.includes(port)) return undefined;
  const { path = "/", scheme = "HTTP", httpHeaders = [], protocol } = probe.httpGet ?? {};
  const isPlainRequest = path === "/" && scheme === "HTTP" && protocol !== "HTTP2" && httpHeaders.length === 0;
  return !probe.httpGet || (isPlainRequest && idle.servesRoot) ? SUCCESS : undefined;
}

/** Returns the result that a probe has now, or undefined if it must be sent to find out. */
export function predictResult(
  { pod, podRecord, now, probeSender }: ProbedPod,
  task: ProbeTask,
): ProbeResult | undefined {
  const { container, probe, annotated } = task;
  if (annotated) {
    const seconds = (now - reportedStart(container)) / 1000;
    const fails = seconds >= annotated.fromSeconds && seconds < annotated.untilSeconds;
    return fails ? { result: "failure", output: annotatedOutput(task, podRecord.ip) } : SUCCESS;
  }
  const error = portNameError(container.spec, probe);
  if (error) return { result: "error", output: error };
  if (hasProgram(container))
    return probeSender && predictDeferredProbe(probeSender.runner.options.containers, container, probe);

  // Whatever a placeholder stands for, it would not respond now.
  if (container.program?.isFrozen && (probe.httpGet || probe.grpc)) {
    const port = probePort(container.spec, probe) ?? 0;
    return {
      result: "failure",
      output: networkErrorMessage(probe, podRecord.ip ?? "", port, describeNetworkError(undefined, true)),
    };
  }
  // Without a program, only the ports of a well-known image are known.
  const isRefused = isProbeRefused(pod, container.spec, probe, container.prediction?.ports);
  return isRefused ? refused(probe, podRecord.ip ?? "", probePort(container.spec, probe) ?? 0) : UNKNOWN;
}
