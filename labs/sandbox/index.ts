/**
 * Linux-only sandboxes for learners' kubectl and Helm. Each sandbox exposes one learner's files and API server, and
 * nothing else on the machine.
 */

import { mkdir } from "node:fs/promises";
import path from "node:path";
import { text } from "node:stream/consumers";
import { loadPty } from "../../host/processes/pty.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../host/temporary/index.js";
import { APPARMOR_REMEDY, areUserNamespacesRestricted } from "../../runtimes/common/apparmor.js";
import { findTools } from "../../runtimes/common/tool-search.js";
import { findProgram, type SandboxTools, TOOL_PATH } from "../../runtimes/common/tools.js";
import { createCommandSlots } from "./command-slots.js";
import { createSandbox } from "./sandbox.js";
import { seccompLauncher } from "./seccomp.js";
import { type OpenSandbox, type SandboxPrograms, UNSHARED_FOLDERS } from "./types.js";

const PROBES = {
  kubectl: { args: ["version", "--client"], download: "https://kubernetes.io/docs/tasks/tools/" },
  helm: { args: ["version"], download: "https://helm.sh/docs/intro/install/" },
};

/** Runs Helm, if it is given, or else kubectl, once as a learner would. Returns an explanation if that fails. */
async function probeSandbox(tools: SandboxTools, programs: SandboxPrograms): Promise<string | undefined> {
  const program = programs.helm ? "helm" : "kubectl";
  const file = programs.helm?.path ?? programs.kubectl;
  const { args, download } = PROBES[program];
  // Each command in /snap/bin is a link to snap's launcher.
  if (path.basename(file) === "snap")
    return `${program} is a snap, which cannot run in the sandbox: download the binary from ${download} and put it first on your PATH`;
  const folder = createTemporaryFolder();
  for (const name of [...UNSHARED_FOLDERS, "home"]) await mkdir(path.join(folder, name));
  const createSlots = createCommandSlots();
  const options = { root: folder, home: { source: folder, path: "/home" }, ports: {} };
  const sandbox = createSandbox(tools, programs, options, createSlots());
  try {
    const child = await sandbox.run({ program, args, cwd: "/", env: {} });
    const [stderr, code] = await Promise.all([
      child.stderr ? text(child.stderr) : "",
      child.exited,
      // Discard the standard output.
      child.stdout.resume(),
    ]);
    // Exit code 127 means that the dynamic loader or script interpreter is missing from the sandbox.
    if (code === 127) return `${file} depends on other files on this machine: install ${program} from ${download}`;
    return code === 0 ? undefined : `${file} does not run in a sandbox: ${stderr.trim()}`;
  } catch (error) {
    const remedy = areUserNamespacesRestricted() ? `; ${APPARMOR_REMEDY}` : "";
    return `this machine does not allow you to create namespaces${remedy} (${(error as Error).message})`;
  } finally {
    await sandbox.close();
    await removeTemporaryFolder(folder);
  }
}

/** Returns both programs, or the reason why Helm cannot be confined. */
async function addHelm(
  tools: SandboxTools,
  { kubectl }: SandboxPrograms,
  helm: string,
): Promise<SandboxPrograms | string> {
  const perl = findProgram("perl", `/usr/bin:${TOOL_PATH}`);
  if (!perl) return "perl is missing, which mockube needs to restrict Helm";
  const launcher = seccompLauncher(perl);
  if (!launcher) return `mockube cannot restrict Helm on ${process.arch}`;
  const programs = { kubectl, helm: { path: path.resolve(helm), launcher } };
  return (await probeSandbox(tools, programs)) ?? programs;
}

/** Returns a sandbox factory, or a message that explains why this machine does not support sandboxes. */
export async function createSandboxFactory(kubectl: string, helm?: string): Promise<OpenSandbox | string> {
  if (process.platform !== "linux") return "only Linux can isolate learners' commands from your files";
  const tools = await findTools(["setpriv", "prlimit", "umount", "ip"]);
  if (typeof tools === "string") return `these programs are missing: ${tools}. Install util-linux and iproute2`;
  const pty = await loadPty();
  if (pty === "musl") return "terminals need a Node that uses glibc, and this one uses musl, as on Alpine Linux";
  if (pty === "noPackage") return "the optional package @lydell/node-pty is missing, or does not support this machine";

  const withoutHelm: SandboxPrograms = { kubectl: path.resolve(kubectl) };
  const failure = await probeSandbox(tools, withoutHelm);
  if (failure !== undefined) return failure;

  const withHelm = helm ? await addHelm(tools, withoutHelm, helm) : withoutHelm;
  const [programs, helmProblem] = typeof withHelm === "string" ? [withoutHelm, withHelm] : [withHelm];
  const createSlots = createCommandSlots();
  const open: OpenSandbox = async (options) => createSandbox(tools, programs, options, createSlots());
  return Object.assign(open, { hasHelm: programs.helm !== undefined, helmProblem });
}
