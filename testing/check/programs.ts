/** Runs the user's helm, kubectl and git, so that they reach neither the user's cluster nor Helm's settings. */
import path from "node:path";
import { buffer, text } from "node:stream/consumers";
import { spawn } from "cross-spawn";
import { pointToKubeconfig } from "../../client/kubeconfig/variables.js";
import { noSpaceError } from "../../host/files/disk-headroom.js";
import { withWatchdog } from "../../runtimes/local/watchdog.js";
import { NoVerdictError } from "./types.js";

/** Nothing listens on port 0, so this proxy stops any download that was overlooked. Go uses no proxy for loopback. */
const DEAD_PROXY = "127.0.0.1:0";

export interface ProgramResult {
  readonly isSuccess: boolean;
  readonly output: Buffer;
  /** The standard error, without warnings. */
  readonly error: string;
}

export interface RunProgramOptions {
  readonly kubeconfig?: string;
  readonly input?: string;
  readonly signal?: AbortSignal;
  /** What Git gets instead of mockube's own environment. */
  readonly gitEnv?: NodeJS.ProcessEnv;
}

const WARNING = /^(?:# )?(?:warning:|level=(?:warn|info)|[IW]\d{4} |\w+\.go:\d+: )/i;

function isolatedEnvironment(scratch: string, kubeconfig = path.join(scratch, "no-kubeconfig")): NodeJS.ProcessEnv {
  const isKept = (name: string): boolean => !/^(HELM_|KUBECTL_|KUSTOMIZE_|\w+_PROXY$)/i.test(name);
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => isKept(name)));
  pointToKubeconfig(env, kubeconfig);
  const helmHome = path.join(scratch, "helm");
  return {
    ...env,
    HELM_CONFIG_HOME: helmHome,
    HELM_CACHE_HOME: helmHome,
    HELM_DATA_HOME: helmHome,
    // Helm's own limit would make the time of a large chart grow with waits.
    HELM_QPS: "10000",
    HELM_BURST_LIMIT: "10000",
    KUBECACHEDIR: path.join(scratch, "kubectl"),
    KUBERC: "off",
    // These programs are short-lived, so fewer garbage collections save more time than they cost memory.
    GOGC: "400",
    HTTP_PROXY: DEAD_PROXY,
    HTTPS_PROXY: DEAD_PROXY,
    GIT_ALLOW_PROTOCOL: "none",
  };
}

/** In a partial clone, Git would download what it lacks. Versions that do not know the first variable obey the second. */
const OFFLINE_GIT = { GIT_NO_LAZY_FETCH: "1", GIT_ALLOW_PROTOCOL: "none" };

/** Source: the errors of Go's system calls. */
const FULL_DISK = /: (no space left on device|disk quota exceeded)/;

/** `scratch` is the temporary folder of the check. If mockube is killed, the program ends too. */
export async function runProgram(
  scratch: string,
  [program, ...args]: readonly string[],
  { kubeconfig, input, signal, gitEnv = process.env }: RunProgramOptions = {},
): Promise<ProgramResult> {
  const env = program === "git" ? { ...gitEnv, ...OFFLINE_GIT } : isolatedEnvironment(scratch, kubeconfig);
  const child = withWatchdog((mark) =>
    spawn(program, args, { env: { ...env, ...mark }, signal, killSignal: "SIGKILL" }),
  );
  child.stdin?.on("error", () => {}).end(input);
  const exited = new Promise<number | null>((resolve, reject) => {
    child.on("close", resolve).on("error", ({ code, message }: NodeJS.ErrnoException) => {
      if (signal?.aborted) return;
      reject(new NoVerdictError(code === "ENOENT" ? `${program} is not on the PATH: install it` : message));
    });
  });
  const [code, output, error] = await Promise.all([exited, buffer(child.stdout!), text(child.stderr!)]);
  if (code !== 0 && FULL_DISK.test(error)) throw noSpaceError(scratch);
  const lines = error.split("\n").filter((line) => !WARNING.test(line));
  return { isSuccess: code === 0, output, error: lines.join("\n").trim() };
}
