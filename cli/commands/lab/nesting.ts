/** Tells whether a command runs in a lab's terminal, from the variables that `runLab` sets. */
import { connect } from "../../../client/remote/cluster-api.js";
import { UserError } from "../../../host/user-error.js";
import { phrasesFor } from "../../../labs/text/phrases.js";

export const isOnCoursePage = (): boolean => Boolean(process.env.MOCKUBE_COURSE);

/**
 * Throws in the terminal of a running lab, whose page would go on showing that lab. The cluster is asked because
 * programs that were started there, such as tmux, keep the variable after the lab has stopped.
 */
export async function assertOutsideLab(options: { readonly language: string }): Promise<void> {
  const kubeconfig = process.env.MOCKUBE_LAB_KUBECONFIG;
  if (!kubeconfig) return;
  const response = await connect(kubeconfig, true)
    .then((api) => api.request("GET", "/version"))
    .catch(() => undefined);
  if (!response) return;
  const phrases = phrasesFor(options);
  throw new UserError(isOnCoursePage() ? phrases.insideCourse : phrases.insideLab);
}
