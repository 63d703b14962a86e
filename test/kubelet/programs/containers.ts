/** A container runtime for tests: images have the programs that the test gives them, and files in memory. */
import type { Writable } from "node:stream";
import { baseNameOf } from "../../../api/machinery/image-reference.js";
import type { Clock } from "../../../client/component/types.js";
import type {
  ContainerConfig,
  Containers,
  IdleProgram,
  RunningContainer,
  SimulatedContainer,
} from "../../../containers/contract/index.js";
import { SystemError } from "../../../simulation/errors.js";
import { executable, file, folder } from "../../../simulation/files/layer.js";
import { memoryVolume } from "../../../simulation/files/memory.js";
import { FileTree } from "../../../simulation/files/tree.js";
import { FileTreeView } from "../../../simulation/files/view.js";
import { Kernel } from "../../../simulation/kernel/kernel.js";
import { VirtualNetwork } from "../../../simulation/kernel/network/virtual-network.js";
import type { Program } from "../../../simulation/kernel/program.js";
import type { ClusterActivity } from "../../../simulation/kernel/scheduling/cluster-activity.js";
import { TimeSlicer } from "../../../simulation/kernel/scheduling/turns.js";
import { ContainerWork } from "../../../simulation/kernel/scheduling/work.js";
import { DEV_NULL, type Descriptor, writableDescriptor } from "../../../simulation/kernel/streams/descriptor.js";
import { toByteSink } from "../../../simulation/kernel/streams/node-streams.js";
import type { StartTime } from "../../simulation/start-time.js";

const IDLE_SERVER: IdleProgram = { seconds: Number.POSITIVE_INFINITY, ports: [80], servesRoot: true, stopCode: 0 };

export interface FakeOptions {
  readonly clock: Clock;
  readonly work: ClusterActivity;
  /** What containers can run, in any image. */
  readonly programs: Readonly<Record<string, Program>>;
  /** By a command's first word, or the last part of an image's name; `acts` where neither is listed. */
  readonly natures?: Readonly<Record<string, StartTime>>;
  wake?(address: string): Promise<boolean>;
}

/** `started` are the containers that were started so far. */
export function fakeContainers({
  clock,
  work,
  programs,
  natures = {},
  wake,
}: FakeOptions): Containers & { readonly started: ContainerConfig[] } {
  const wires = new VirtualNetwork(wake ? { wake } : {});
  const turns = new TimeSlicer(work);
  const bin = folder(
    Object.fromEntries(Object.entries(programs).map(([name, program]) => [name, executable(program)])),
  );
  const layer = folder({ bin, tmp: folder({}), dev: folder({ "termination-log": file("") }) });
  const started: ContainerConfig[] = [];

  const start = (config: ContainerConfig): RunningContainer => {
    started.push(config);
    const files = new FileTreeView(
      new FileTree(memoryVolume({ layer, capacityBytes: 1_000_000, now: () => clock.now() }), []),
      {
        uid: 0,
        gid: 0,
        groups: [],
      },
    );
    const time = {
      now: () => clock.now(),
      setTimeout: (run: () => void, ms: number) =>
        clock.setTimeout(run, ms, config.isBackgroundWork ? "periodic" : undefined),
      clearTimeout: (timer: unknown) => clock.clearTimeout(timer),
    };
    const stack = wires.createStack(config.address, async () => new Uint8Array());
    const listen: typeof stack.listen = (...args) => {
      config.onListen?.();
      return stack.listen(...args);
    };
    const network = { ...stack, listen };
    const kernel = new Kernel({
      hostname: config.hostname,
      network,
      clock: time,
      turns,
      work: new ContainerWork(work),
    });
    const run = (args: readonly string[], stdout: Descriptor, stderr: Descriptor) => {
      const descriptors = new Map([
        [0, DEV_NULL],
        [1, stdout],
        [2, stderr],
      ]);
      return kernel.start({ args }, { env: config.env, files, descriptors });
    };
    const task = run(
      [...(config.command ?? ["serve"]), ...(config.args ?? [])],
      writableDescriptor(config.stdout),
      writableDescriptor(config.stderr),
    );
    return {
      exited: task.exited,
      isOomKilled: false,
      setFrozen: async () => {},
      whenIdle: (patience) => kernel.whenIdle(patience),
      handlesSignal: (signal) => kernel.handlesSignal(signal),
      signal: (signal) => task.signal(signal),
      kill: () => kernel.kill(),
      exec(command, { stdout, stderr }) {
        const into = (stream: Writable | undefined): Descriptor =>
          stream ? writableDescriptor(toByteSink(stream)) : DEV_NULL;
        const child = run(command, into(stdout), into(stderr));
        return {
          exited: child.exited,
          resize() {},
          disconnect() {},
          kill: () => void kernel.signal(child.pid, "KILL"),
        };
      },
      markLogRead() {},
      attach() {
        throw new Error("nobody attaches here");
      },
      readTerminationMessage() {
        try {
          return Buffer.from(
            files.read(config.terminationMessagePath ?? "/dev/termination-log").subarray(-4096),
          ).toString();
        } catch (error) {
          if (error instanceof SystemError) return "";
          throw error;
        }
      },
      simulation: {
        get isBusy() {
          return kernel.work.isBusy;
        },
        rootFsUsedBytes: () => files.mounts()[0].used,
        servers: { mayListenOn: () => false, mayRespondDifferently: false },
        backdate() {},
        wakesUpBy: () => false,
      } as Partial<SimulatedContainer> as SimulatedContainer,
    };
  };
  return {
    started,
    start,
    classifyCommand(image, command) {
      const nature = natures[command?.[0] ?? ""] ?? natures[baseNameOf(image)] ?? "acts";
      return nature === "waits" ? IDLE_SERVER : nature;
    },
    isNoOp: () => false,
    hasOwnWireProtocol: () => false,
    isStrict: false,
    isOnInternet: () => false,
    usedBytes: () => 0,
    remeasure: () => 0,
    emptyFolder() {},
    ensureVolumeSource() {},
    changeVolumeGroup: (_source, gid) => gid,
    tryFileSystem: () => undefined,
    resetSharedFile() {},
    storeSharedFile() {},
    readStoredLink: () => undefined,
    hostPath: (folder, path) => `${folder}/${path}`,
    saveData: () => [],
    forgetDisks() {},
    forgetProcesses() {},
    hasUserProgram: () => false,
    portsOf: () => [],
    lookUpFolder: () => "missing",
    connect: (address, port) => wires.connect(address, port),
    dial: (address, port, from) => wires.dial(address, port, from),
    findListeners: () => undefined,
    networkStackOf() {
      throw new Error("no real container runs here");
    },
    resolveMount: () => undefined,
    relayUdp: (relay) => wires.relayUdp(relay),
    bindUdp: (address, hear) => wires.bindUdp(address, hear),
  };
}
