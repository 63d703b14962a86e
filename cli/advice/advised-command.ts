/** Builds the commands that messages advise, so that they act on the cluster that the message is about. */
import { findCurrentContext } from "../../client/kubeconfig/contexts.js";
import { kubectlFiles } from "../../client/kubeconfig/locations.js";
import { isSameFolder } from "../../host/local-machine.js";
import { quoteForHostShell } from "../../testing/process/shell-quote.js";
import { DEFAULT_STATE_FOLDER, formatStateFlag } from "../flags/common.js";

interface AdvisedCluster {
  readonly state?: string | undefined;
  /** Selects a cluster that has no state folder. */
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
}

/**
 * Even the default folder needs a flag while kubectl uses another mockube. Commands other than `up` and `down` also
 * follow KUBECONFIG to a cluster that is not mockube.
 */
function needsStateFlag(words: string, state: string): boolean {
  if (state !== DEFAULT_STATE_FOLDER) return true;
  if (words.startsWith("up")) return false;
  const context = findCurrentContext(kubectlFiles());
  if (context?.isMockube) return context.folder === undefined || !isSameFolder(context.folder, state);
  return !words.startsWith("down") && context !== undefined && Boolean(process.env.KUBECONFIG);
}

/** `words` and `options` are already quoted for the user's shell. */
export function advisedCommand(words: string, { state, kubeconfig, context }: AdvisedCluster, options = ""): string {
  const selection = [
    state && needsStateFlag(words, state) && formatStateFlag(state),
    kubeconfig && `--kubeconfig ${quoteForHostShell(kubeconfig)}`,
    context && `--context ${quoteForHostShell(context)}`,
  ];
  return ["mockube", words, ...selection, options].filter(Boolean).join(" ");
}
