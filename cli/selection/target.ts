/** Finds the kubeconfig of the cluster that a command acts on. */

import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Command } from "commander";
import { decodeText } from "../../api/kinds/text.js";
import { homeKubeconfig, kubeconfigFiles } from "../../client/kubeconfig/locations.js";
import { clusterNameOf, hasKindMarker, namedClusterFolder } from "../../host/named-clusters.js";
import { UserError } from "../../host/user-error.js";
import { advisedCommand } from "../advice/advised-command.js";
import { DEFAULT_STATE_FOLDER } from "../flags/common.js";
import { addStateFlags } from "./flags.js";
import { withKnownClusters } from "./known-clusters.js";

/** Flags that select a running cluster. */
export interface TargetFlags {
  readonly state?: string;
  readonly kubeconfig?: string;
}

/** Flags of a command that lists something in a running cluster. */
export interface ListFlags extends TargetFlags {
  readonly json?: boolean;
}

export const addTargetFlags = (command: Command, needsCluster = () => true): Command =>
  addStateFlags(
    command.option(
      "--kubeconfig <file>",
      "kubeconfig of the cluster (default: kubectl's if it points to mockube, otherwise the one in the state folder)",
    ),
  ).hook("preAction", () => (needsCluster() ? verifyStateFolder(command) : undefined));

/** Adds subcommands that act on a running cluster. The help of the parent and of each of them ends with `examples`. */
export function addTargetCommands(parent: Command, subcommands: readonly Command[], examples: string): Command {
  for (const subcommand of subcommands) parent.addCommand(addTargetFlags(subcommand).addHelpText("after", examples));
  return parent.addHelpText("after", examples);
}

/** The refusals that `resolveKubeconfig` throws. The hook does not, because some flags make a command need no cluster. */
const refusals = new WeakMap<Command, string>();

/** If a state folder selects the cluster, checks that the server in its kubeconfig, or in `--kubeconfig`, owns it. */
async function verifyStateFolder(command: Command): Promise<void> {
  const { kubeconfig, state = DEFAULT_STATE_FOLDER } = command.opts<TargetFlags>();
  const isExplicit = command.getOptionValueSource("state") === "cli";
  if (!isExplicit && candidateKubeconfigs(command, kubeconfig).length > 0) return;
  const { describeForeignKubeconfig, describeForeignServer } = await import("./ownership.js");
  const folder = path.resolve(state);
  const refusal = await (kubeconfig === undefined
    ? describeForeignServer(folder)
    : describeForeignKubeconfig(folder, kubeconfig));
  if (refusal) refusals.set(command, refusal);
}

/** The real kind gives its contexts the same names, so the kubeconfig must also name the state folder. */
function selectsOwnKindCluster(kubeconfig: string): boolean {
  const [, name] = /^current-context: *"?(?:[^\s"]+@)?kind-([a-z\d.-]+)"?\s*$/m.exec(kubeconfig) ?? [];
  if (name === undefined) return false;
  const state = namedClusterFolder(name);
  const stateLines = [...kubeconfig.matchAll(/^ +state: "?([^"\r\n]+)/gm)];
  return hasKindMarker(state) && stateLines.some(([, folder]) => folder === state);
}

/** Returns kubectl's default kubeconfig, but only if its current context is a mockube cluster. */
function defaultKubeconfigIfMockube(): string[] {
  const file = homeKubeconfig();
  try {
    const text = decodeText(readFileSync(file));
    if (selectsOwnKindCluster(text)) return [file];
    // Matches `current-context: [USER@]mockube[-SUFFIX]`. The suffix is a cluster's name, a number, or both.
    const [match, suffix = ""] = /^current-context: *"?(?:[^\s"]+@)?mockube(?:-([a-z\d.-]+))?"?\s*$/m.exec(text) ?? [];
    // Also try the suffix without a trailing number, which mockube appends if the context name is already taken.
    const isNamedCluster = [suffix, suffix.replace(/-\d+$/, "")].some((name) => existsSync(namedClusterFolder(name)));
    const isUnnamedCluster = /^\d*$/.test(suffix);
    return match && (isUnnamedCluster || isNamedCluster) ? [file] : [];
  } catch {
    return [];
  }
}

/** Returns the file from `--kubeconfig`, or else kubectl's files. An empty list means to use the state folder. */
function candidateKubeconfigs(command: Command, kubeconfig: string | undefined): string[] {
  if (kubeconfig !== undefined) return [kubeconfig];
  return command.getOptionValueSource("state") === "cli" ? [] : kubectlKubeconfigs();
}

function kubectlKubeconfigs(): string[] {
  const envFiles = kubeconfigFiles(process.env.KUBECONFIG);
  return envFiles.length > 0 ? envFiles : defaultKubeconfigIfMockube();
}

/**
 * Finds a command's kubeconfig files: flags first, then kubectl's files, then the default state folder. Some of
 * kubectl's files may not exist. Throws if there is none, or if the folder's kubeconfig leads to another cluster.
 */
export function resolveKubeconfig(
  command: Command,
  { kubeconfig, state = DEFAULT_STATE_FOLDER }: TargetFlags,
): readonly string[] {
  const refusal = refusals.get(command);
  if (refusal) throw new UserError(refusal);

  const candidates = candidateKubeconfigs(command, kubeconfig);
  const usesStateFolder = candidates.length === 0;
  const paths = usesStateFolder ? [path.join(state, "kubeconfig")] : candidates;
  const files = paths.map((file) => path.resolve(file));
  if (files.some((file) => existsSync(file))) return files;

  const name = usesStateFolder ? clusterNameOf(state) : undefined;
  if (name) throw new UserError(withKnownClusters(`there is no cluster named ${name}`));
  const location = usesStateFolder ? `in ${path.dirname(files[0])}` : `at ${files.join(" or ")}`;
  throw new UserError(
    withKnownClusters(
      `no kubeconfig ${location}: start a cluster with \`${advisedCommand("up", usesStateFolder ? { state } : {})}\`, or specify one with --kubeconfig or --state`,
    ),
  );
}

/** Whether kubectl and mockube both use these resolved files when they get no flags. */
export const isKubectlDefault = (files: readonly string[]): boolean =>
  isDeepStrictEqual(
    files,
    kubectlKubeconfigs().map((file) => path.resolve(file)),
  );
