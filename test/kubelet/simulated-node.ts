/** A kubelet with the real simulated images, on a manual clock and an API in memory. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { onTestFinished } from "vitest";
import { getRelease } from "../../api/kinds/releases/index.js";
import type { Containers } from "../../containers/contract/index.js";
import { createFolders } from "../../kubelet/folders/index.js";
import { createKubelet, defaultNodes, type Pace } from "../../kubelet/index.js";
import { createLogs } from "../../kubelet/logs/index.js";
import { createStreamingRuntime } from "../../kubelet/server/streaming.js";
import { createContainers } from "../../simulation/runtime/index.js";
import type { Fixture } from "../support/fixture.js";
import { FakeControlPlane } from "./fake-control-plane.js";
import { PODS } from "./one-pod.js";

export interface SimulatedNodeOptions {
  readonly pace?: Pace;
  /** Starts idle programs with their containers, instead of deferring them. */
  readonly startsAtOnce?: boolean;
  readonly strict?: boolean;
  readonly version?: string;
}

export const sh = (script: string): string[] => ["sh", "-c", script];

export async function simulatedNode({ pace = "instant", startsAtOnce, strict, version }: SimulatedNodeOptions = {}) {
  const cluster = new FakeControlPlane();
  const folder = mkdtempSync(path.join(tmpdir(), "mockube-node-"));
  const now = () => cluster.clock.now();
  const runtime = createContainers({
    clock: cluster.clock,
    stateFolder: folder,
    activity: cluster.activity,
    strict,
    ask: async () => undefined,
    wake: (address) => kubelet.containerAccess.wakeAddress(address),
  });
  let startCount = 0;
  const containers: Containers = {
    ...runtime,
    classifyCommand(...args) {
      const activity = runtime.classifyCommand(...args);
      return startsAtOnce && activity !== "none" ? "acts" : activity;
    },
    start(config) {
      startCount++;
      return runtime.start(config);
    },
  };
  const logs = createLogs({ folder: path.join(folder, "logs"), now });
  const dns = { address: "10.96.0.10", domain: "cluster.local" };
  const environment = { folders: createFolders(folder, containers), dns };
  const kubelet = createKubelet({ pace, programRuntime: { containers, logs, environment } });
  const ctx = version ? { ...cluster.ctx, release: getRelease(version) } : cluster.ctx;
  let running = await kubelet.start(ctx);
  onTestFinished(() => {
    running.stop();
    logs.stop();
    rmSync(folder, { recursive: true, force: true });
  });
  await cluster.add({ group: "", version: "v1", resource: "nodes" }, defaultNodes(1)[0]);

  const pods = cluster.ctx.client.resource<Fixture>(PODS);
  const pod = (name = "p") => cluster.store(PODS).get("default", name) as Fixture;
  const streams = createStreamingRuntime({
    containerAccess: kubelet.containerAccess,
    logs,
    containers,
    pod: (_, name) => pod(name) as never,
    now,
  });
  const keyOf = (container: string, name = "p") => ({
    namespace: "default",
    pod: name,
    uid: pod(name).metadata.uid ?? "",
    container,
  });
  /** The statuses that the kubelet has written, oldest first. */
  const statuses = () =>
    cluster.writes
      .filter(({ resource, subresource }) => resource === "pods" && subresource === "status")
      .map(({ object }) => object?.status);

  return {
    cluster,
    pod,
    statuses,
    /** How many programs have been started. */
    startCount: () => startCount,
    pass: (seconds: number) => cluster.advance(seconds * 1000),
    /** The last status that was written for a container, even if its pod is gone. */
    status(container = "c") {
      const { initContainerStatuses = [], containerStatuses } = statuses().at(-1);
      return [...initContainerStatuses, ...containerStatuses].find(({ name }) => name === container);
    },
    events: (...reasons: string[]) =>
      cluster.events
        .filter(({ about, reason }) => about.startsWith("Pod/") && (reasons.length === 0 || reasons.includes(reason)))
        .map(({ reason, message }) => `${reason}: ${message}`),
    skipped: (container = "c") => kubelet.containerAccess.skippedCommands(keyOf(container).uid, container),
    /** The host path of a file on the node's disk. */
    nodeFile: (file: string) => path.join(environment.folders.path("node", "node-0"), file),
    async create(spec: object, metadata: object = {}) {
      await cluster.add(PODS, {
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name: "p", namespace: "default", uid: "00000000-0000-4000-8000-000000000000", ...metadata },
        spec: { nodeName: "node-0", ...spec },
        status: { phase: "Pending", conditions: [] },
      });
      await cluster.settle();
    },
    async setImage(container: string, image: string) {
      const update = (specs?: Fixture[]) => specs?.map((spec) => (spec.name === container ? { ...spec, image } : spec));
      await pods.modify("default", "p", ({ spec, ...rest }) => ({
        ...rest,
        spec: { ...spec, containers: update(spec.containers), initContainers: update(spec.initContainers) },
      }));
      await cluster.settle();
    },
    async annotate(annotations: Record<string, string>) {
      await pods.modify("default", "p", (current) => ({ ...current, metadata: { ...current.metadata, annotations } }));
      await cluster.settle();
    },
    async delete(gracePeriodSeconds?: number) {
      await pods.delete("default", "p", { gracePeriodSeconds });
      await cluster.settle();
    },
    async log(container = "c", options: { previous?: boolean; timestamps?: boolean } = {}) {
      let text = "";
      for await (const chunk of await streams.logs(keyOf(container), options)) text += Buffer.from(chunk).toString();
      await cluster.settle();
      return text;
    },
    async exec(container: string, script: string) {
      const exitCode = await (await streams.exec(keyOf(container), sh(script), {}, undefined)).exited;
      await cluster.settle();
      return exitCode;
    },
    /** Stops the kubelet and its programs, and starts another one. */
    async restart() {
      running.stop();
      running = await kubelet.start(ctx);
      await cluster.settle();
    },
  };
}

export type SimulatedNode = Awaited<ReturnType<typeof simulatedNode>>;

/** Starts a node with the pod `p`, whose only container `c` runs BusyBox unless `container` names an image. */
export async function runContainer(container: object, spec: object = {}, options: SimulatedNodeOptions = {}) {
  const node = await simulatedNode(options);
  const containers = [{ name: "c", image: "busybox:1.36", ...container }];
  await node.create({ containers, ...spec }, { finalizers: ["example.com/keep"] });
  return node;
}
