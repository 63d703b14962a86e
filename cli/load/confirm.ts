import { canAsk, mustSayYes } from "../confirm.js";
import type { ClusterApi } from "../target.js";
import { isMockube } from "../data/mockube-only.js";
import { CliError } from "../../client/user-error.js";

/** Asks before a cluster is written to that is not mockube's, because KUBECONFIG may name one in production. */
export async function mustAgree(api: ClusterApi, hasAgreed: boolean, hasTerminal = canAsk()): Promise<void> {
  if (hasAgreed || (await isMockube(api))) return;
  const { url } = api.access;
  if (!hasTerminal) throw new CliError(`${url} is not a cluster of mockube's: add --yes to write to it`);
  await mustSayYes(`${url} is not a cluster of mockube's. Write to it?`);
}
