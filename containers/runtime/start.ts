import type { ContainerConfig, RunningContainer } from "../container.js";
import { SystemError } from "../errors.js";
import { capabilitiesOf } from "../files/capabilities.js";
import { FileQuota } from "../files/quota.js";
import { readNature } from "../images/classify.js";
import { type Image, wordsOf } from "../images/image.js";
import { lacksProgram } from "../images/present.js";
import { simulated } from "../images/simulated.js";
import { makeFolders } from "../images/write.js";
import { NULL, writing } from "../kernel/descriptor.js";
import { Kernel, type KernelOptions } from "../kernel/kernel.js";
import type { SharedNumbers } from "../kernel/numbers.js";
import { guarded } from "../own/guard.js";
import type { Program } from "../program.js";
import { accountOf } from "./account.js";
import { ContainerClock } from "./clock.js";
import { ContainerInput } from "./input.js";
import { textIn } from "./mounted.js";
import { ContainerOutput } from "./output.js";
import { type ContainerStorage, rootOf } from "./root.js";
import { KernelContainer } from "./running.js";
import { joined, lead, onTerminal } from "./wiring.js";

const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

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

/** Makes a container and starts its program. Error: SystemError when the program does not exist. */
export function startContainer(
  config: ContainerConfig,
  imageOf: (name: string) => Image,
  outside: Omit<KernelOptions, "hostname">,
  storage: ContainerStorage,
  numbers: SharedNumbers,
): RunningContainer {
  const image = imageOf(config.image);
  const words = wordsOf(image, config.command, config.args);
  const clock = new ContainerClock(outside.time, config.startedAt, config.isRoutine);
  const kernel: Kernel = new Kernel({
    ...outside,
    ...(image.main ? { isTracing: true, network: guarded(outside.network, (error) => kernel.fail(error)) } : {}),
    hostname: config.hostname,
    isBound: config.isBound,
    memoryLimit: () => config.limits?.().memory,
    capabilities: capabilitiesOf(config.isPrivileged, config.capabilities),
    numbers: config.processes && numbers.of(config.processes),
    time: clock,
  });
  // it joins the shared quota only when the program has started, so that a failed start leaves nothing in it
  const quota = new FileQuota({});
  const root = rootOf(config, (name) => imageOf(name).layer, kernel, { ...storage, quota });
  const { user, home } = accountOf(config, image.uid ?? 0, root);
  const folder = config.workingDir || image.workingDir || "/";
  if (!config.isRootReadOnly) makeFolders(root, folder);
  const files = root.fork(user);
  files.enter(folder);
  const env = variablesOf(config, image, home);
  const isAwaited = config.stdin === true;
  const [stdout, stderr] = [
    new ContainerOutput(config.stdout, outside.time, isAwaited),
    new ContainerOutput(config.stderr, outside.time, isAwaited),
  ];
  // the input of a terminal stays open. Source: containerd, internal/cri/io/container_io.go Attach
  const isOnce = config.stdinOnce === true && !config.tty;
  const input = isAwaited ? new ContainerInput(isOnce) : undefined;
  const stdin = input?.reader ?? NULL;
  const wiring = config.tty
    ? onTerminal(kernel, SIZE, input?.reader.source, stdout)
    : joined(stdin, writing(stdout), writing(stderr));
  const boot = { env, files, descriptors: wiring.descriptors };
  const start = (program?: Program) => kernel.start({ args: words, ...(program ? { program } : {}) }, boot);
  const { main: stranger = simulated } = image;
  const standIn = config.standIn?.(config);
  const isMissing = lacksProgram(
    image,
    words,
    config.mounts.map(({ path }) => path),
  );
  let task: ReturnType<typeof start>;
  try {
    // a script would fail at a command that mockube does not have; a program that mockube does not have reports that
    // itself
    const isScript = !image.strangers?.has((words[0] ?? "").replace(/^.*\//s, ""));
    const isUnknown = (): boolean =>
      readNature(image, config.command, config.args, (path) => textIn(config.mounts, path), config.foreign) === "none";
    task = start(standIn ?? (isScript && !isMissing && isUnknown() ? stranger : undefined));
  } catch (error) {
    if (isMissing || image.isWhole || !(error instanceof SystemError) || error.code !== "ENOENT") throw error;
    task = start(stranger);
  }
  quota.attach(storage.quota);
  void task.exited.then(() => quota.detach());
  lead(wiring, task.pid);
  void kernel.rest().then(() => clock.arrive());
  return new KernelContainer({
    kernel,
    task,
    boot,
    root,
    stdout,
    stderr,
    input,
    isOnce,
    terminal: wiring.terminal,
    stopSignal: image.stopSignal,
  });
}
