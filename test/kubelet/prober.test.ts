import { describe, expect, it } from "vitest";
import type { Probe } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import { createImageBehaviour, type ProbeFailureWindow } from "../../kubelet/behaviour.js";
import { nextProbe } from "../../kubelet/prober.js";
import type { ProbeResult } from "../../kubelet/programs/run-probe.js";
import type { Runner } from "../../kubelet/programs/runner.js";
import {
  type ContainerRuntime,
  newRuntime,
  PROBE_FIELDS,
  type ProbeType,
  startContainer,
} from "../../kubelet/runtime-manager/runtime.js";

const START = Date.parse("2025-01-01T00:00:00Z");
const NEVER_PASSES: ProbeFailureWindow = { fromSeconds: 0, untilSeconds: Number.POSITIVE_INFINITY };

interface Probed {
  readonly type: ProbeType;
  readonly probe?: Partial<Probe>;
  readonly before?: Partial<Pick<ContainerRuntime, "started" | "ready">>;
  /** When the probe fails; or else what the container's program answers. */
  readonly failing?: ProbeFailureWindow;
  readonly answer?: ProbeResult;
}

/** Runs the probe for the given seconds, and returns the container's state and Event reasons. */
function probe({ type, probe, before = { started: true, ready: false }, failing, answer }: Probed, seconds: number) {
  const container = {
    name: "c",
    image: "i",
    [PROBE_FIELDS[type]]: { tcpSocket: { port: 80 }, periodSeconds: 10, failureThreshold: 2, ...probe },
  };
  const pod: Pod = { metadata: { uid: "u" }, spec: { containers: [container] } };
  const runtime = newRuntime(pod, START);
  const [c] = runtime.containers;
  startContainer(runtime, c, new Date(START).toISOString());
  Object.assign(c, before);
  const runner =
    answer &&
    ({ canProbe: () => true, probe: (_, __, ___, done) => done(answer), stop: () => {} } as Partial<Runner> as Runner);
  const behaviour = { ...createImageBehaviour("any"), probeFailureWindow: () => failing };
  const reasons: string[] = [];
  for (let now = START; now <= START + seconds * 1000; now += 1000)
    for (;;) {
      const next = nextProbe({ pod, runtime, now, behaviour, pace: "real", runner });
      if (!next || next.dueAt > now) break;
      reasons.push(...next.apply().events.map((event) => event.reason));
    }
  return { started: c.started, ready: c.ready, state: c.state.kind, reasons };
}

describe("the prober", () => {
  it.each<[string, Probed, number, Partial<ReturnType<typeof probe>>]>([
    [
      "marks a container ready once readiness passes",
      { type: "readiness", failing: { fromSeconds: 0, untilSeconds: 15 } },
      20,
      { ready: true, reasons: ["Unhealthy", "Unhealthy"] },
    ],
    [
      "keeps a container unready until readiness passes",
      { type: "readiness", failing: { fromSeconds: 0, untilSeconds: 15 } },
      19,
      { ready: false },
    ],
    [
      "keeps a container ready below failureThreshold",
      { type: "readiness", before: { started: true, ready: true }, answer: { result: "failed", output: "" } },
      9,
      { ready: true, reasons: ["Unhealthy"] },
    ],
    [
      "marks a container unready at failureThreshold",
      { type: "readiness", before: { started: true, ready: true }, answer: { result: "failed", output: "" } },
      10,
      { ready: false },
    ],
    [
      "tolerates liveness failures below failureThreshold",
      { type: "liveness", failing: NEVER_PASSES },
      9,
      { state: "running", reasons: ["Unhealthy"] },
    ],
    [
      "kills a container at the liveness failureThreshold",
      { type: "liveness", failing: NEVER_PASSES },
      10,
      { state: "terminated", reasons: ["Unhealthy", "Unhealthy", "Killing"] },
    ],
    [
      "marks a container started once the startup probe passes",
      { type: "startup", before: { started: false }, answer: { result: "passed", output: "" } },
      0,
      { started: true, reasons: [] },
    ],
    [
      "skips liveness until the container has started",
      { type: "liveness", before: { started: false }, failing: NEVER_PASSES },
      60,
      { reasons: [] },
    ],
    [
      "waits for initialDelaySeconds",
      { type: "liveness", probe: { initialDelaySeconds: 30 }, failing: NEVER_PASSES },
      30,
      { reasons: ["Unhealthy"] },
    ],
    [
      "ignores a probe that errors",
      { type: "liveness", answer: { result: "errored", output: "" } },
      60,
      { state: "running" },
    ],
  ])("%s", (_, probed, seconds, expected) => {
    expect(probe(probed, seconds)).toMatchObject(expected);
  });
});
