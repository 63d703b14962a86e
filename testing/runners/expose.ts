/** Makes a cluster the one that the code under test finds, through `mockube/register` or else through `KUBECONFIG`. */

import { saveReplacedKubeconfigs } from "../guard/node-process.js";
import type { Endpoint, StallNotice } from "../redirect/messages.js";
import { endChoiceOfOwnCluster, pushKubeconfig } from "./kubeconfig-env.js";
import { currentRedirect, type RedirectScope, updateSelection } from "./redirect.js";

const STALL_SECONDS = 10;
const STALL_NOTICE: StallNotice = {
  afterMs: STALL_SECONDS * 1000,
  text: `mockube: a request has waited ${STALL_SECONDS} seconds, because the thread of the tests and their cluster does not respond. If execSync, execFileSync or spawnSync blocks it, use clusterPerTest({ thread: true }) or Vitest's threadCluster fixture, or run the command asynchronously.`,
};

export interface ExposedCluster<C> {
  readonly cluster: C;
  /** Hides the cluster again. Await this before stopping it, so that clients do not see it stop. */
  release(): Promise<void>;
}

/**
 * Exposes the cluster that `start` provides. With `mockube/register`, requests wait for it meanwhile. `owner`
 * identifies the test, if others may run at the same time.
 */
export async function exposeCluster<C extends Endpoint & { readonly kubeconfigFile: string }>(
  level: RedirectScope["level"],
  start: () => Promise<C>,
  owner?: unknown,
): Promise<ExposedCluster<C>> {
  endChoiceOfOwnCluster();
  const redirect = currentRedirect();
  if (!redirect) {
    const cluster = await start();
    const popKubeconfig = pushKubeconfig(cluster.kubeconfigFile, owner);
    const release = async (): Promise<void> => {
      saveReplacedKubeconfigs();
      endChoiceOfOwnCluster();
      popKubeconfig();
    };
    return { cluster, release };
  }

  const scope: RedirectScope = { level };
  const release = async (): Promise<void> => {
    saveReplacedKubeconfigs();
    endChoiceOfOwnCluster();
    if (redirect.scopes.delete(scope)) await updateSelection(redirect, { hasScopeEnded: true });
  };
  redirect.scopes.add(scope);
  try {
    const [, cluster] = await Promise.all([updateSelection(redirect), start()]);
    // Only a cluster in this thread has `client`.
    const stallNotice = "client" in cluster ? STALL_NOTICE : undefined;
    scope.endpoint = { url: cluster.url, ca: cluster.ca, token: cluster.token, stallNotice };
    await updateSelection(redirect);
    return { cluster, release };
  } catch (error) {
    await release();
    throw error;
  }
}
