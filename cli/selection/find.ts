/**
 * Determines whether a cluster is running by querying its API server. The recorded process ID is not enough, because it
 * may have been reused.
 */

import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import path from "node:path";
import type { Command } from "commander";
import { kubeconfigFiles } from "../../client/kubeconfig/locations.js";
import { selectsTestProcess } from "../../client/kubeconfig/render.js";
import { readKubeconfig, type ServerAccess } from "../../client/kubeconfig/server-access.js";
import { describeDateError } from "../../client/remote/certificate-dates.js";
import { readAdminCredentials } from "../../cluster/state/credentials.js";
import { isFolderInUse } from "../../cluster/state/folder-lock.js";
import { readProcessFile } from "../../cluster/state/process-file.js";
import { isProcessRunning } from "../../host/local-machine.js";
import { clusterNameOf } from "../../host/named-clusters.js";
import { prefixError, UserError } from "../../host/user-error.js";
import { type ControlResponse, controlRequest } from "./control-request.js";
import { hasSelection, type LifecycleFlags } from "./flags.js";
import { reportsFolder } from "./ownership.js";
import type { ClusterStatus, StatusResponse } from "./status.js";
import { resolveKubeconfig } from "./target.js";

const STATUS_TIMEOUT_MS = 10_000;

export interface FoundCluster {
  readonly status: ClusterStatus;
  /** Set only if the cluster supports stop requests. Clusters started by labs or the library do not. */
  readonly access?: ServerAccess;
  readonly settings?: StatusResponse["settings"];
  readonly process?: StatusResponse["process"];
}

interface StatusAttempt {
  /** The settings that got the response. */
  readonly access: ServerAccess;
  readonly response?: ControlResponse;
  readonly isRefused?: boolean;
  /** Why an ordinary client cannot connect. */
  readonly error?: string;
}

function toFoundCluster(
  { settings, process, ...status }: StatusResponse,
  { access, error }: StatusAttempt,
): FoundCluster {
  return { status: { ...status, error }, access, settings, process };
}

/** Asks a server for its status. A wrong clock must not keep the user from stopping it, since a restart is the remedy. */
async function requestStatus(access: ServerAccess): Promise<StatusAttempt> {
  try {
    return { access, response: await controlRequest(access, "GET", "status", STATUS_TIMEOUT_MS) };
  } catch (cause) {
    const error = cause as NodeJS.ErrnoException;
    const dateError = access.ignoresCertificateDates ? undefined : describeDateError(error);
    if (!dateError) return { access, error: error.message, isRefused: error.code === "ECONNREFUSED" };
    const retry = await requestStatus({ ...access, ignoresCertificateDates: true });
    return { error: `${dateError}: correct the clock, or restart the cluster to renew the certificate`, ...retry };
  }
}

export async function findCluster(command: Command, flags: LifecycleFlags): Promise<FoundCluster> {
  if (flags.kubeconfig === undefined) return findInFolder(path.resolve(flags.state));
  const [file] = resolveKubeconfig(command, flags);
  const access = await readKubeconfig(file).catch((error: Error) => {
    throw prefixError(`${file} cannot be read as a kubeconfig`, error);
  });
  return findClusterAtServer(access);
}

/** A temporary cluster that kubectl uses, because the command runs under `mockube exec` or in a test process. */
interface SurroundingCluster {
  /** Completes "kubectl uses". */
  readonly name: string;
  /** Completes "which stops when". */
  readonly end: string;
  findStatus(): Promise<ClusterStatus>;
}

/** Returns undefined if a flag selects another cluster. It sends no request, because a test may be blocking its cluster. */
export async function findSurroundingCluster(
  command: Command,
  flags: LifecycleFlags,
): Promise<SurroundingCluster | undefined> {
  return hasSelection(command, flags) ? undefined : findTemporaryCluster();
}

