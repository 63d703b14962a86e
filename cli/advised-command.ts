/** Builds the commands that messages advise, so that they act on the cluster that the message is about. */
import { quoteForHostShell } from "../testing/process/shell-quote.js";
import { DEFAULT_STATE_FOLDER, formatStateFlag } from "./flags.js";

interface AdvisedCluster {
  readonly state?: string | undefined;
  /** Selects a cluster that has no state folder. */
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
}

/** `words` and `options` are already quoted for the user's shell. */
export function advisedCommand(words: string, { state, kubeconfig, context }: AdvisedCluster, options = ""): string {
  const selection = [
    state && state !== DEFAULT_STATE_FOLDER && formatStateFlag(state),
    kubeconfig && `--kubeconfig ${quoteForHostShell(kubeconfig)}`,
    context && `--context ${quoteForHostShell(context)}`,
  ];
  return ["mockube", words, ...selection, options].filter(Boolean).join(" ");
}
