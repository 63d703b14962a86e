/** A node whose containers run programs. */
import { posix } from "node:path";
import type { RunningController } from "../../../client/controller/types.js";
import type { LogStorage } from "../../../kubelet/containers/drivers/options.js";
import type { Folders } from "../../../kubelet/folders/index.js";
import { createKubelet, defaultNodes, type Kubelet, type Pace } from "../../../kubelet/index.js";
import type { ContainerAttempt } from "../../../kubelet/pod/program-state.js";
import type { Program } from "../../../simulation/kernel/program.js";
import type { StartTime } from "../../simulation/start-time.js";
import { FakeControlPlane } from "../fake-control-plane.js";
import { PODS } from "../one-pod.js";
import { fakeContainers } from "./containers.js";

const NODES = { group: "", version: "v1", resource: "nodes" };
/** Logs in memory, by container and restart: `c/0`. */
function memoryLogs(): LogStorage & { readonly texts: Record<string, string> } {
  const texts: Record<string, string> = {};
  const keyOf = ({ container, restartCount: restarts }: ContainerAttempt): string => `${container}/${restarts}`;
  return {
    texts,
    openWriter(attempt) {
      const sink = {
        write(bytes: Uint8Array, done: (isRead: boolean) => void) {
          texts[keyOf(attempt)] = (texts[keyOf(attempt)] ?? "") + Buffer.from(bytes).toString();
          done(true);
          return () => {};
        },
      };
      return { stdout: sink, stderr: sink, backdate() {}, end() {} };
    },
    skipped: { add() {}, list: () => [], clear() {} },
    tail: (attempt, lines, bytes) => (texts[keyOf(attempt)] ?? "").split("\n").slice(-lines).join("\n").slice(-bytes),
    forget() {},
    listOrphans: () => [],
  };
}

const folders: Folders = {
  path: (of, name) => `/state/${of}s/${name}`,
  hostPath: posix.join,
  ofVolume: ({ metadata: { name } }) => ({ disk: `/state/volumes/${name}`, folder: `/state/volumes/${name}` }),
  findMissing: () => undefined,
  ofInlineVolume: () => undefined,
  read: () => undefined,
  contains: () => true,
  exists: () => true,
  fileKindOnNode: () => undefined,
  listPodUids: () => [],
  remove() {},
};

export interface KubeletHarness {
  readonly cluster: FakeControlPlane;
  readonly logs: Record<string, string>;
  readonly containers: ReturnType<typeof fakeContainers>;
  readonly kubelet: Kubelet;
  /** Ends the kubelet, and starts another one. */
  restartKubelet(): Promise<void>;
  addPod(name: string, spec: object, metadata?: object): Promise<void>;
}

export interface KubeletHarnessOptions {
  readonly programs: Readonly<Record<string, Program>>;
  readonly startTimes?: Readonly<Record<string, StartTime>>;
  readonly pace?: Pace;
}

export async function startKubeletHarness({
  programs,
  startTimes,
  pace = "instant",
}: KubeletHarnessOptions): Promise<KubeletHarness> {
  const cluster = new FakeControlPlane();
  const logs = memoryLogs();
  const wake = (address: string): Promise<boolean> => kubelet.containerAccess.wakeAddress(address);
  const containers = fakeContainers({
    clock: cluster.clock,
    work: cluster.activity,
    programs,
    natures: startTimes,
    wake,
  });
  const kubelet = createKubelet({
    pace,
    programRuntime: {
      containers,
      logs,
      environment: { folders, dns: { address: "10.96.0.10", domain: "cluster.local" } },
    },
  });
  let running = kubelet.start(cluster.ctx) as RunningController;
  for (const node of defaultNodes(1)) await cluster.add(NODES, node);
  return {
    cluster,
    logs: logs.texts,
    containers,
    kubelet,
    async restartKubelet() {
      running.stop();
      running = kubelet.start(cluster.ctx) as RunningController;
      await cluster.settle();
    },
    async addPod(name, spec, metadata = {}) {
      await cluster.add(PODS, {
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name, namespace: "default", ...metadata },
        spec: { nodeName: "node-0", ...spec },
        status: { phase: "Pending", conditions: [] },
      });
      await cluster.settle();
    },
  };
}
