/** Test containers with in-memory files and a manual clock. */
import { manualClock } from "../../client/clock/clock.js";
import { COMMANDS } from "../../simulation/commands/index.js";
import { executable, type FolderEntry, folder, mergeFolders } from "../../simulation/files/layer.js";
import { memoryVolume } from "../../simulation/files/memory.js";
import type { ProcessUser } from "../../simulation/files/node.js";
import { FileTree, type TreeMount } from "../../simulation/files/tree.js";
import { FileTreeView } from "../../simulation/files/view.js";
import type { Child } from "../../simulation/kernel/child.js";
import { Kernel } from "../../simulation/kernel/kernel.js";
import type { VirtualNetworkOptions } from "../../simulation/kernel/network/routes.js";
import { VirtualNetwork } from "../../simulation/kernel/network/virtual-network.js";
import type { Program } from "../../simulation/kernel/program.js";
import { NO_ACTIVITY } from "../../simulation/kernel/scheduling/cluster-activity.js";
import { TimeSlicer } from "../../simulation/kernel/scheduling/turns.js";
import { ContainerWork } from "../../simulation/kernel/scheduling/work.js";
import { type Descriptor, readableDescriptor, writableDescriptor } from "../../simulation/kernel/streams/descriptor.js";

export const ROOT: ProcessUser = { uid: 0, gid: 0, groups: [] };

/** A descriptor that collects its output. */
export function collector(): Descriptor & { readonly text: string; readonly bytes: Buffer } {
  const chunks: Uint8Array[] = [];
  const sink = {
    write(bytes: Uint8Array, done: (isRead: boolean) => void) {
      chunks.push(Uint8Array.from(bytes));
      done(true);
      return () => {};
    },
  };
  return Object.defineProperties(writableDescriptor(sink), {
    text: { get: () => Buffer.concat(chunks).toString() },
    bytes: { get: () => Buffer.concat(chunks) },
  }) as Descriptor & { readonly text: string; readonly bytes: Buffer };
}

/** A descriptor that yields the text and then EOF. */
export function given(text: string | Uint8Array): Descriptor {
  const left: Uint8Array[] = text.length > 0 ? [Buffer.from(text)] : [];
  return readableDescriptor({
    read(done) {
      done(left.shift());
      return () => {};
    },
    unread: (bytes) => void (bytes.length > 0 && left.unshift(bytes)),
  });
}

export interface BootOptions {
  /** Files in addition to /bin, /tmp and /etc. */
  readonly layer?: FolderEntry;
  readonly mounts?: readonly TreeMount[];
  readonly user?: ProcessUser;
  readonly env?: Readonly<Record<string, string>>;
  readonly programs?: Readonly<Record<string, Program>>;
  /** The pod's name server. */
  readonly queryDns?: (message: Uint8Array) => Promise<Uint8Array | undefined>;
  /** Resolves Service ports to endpoints. */
  readonly route?: VirtualNetworkOptions["route"];
  readonly memoryLimitBytes?: number;
}

export interface Result {
  readonly code: number;
  readonly out: string;
  readonly error: string;
}

/** A container without a program of its own, as its first process is the one that the test runs. */
export function boot({
  layer = folder({}),
  mounts = [],
  user = ROOT,
  env = {},
  programs = {},
  queryDns = async () => new Uint8Array(),
  route,
  memoryLimitBytes = Number.POSITIVE_INFINITY,
}: BootOptions = {}) {
  const clock = manualClock(Date.parse("2026-01-02T03:04:05Z"));
  const bin = folder(
    Object.fromEntries(
      Object.entries({ ...COMMANDS, ...programs }).map(([name, program]) => [name, executable(program)]),
    ),
  );
  const system = folder({
    bin,
    etc: folder({}),
    tmp: folder({}, { mode: 0o1777 }),
    dev: folder({}),
    root: folder({}, { mode: 0o700 }),
  });
  const volume = memoryVolume({
    layer: mergeFolders(system, layer),
    capacityBytes: 64 * 1024 * 1024,
    now: () => clock.now(),
  });
  const tree = new FileTree(volume, mounts);
  const wires = new VirtualNetwork(route ? { route } : {});
  const kernel = new Kernel({
    hostname: "web-0",
    network: wires.createStack("10.244.1.2", queryDns),
    clock,
    memoryLimit: () => memoryLimitBytes,
    turns: new TimeSlicer(),
    work: new ContainerWork(NO_ACTIVITY),
  });
  const files = new FileTreeView(tree, user);
  const variables = new Map(Object.entries({ PATH: "/bin", HOME: "/root", ...env }));
  const start = (args: readonly string[], stdin: Descriptor, stdout: Descriptor, stderr: Descriptor): Child =>
    kernel.start(
      { args },
      {
        env: variables,
        files,
        descriptors: new Map([
          [0, stdin],
          [1, stdout],
          [2, stderr],
        ]),
      },
    );
  return {
    clock,
    files,
    kernel,
    wires,
    start,
    /** Whether any process is busy. */
    isAtWork: () => kernel.work.isBusy,
    /** Runs a command to its end; time does not pass by itself. */
    async run(args: readonly string[], stdin: string | Uint8Array = ""): Promise<Result> {
      const [out, error] = [collector(), collector()];
      const code = await start(args, given(stdin), out, error).exited;
      return { code, out: out.text, error: error.text };
    },
  };
}
