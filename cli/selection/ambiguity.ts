/**
 * Most commands follow kubectl's context, but `mockube down` uses the default state folder. If the two are different
 * clusters, only a flag can say which one is meant.
 */
import path from "node:path";
import { findCurrentContext, readContexts } from "../../client/kubeconfig/contexts.js";
import { kubectlFiles } from "../../client/kubeconfig/locations.js";
import { readKubeconfig } from "../../client/kubeconfig/server-access.js";
import { hasCluster } from "../../cluster/state/up-options.js";
import { isSameFolder } from "../../host/local-machine.js";
import { UserError } from "../../host/user-error.js";
import { quoteForHostShell } from "../../testing/process/shell-quote.js";
import { formatStateFlag } from "../flags/common.js";
import { findClusterAtServer, findInFolder } from "./find.js";
import { findKnownClusters } from "./known-clusters.js";

export interface DownOptions {
  readonly delete?: boolean;
  readonly force?: boolean;
  readonly yes?: boolean;
}

const formatCommand = (selection: string, options: DownOptions): string =>
  [
    `mockube down ${selection}`,
    ...(["delete", "force", "yes"] as const).filter((name) => options[name]).map((name) => `--${name}`),
  ].join(" ");

/** The kubeconfig of an added user names no folder. Its CA alone does not tell a cluster from its copies and forks. */
async function findFolderByServer(files: readonly string[]): Promise<string | undefined> {
  const current = await readKubeconfig(files).catch(() => undefined);
  if (!current?.ca) return undefined;
  const matches = [];
  for (const folder of findKnownClusters().folders) {
    const server = await readKubeconfig(path.join(folder, "kubeconfig")).catch(() => undefined);
    if (server?.url === current.url && String(server.ca) === String(current.ca)) matches.push(folder);
  }
  return matches.length === 1 ? matches[0] : undefined;
}

/** Returns undefined for a cluster that `down` cannot stop, because a lab or a program runs it. */
async function commandForFolder(folder: string, options: DownOptions): Promise<string | undefined> {
  const { status, access } = await findInFolder(folder);
  return status.status === "running" && !access ? undefined : formatCommand(formatStateFlag(folder), options);
}

/** For a cluster without a folder on this machine. Returns undefined unless `down` can stop it through a kubeconfig. */
async function commandForServer(files: readonly string[], { force }: DownOptions): Promise<string | undefined> {
  const context = findCurrentContext(files)?.name;
  const file = files.find((candidate) => readContexts(candidate).current === context);
  if (file === undefined) return undefined;
  const cluster = await readKubeconfig(file)
    .then(findClusterAtServer)
    .catch(() => undefined);
  return cluster?.access && formatCommand(`--kubeconfig ${quoteForHostShell(file)}`, { force });
}

/** Throws if kubectl uses another mockube than the one in the default folder, `state`. */
export async function refuseToGuess(state: string, options: DownOptions): Promise<void> {
  const files = kubectlFiles();
  const context = findCurrentContext(files);
  if (!context?.isMockube) return;
  const folder = context.folder ?? (await findFolderByServer(files));
  if (folder !== undefined && isSameFolder(folder, state)) return;

  const other =
    folder !== undefined && hasCluster(folder)
      ? await commandForFolder(folder, options)
      : await commandForServer(files, options);
  const own = hasCluster(state) ? formatCommand(formatStateFlag(state), options) : undefined;
  if (!other && !own) return;
  throw new UserError([
    `nothing was stopped or deleted, because kubectl's context ${context.name} is not the default cluster. Select a cluster:`,
    ...(other ? [`  kubectl's cluster:    ${other}`] : []),
    ...(own ? [`  the default cluster:  ${own}`] : []),
  ]);
}
