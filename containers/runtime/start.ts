import type { ContainerConfig, RunningContainer } from "../container.js";
import { SystemError } from "../errors.js";
import { capabilitiesOf } from "../files/capabilities.js";
import type { ProcessFiles } from "../files/files.js";
import { FileQuota } from "../files/quota.js";
import { readNature } from "../images/classify.js";
import { type Image, wordsOf } from "../images/image.js";
import { lacksProgram } from "../images/present.js";
import { simulated } from "../images/simulated.js";
import { finish, makeFolders } from "../images/write.js";
import { NULL, writing } from "../kernel/descriptor.js";
import { findFile } from "../kernel/find.js";
import { Kernel, type KernelOptions } from "../kernel/kernel.js";
import type { SharedNumbers } from "../kernel/numbers.js";
import type { ProcessStart, Program } from "../program.js";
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

/** runc has already reported the start when `execve` fails. Source: runc's libcontainer/standard_init_linux.go. */
const noInterpreter: Program = ({ args, stderr }) =>
  finish(stderr, `exec ${args[0]}: no such file or directory\n`, 255);

/** The container's own program, or what stands for it. Error: SystemError when it cannot be started. */
function mainProgram(
  config: ContainerConfig,
  image: Image,
  files: ProcessFiles,
  env: Map<string, string>,
): ProcessStart {
  const { command, mounts, foreign } = config;
  const args = wordsOf(image, command, config.args);
  const standIn = config.standIn?.(config);
  if (standIn) return { program: standIn, args };
  const stranger = { program: image.main ?? simulated, args };
  const isMissing = lacksProgram(
    image,
    args,
    mounts.map(({ path }) => path),
  );
  // a script would fail at a command that mockube does not have; a program that mockube does not have reports that
  // itself
  const isScript = !image.strangers?.has((args[0] ?? "").replace(/^.*\//s, ""));
  const read = (path: string): string | undefined => textIn(mounts, path);
  if (isScript && !isMissing && readNature(image, command, config.args, read, foreign) === "none") return stranger;
  try {
    findFile(files, env, args);
    return { args };
  } catch (error) {
    if (!(error instanceof SystemError) || error.code !== "ENOENT") throw error;
    if ((image.isWhole || image.hasBesides) && args[0]?.includes("/") && files.kind(args[0]) === "file")
      return { program: noInterpreter, args };
    if (isMissing || image.isWhole) throw error;
    return stranger;
  }
}

/** Makes a container and starts its program. Error: SystemError when the program does not exist. */
export function startContainer(
  config: ContainerConfig,
  imageOf: (name: string) => Image,
  { isStrict, ...outside }: Omit<KernelOptions, "hostname"> & { readonly isStrict: boolean },
  storage: ContainerStorage,
  numbers: SharedNumbers,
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
  const skip = (name?: string): boolean => {
    config.skipped?.(name);
    return !isStrict;
  };
  const boot = { env, files, descriptors: wiring.descriptors, skip };
  const task = kernel.start(mainProgram(config, image, files, env), boot);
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
