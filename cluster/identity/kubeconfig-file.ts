/**
 * Kubeconfig files for a test's child processes. The file must always exist. Otherwise clients fall back to the user's
 * real cluster, or to in-cluster configuration.
 */
import { randomBytes } from "node:crypto";
import { existsSync, linkSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import type { ContextChange } from "../../client/kubeconfig/edit.js";
import { processTempFolder } from "../../host/temporary/index.js";

/**
 * Returns the kubeconfig files to which a cluster with these options is written. A state folder always has one, for
 * `mockube kubeconfig` and the other commands.
 */
export function kubeconfigDestinations({
  kubeconfig,
  state,
}: {
  readonly kubeconfig?: string;
  readonly state?: string;
}): readonly string[] {
  const files = [kubeconfig, state && path.join(state, "kubeconfig")];
  return [...new Set(files.flatMap((file) => (file ? [path.resolve(file)] : [])))];
}

/**
 * Returns a function that gives the path of a file with this text. The file is written at the first call, and removed
 * when the process ends. A fork's file loses its contents earlier, at `forkShutdown`.
 */
export function lazyKubeconfigFile(text: string, forkShutdown?: ShutdownStack): () => string {
  let file: string | undefined;
  return () => {
    if (file !== undefined && existsSync(file)) return file;
    file ??= path.join(processTempFolder(), `kubeconfig-${randomBytes(4).toString("hex")}`);
    // another process may have removed the temporary folder
    mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
    writeFileSync(file, text, { mode: 0o600 });
    const written = file;
    forkShutdown?.add(() => retireKubeconfig(written));
    return file;
  };
}

/** Clients refuse a context that does not exist, and print its name. */
const STOPPED_FORK_KUBECONFIG = `apiVersion: v1
kind: Config
current-context: none-because-the-fork-has-stopped
`;
let stoppedForkFile = lazyKubeconfigFile(STOPPED_FORK_KUBECONFIG);

/** Replaces a file with a hard link to one that all stopped forks share, so that its path exists but takes no space. */
function retireKubeconfig(file: string): void {
  const staged = `${file}.stopped`;
  try {
    linkSync(stoppedForkFile(), staged);
    renameSync(staged, file);
  } catch (error) {
    // The old file stays, which is harmless. If the shared file has reached the limit of links, begin another.
    if ((error as NodeJS.ErrnoException).code === "EMLINK")
      stoppedForkFile = lazyKubeconfigFile(STOPPED_FORK_KUBECONFIG);
  }
}

/**
 * Captures the value of `current-context`, as kubectl and mockube format it. For a file with other formatting, a
 * temporary kubeconfig is used instead.
 */
const CURRENT_CONTEXT = /^current-context: ["']?([^\s"']+)/m;

/**
 * Whether the file's current context is still the one for this server. Users may choose another context, and other
 * clusters may be added.
 */
function pointsToServer(server: string, file: string, { context }: ContextChange): boolean {
  // KUBECONFIG is a list, so a path that contains its separator cannot be used
  if (file.includes(path.delimiter)) return false;
  try {
    const text = readFileSync(file, "utf8");
    // The URL must occur without a digit after it, so that port 6443 does not match 64430.
    const [, ...textsAfterUrl] = text.split(server);
    const mentionsServer = textsAfterUrl.some((rest) => !/^\d/.test(rest));
    return mentionsServer && CURRENT_CONTEXT.exec(text)?.[1] === context;
  } catch {
    return false;
  }
}

/**
 * Returns a getter for the kubeconfig path: `requestedFile` while its current context is this cluster, otherwise a
 * temporary file.
 */
export function kubeconfigFileGetter(
  { server, kubeconfig }: { readonly server: string; readonly kubeconfig: string },
  requestedFile?: string,
  contextChange?: ContextChange,
  forkShutdown?: ShutdownStack,
): () => string {
  const temporaryFile = lazyKubeconfigFile(kubeconfig, forkShutdown);
  return () =>
    requestedFile !== undefined && contextChange && pointsToServer(server, requestedFile, contextChange)
      ? requestedFile
      : temporaryFile();
}