export async function findTemporaryCluster(): Promise<SurroundingCluster | undefined> {
  const { MOCKUBE_EXEC_PATH: execPath, MOCKUBE_URL: execUrl, KUBECONFIG: files } = process.env;
  const [kubeconfig] = kubeconfigFiles(files);
  if (!kubeconfig) return undefined;
  const isTestProcess = selectsTestProcess(await readFile(kubeconfig, "utf8").catch(() => ""));
  const access = isTestProcess || execPath ? await readKubeconfig(kubeconfig).catch(() => undefined) : undefined;
  if (!access || (!isTestProcess && access.url !== execUrl)) return undefined;

  const { url } = access;
  const findStatus = async (): Promise<ClusterStatus> => {
    // This cluster has no status route, so any response shows that it is running.
    const { response, isRefused, error } = await requestStatus(access);
    if (isRefused) return { status: "stopped", url };
    // The address of a test process also responds while it serves no cluster.
    const refusal = isTestProcess && response?.code !== 404 ? response?.body.message : undefined;
    if (refusal) return { status: "stopped", url, kubeconfig, error: refusal };
    return { status: response ? "running" : "unresponsive", url, kubeconfig, error };
  };
  return isTestProcess
    ? { name: "the temporary cluster of a test", end: "its tests end", findStatus }
    : { name: "the temporary cluster of `mockube exec`", end: "its command ends", findStatus };
}

export async function findClusterAtServer(access: ServerAccess): Promise<FoundCluster> {
  const { url } = access;
  const attempt = await requestStatus(access);
  const { response, isRefused, error } = attempt;
  if (!response) return { status: isRefused ? { status: "stopped", url } : { status: "unresponsive", url, error } };
  if (response.code === 200) return toFoundCluster(response.body as StatusResponse, attempt);
  if (response.code === 404) throw new UserError(`${url} was not started by \`mockube up\``);
  throw new UserError(`${url}: ${response.body.message ?? `the server responded with ${response.code}`}`);
}

/** Returns the running in-memory clusters in a kubeconfig, starting with the current context and then newest first. */
export async function findInMemory(
  file: string,
  isWanted: (pid: number | undefined) => boolean = () => true,
): Promise<(FoundCluster & { readonly context: string })[]> {
  const { readContexts } = await import("../../client/kubeconfig/contexts.js");
  const { current, contexts } = readContexts(file);
  const newestFirst = contexts.filter(({ owner }) => isProcessRunning(owner?.pid) && isWanted(owner?.pid)).reverse();
  const candidates = [
    ...newestFirst.filter(({ name }) => name === current),
    ...newestFirst.filter(({ name }) => name !== current),
  ];
  const clusters = candidates.map(async ({ name }) => {
    const cluster = await readKubeconfig(file, name)
      .then(findClusterAtServer)
      .catch(() => undefined);
    return cluster?.access ? [{ ...cluster, context: name }] : [];
  });
  return (await Promise.all(clusters)).flat();
}

export async function findInFolder(state: string): Promise<FoundCluster> {
  const cluster = await probeFolder(state);
  return { ...cluster, status: { ...cluster.status, name: clusterNameOf(state) } };
}

/** Determines a state folder's status by asking its API server, and falls back to the lock on its store. */
async function probeFolder(state: string): Promise<FoundCluster> {
  if (!existsSync(path.join(state, "store.db"))) return { status: { status: "absent", state } };
  const record = readProcessFile(state);
  const access = await loadAccess(state, record?.url);
  const attempt = access && (await requestStatus(access));
  const { response, error } = attempt ?? {};
  const reported = response?.code === 200 ? (response.body as StatusResponse) : undefined;
  if (attempt && reported && reportsFolder(reported, state)) return toFoundCluster(reported, attempt);

  // Test the store's lock only if there is a process record or a response, because the test could interfere with a
  // cluster that is starting.
  const mayBeRunning = Boolean(record || response);
  if (!mayBeRunning || !isFolderInUse(state)) return { status: { status: "stopped", state } };

  const { pid, url } = record ?? {};
  // The server responds but has no status route: a lab or the library started it.
  if (response?.code === 404) return { status: { status: "running", state, pid, url: access?.url, error } };
  if (url === undefined) return { status: { status: "starting", state, pid } };
  return { status: { status: "unresponsive", state, pid, url, error } };
}

/**
 * Builds the settings for connecting to a state folder's cluster. A full disk can have prevented the record of its `url`. That is then read
 * from the folder's kubeconfig, which the user may have edited.
 */
async function loadAccess(state: string, url: string | undefined): Promise<ServerAccess | undefined> {
  try {
    const admin = await readAdminCredentials(state);
    if (!admin) return undefined;
    const serverUrl = url ?? (await readKubeconfig(path.join(state, "kubeconfig"))).url;
    return { ...admin, url: serverUrl, proxy: false };
  } catch {
    return undefined;
  }
}
