/**
 * In a class, and in a lab with `sandbox: true`, a learner's files are on a sandboxed machine. Commands on the host never
 * see them: they run in a separate copy of the lab's files.
 */
import { lstat, readdir, readFile } from "node:fs/promises";
import path from "node:path";
import { UserError } from "../../host/user-error.js";
import type { ScriptResult } from "../commands/run.js";
import type { Lab, LabCheck } from "../definition/format.js";
import type { LabFolder } from "../editor/folder.js";
import { phrasesFor } from "../text/phrases.js";

/** The commands or script of a check, or of a setup. */
export interface LabCommands extends Pick<LabCheck, "run" | "script" | "timeout"> {
  /** In the sandbox, called before each command, apart from those of other scripts that this one runs. */
  readonly onCommand?: (line: number, args: readonly string[]) => void;
}

export interface LearnerHome {
  folder(): Promise<LabFolder>;
  /** Runs a script as the learner would in a terminal. */
  runAsLearner(script: string): Promise<ScriptResult>;
  /**
   * Returns the reason that the terminal cannot run a check's script, such as a missing `python3`, or undefined if it
   * can. Learners cannot influence the result.
   */
  findUnsupported(script: string): Promise<string | undefined>;
  /**
   * Runs a lab's commands or script in the sandbox. `credentialsFile` is a kubeconfig in the home folder that replaces
   * the user.
   */
  runCheck(check: LabCommands, credentialsFile?: string): Promise<ScriptResult>;
  /** Writes a file, unless the learner has made that impossible, for example by filling the folder. */
  writeFile(name: string, content: Buffer, mode: number): Promise<void>;
}

/** Whether all of a lab's commands run in the simulated shell. Only `lab.sandbox` says whether kubectl is confined. */
export const usesOnlySimulatedShell = ({ sandbox, lacksHostShell }: Lab): boolean => Boolean(sandbox || lacksHostShell);

export const onlyInBrowserError = ({ sandbox }: Lab, options: { readonly language: string }): UserError =>
  new UserError(phrasesFor(options)[sandbox ? "onlyInBrowser" : "onlyInBrowserOnWindows"]);

/** Returns the machine that runs all of a lab's commands, or undefined if the lab may use the host. */
export function requiredSandbox({
  lab,
  home,
}: {
  readonly lab: Lab;
  readonly home?: LearnerHome;
}): LearnerHome | undefined {
  if (!usesOnlySimulatedShell(lab)) return undefined;
  if (!home) throw onlyInBrowserError(lab, { language: "en" });
  return home;
}

interface FileVersion {
  readonly mode: number;
  readonly content: Buffer;
}

async function readFolder(folder: string): Promise<ReadonlyMap<string, FileVersion>> {
  const files = new Map<string, FileVersion>();
  for (const name of await readdir(folder, { recursive: true })) {
    const file = path.join(folder, name);
    const stats = await lstat(file);
    if (stats.isFile()) files.set(name, { mode: stats.mode & 0o777, content: await readFile(file) });
  }
  return files;
}

/** Runs a step's setup, and copies the files that it creates or changes in `folder` to the learner's home. */
export async function shareSetupFiles(
  folder: string,
  home: LearnerHome,
  setUp: () => Promise<ScriptResult>,
): Promise<ScriptResult> {
  const oldFiles = await readFolder(folder);
  const result = await setUp();
  for (const [name, { content, mode }] of await readFolder(folder)) {
    const isUnchanged = oldFiles.get(name)?.content.equals(content);
    if (!isUnchanged) await home.writeFile(name, content, mode);
  }
  return result;
}
