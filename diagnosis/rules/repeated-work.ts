/** What `why` says of a Job or an init container that was resumed. Its status shows only one run. */
import { type Phrase, say } from "../../client/explanations/phrase.js";
import { evidenceOf } from "../causes/containers.js";
import { containersOf } from "../containers/inspected.js";
import type { CheckContext } from "../context.js";
import { type CheckSubject, podsOf } from "../objects/workloads.js";

const MAX_CONTAINERS = 3;

export const describeRepeatedWork = (context: CheckContext, subject: CheckSubject): Phrase[] =>
  podsOf(context.informers, subject)
    .flatMap(containersOf)
    .filter((target) => evidenceOf(context, target).wasInterrupted)
    .slice(0, MAX_CONTAINERS)
    .map(
      ({ pod, container }) =>
        say`container ${container.name} of pod ${pod.metadata.name} was running when the cluster was stopped or copied, so its command ran again from its beginning`,
    );
