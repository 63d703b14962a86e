/**
 * Decides whether the simulated shell can run a check. The answer depends only on the lab, never on a learner's files
 * or cluster, so a learner cannot move a check out of the sandbox.
 */
import path from "node:path";
import { splitReference } from "../../api/machinery/image-reference.js";
import { systemClock } from "../../client/clock/clock.js";
import { DEFAULT_PROGRAM_MEMORY } from "../../cluster/options/heap-limits.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../host/temporary/index.js";
import { laptopImage } from "../../simulation/images/catalogue/laptop.js";
import { listPrograms } from "../../simulation/images/programs.js";
import type { Program } from "../../simulation/kernel/program.js";
import { unsimulatedStub } from "../../simulation/kernel/stubs.js";
import { isNotSimulatedError } from "../../simulation/kernel/unsimulated.js";
import { createContainers } from "../../simulation/runtime/index.js";
import { isBuiltin } from "../../simulation/shell/builtins/index.js";
import { parseScript, type ShellCommand } from "../../simulation/shell/syntax/index.js";
import { shellOf } from "../commands/run.js";
import { makeHome } from "./home.js";
import { DISCARD, nxdomain } from "./laptop.js";
import { runScript } from "./script.js";

/** The time limit for a dry run. A dry run has no cluster, so a script that waits for the cluster would never end. */
const DRY_RUN_MS = 3000;
const DRY_RUN_PROGRAMS: Readonly<Record<string, Program>> = {
  kubectl: async () => 0,
  mockube: async (process) => (process.args[1] === "why" ? 0 : unsimulatedStub(process)),
};

const isCommand = (node: object): node is ShellCommand => "redirections" in node;

/** Yields all commands in a syntax tree, including those in loops and command substitutions. */
export function* commandsIn(node: unknown): Generator<ShellCommand> {
  if (typeof node !== "object" || node === null) return;
  if (isCommand(node)) yield node;
  for (const child of Object.values(node)) yield* commandsIn(child);
}

/** Returns a test for the programs and builtins that every terminal has. */
export function terminalCommandTest(): (name: string) => boolean {
  const { known } = listPrograms(laptopImage(DRY_RUN_PROGRAMS).layer);
  return (name) => isBuiltin(name) || known.has(path.basename(name));
}

/** Returns the first program that a script names and the terminal lacks. */
function findMissingProgram(script: string): string | undefined {
  const hasCommand = terminalCommandTest();
  const isBash = true;
  const commands = [...commandsIn(parseScript(script, isBash))];
  const definedFunctions = commands.flatMap((command) => (command.kind === "function" ? command.name : []));
  const calledNames = commands.flatMap((command) => (command.kind === "simple" ? (command.words[0]?.plain ?? []) : []));
  return calledNames.find((name) => {
    const isLearnersFile = name.includes("/") && !path.isAbsolute(name);
    return !isLearnersFile && !definedFunctions.includes(name) && !hasCommand(name);
  });
}

/** Runs a script on a copy of the lab's files, with a kubectl that does nothing. Returns its error output. */
async function dryRun(script: string, labFilesFolder: string): Promise<string> {
  const stateFolder = createTemporaryFolder();
  try {
    const folder = path.join(stateFolder, "homes", "dry-run");
    await makeHome({ folder, labFilesFolder, kubeconfig: "" });
    const containers = createContainers({
      clock: systemClock,
      memoryLimitBytes: DEFAULT_PROGRAM_MEMORY,
      stateFolder,
      ask: async (question) => nxdomain(question),
      laptopCommands: DRY_RUN_PROGRAMS,
    });
    const container = await containers.start({
      image: splitReference("laptop"),
      env: new Map(),
      hostname: "laptop",
      address: "10.0.0.1",
      workingDir: "/root",
      mounts: [{ path: "/root", source: { kind: "folder", folder, mode: 0o755 } }],
      startedAt: Date.now(),
      stdout: DISCARD,
      stderr: DISCARD,
    });
    const { stderr } = await runScript(container, `set +e; ${script}`, {
      timeoutMs: DRY_RUN_MS,
      shell: shellOf(script),
    });
    container.kill();
    return stderr;
  } finally {
    await removeTemporaryFolder(stateFolder);
  }
}

/** Returns why the terminal cannot run a script, or undefined if it can. `files` is the folder with the lab's files. */
export async function findUnsupported(script: string, files: string): Promise<string | undefined> {
  const program = findMissingProgram(script);
  if (program === "helm") return "not every terminal has helm";
  if (program) return `the terminal has no ${program}`;
  // Unsupported options, and programs called by the lab's own script files, show up only when the script runs.
  const errors = await dryRun(script, files);
  return errors.split("\n").find(isNotSimulatedError);
}
