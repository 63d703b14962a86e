/** Says why a container with a mapped image is not started. Its log, `why` and every refusal have the same words. */
import { inEnglish, type Phrase, say, verbatim } from "../../client/explanations/phrase.js";
import type { ImageHold } from "../../containers/contract/index.js";

export interface HeldContainer {
  readonly pod: string;
  readonly container: string;
  readonly hold: ImageHold;
}

export function explainHold(hold: ImageHold): Phrase {
  switch (hold.cause) {
    case "keptWithoutMapping":
      return say`it ran a local program when the cluster was kept, and this start has no mapping for its image`;
    case "forkOfHostNetwork":
      return say`image ${hold.image} is mapped on the host's network, where a fork cannot run its program. Set network to pod, which needs Linux with user namespaces, or use a cluster that is not a fork, such as that of mockube exec`;
    case "forkOfRunCommand":
      return say`image ${hold.image} is mapped by mockube run, which does not serve forks. Map it with the run option instead`;
    case "noPodNetwork":
      return say`this machine cannot give image ${hold.image} the pod's network: ${verbatim(hold.problem)}`;
  }
}

export const describeHeldContainer = ({ pod, container, hold }: HeldContainer): string =>
  `container ${container} of pod ${pod} is not started, because ${inEnglish(explainHold(hold))}`;

/** The refusal of a command or connection for a held container. */
export class HeldContainerError extends Error {
  constructor(held: HeldContainer) {
    super(describeHeldContainer(held));
  }
}
