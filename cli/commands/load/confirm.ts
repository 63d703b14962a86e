import type { ClusterApi } from "../../../client/remote/cluster-api.js";
import { UserError } from "../../../host/user-error.js";
import { confirm, isInteractive } from "../../output/confirm.js";
import { isMockube } from "../../selection/mockube-only.js";

/** Asks before writing to a cluster that is not mockube's, because KUBECONFIG may point to production. */
export async function confirmTarget(
  api: ClusterApi,
  isConfirmed: boolean,
  hasTerminal = isInteractive(),
): Promise<void> {
  if (isConfirmed || (await isMockube(api))) return;
  const { url } = api.access;
  if (!hasTerminal) throw new UserError(`${url} is not a mockube cluster: add --yes to write to it`);
  await confirm(`${url} is not a mockube cluster. Write to it?`);
}
