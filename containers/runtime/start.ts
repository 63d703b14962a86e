import type { ContainerConfig, RunningContainer } from "../container.js";
import { capabilitiesOf } from "../files/capabilities.js";
import { FileQuota } from "../files/quota.js";
import type { Image } from "../images/image.js";
import { makeFolders } from "../images/write.js";
import { NULL, writing } from "../kernel/descriptor.js";
import { PATH } from "../kernel/find.js";
import { Kernel, type KernelOptions } from "../kernel/kernel.js";
import type { PidNamespaces } from "../kernel/pids.js";
import { accountOf } from "./account.js";
import { ContainerClock } from "./clock.js";
import { ContainerInput } from "./input.js";
import { MainProcess } from "./main-process.js";
import { ContainerOutput } from "./output.js";
import { type ContainerStorage, rootOf } from "./root.js";
import { KernelContainer } from "./running.js";
import { joined, setForeground, terminalStdio } from "./stdio.js";

/** The size of a terminal until the client sends its own. */
const SIZE = { columns: 80, rows: 24 };

/** The environment variables, in containerd's order. */
const variablesOf = ({ env, hostname, tty }: ContainerConfig, image: Image, home: string): Map<string, string> =>
  new Map([
    ["PATH", PATH],
    ["HOSTNAME", hostname],
    ...(tty ? [["TERM", "xterm"] as const] : []),
    ...Object.entries(image.env ?? {}),
    ["HOME", home],
    ...env,
  ]);

/** Makes a container and starts its program. Throws SystemError when the program does not exist. */
export function startContainer(
  config: ContainerConfig,
  imageOf: (name: string) => Image,
  { isStrict, ...outside }: Omit<KernelOptions, "hostname"> & { readonly isStrict: boolean },
  storage: ContainerStorage,
  pidNamespaces: PidNamespaces,
): RunningContainer {
  const image = imageOf(config.image);
  const clock = new ContainerClock(outside.time, config.startedAt, config.isRoutine);
  const kernel: Kernel = new Kernel({
    ...outside,
    isTracing: image.main !== undefined,
    hostname: config.hostname,
    isBound: config.isBound,
    memoryLimit: () => config.limits?.().memory,
    capabilities: capabilitiesOf(config.isPrivileged, config.capabilities),
    pids: config.processes && pidNamespaces.of(config.processes),
    time: clock,
  });
  // Attach this quota to the shared quota only after the program has started, so that a failed start leaks no space.
  const quota = new FileQuota({});
  const { root, writableRoot } = rootOf(config, (name) => imageOf(name).layer, kernel, { ...storage, quota });
  const { user, home } = accountOf(config, image.uid ?? 0, root);
  const folder = config.workingDir || image.workingDir || "/";
  // runc creates the working directory before it makes the root read-only
  makeFolders(writableRoot, folder);
  const files = root.fork(user);
  files.enter(folder);
  const env = variablesOf(config, image, home);
  const isAwaited = config.stdin === true;
  const [stdout, stderr] = [
    new ContainerOutput(config.stdout, outside.time, isAwaited),
    new ContainerOutput(config.stderr, outside.time, isAwaited),
  ];
  // `stdinOnce` has no effect with a terminal. Source: containerd, internal/cri/io/container_io.go Attach
  const isOnce = config.stdinOnce === true && !config.tty;
  const input = isAwaited ? new ContainerInput(isOnce) : undefined;
  const stdin = input?.reader ?? NULL;
  const wiring = config.tty
    ? terminalStdio(kernel, SIZE, input?.reader.source, stdout)
    : joined(stdin, writing(stdout), writing(stderr));
  const skip = (name?: string): boolean => {
    config.skipped?.(name);
    return !isStrict;
  };
  const boot = { env, files, descriptors: wiring.descriptors, skip };
  const main = new MainProcess(kernel, config, image, boot, isStrict);
  const { changes } = quota;
  quota.attach(storage.quota);
  void main.exited.then(() => quota.detach());
  setForeground(wiring, main.pid);
  void kernel.whenIdle().then(() => clock.catchUp());
  return new KernelContainer({
    kernel,
    main,
    boot,
    root,
    hasWritten: () => quota.changes !== changes,
    stdout,
    stderr,
    input,
    isOnce,
    terminal: wiring.terminal,
  });
}
