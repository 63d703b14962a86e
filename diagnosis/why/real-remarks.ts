/** What `why` adds for real containers. One can be ready while its work fails, and only its log may show that. */
import { type Phrase, say, verbatim } from "../../client/explanations/phrase.js";
import { isPodReady } from "../../client/helpers/pod-util.js";
import { logOf } from "../causes/containers.js";
import { containersOf, type InspectedContainer } from "../containers/inspected.js";
import type { CheckContext } from "../context.js";
import { isErrorLine, quoteLog } from "../evidence/log-excerpt.js";
import { describeRealSetup, isRealContainer } from "../evidence/real-containers.js";
import { type FailedContainer, formatLog } from "../findings/finding.js";
import { type CheckSubject, podsOf } from "../objects/workloads.js";
import { describeSecretVariables, describeStraySpace } from "../refusals/logins.js";
import { describeFailedProbes } from "../symptoms/quotes.js";

const MAX_CONTAINERS = 3;

function readOwnLog(context: CheckContext, target: InspectedContainer, quoted: readonly FailedContainer[]): string[] {
  const own = logOf(target, { isOfServer: true });
  // The failure of one replica stands for the others that are not ready.
  const isQuoted = quoted.some(
    ({ pod, container, isPrevious }) =>
      container === own.container && !isPrevious && (pod === own.pod || !target.status.ready),
  );
  return isQuoted ? [] : quoteLog(context, target.pod, own);
}

function describeLog({ pod, container }: InspectedContainer, log: readonly string[]): Phrase[] {
  if (log.length === 0) return [];
  return [
    say`the log of container ${container.name} of ${pod.metadata.name}:`,
    ...formatLog(log).map((line) => verbatim(line)),
  ];
}

/** The explanation of an exit has the setup already. */
function describeSettings(context: CheckContext, target: InspectedContainer): Phrase[] {
  const setup = target.status.state?.running ? describeRealSetup(context, target) : [];
  const facts = [...setup, ...describeSecretVariables(context, target)];
  return facts.map((fact) => say`in container ${target.container.name}, ${fact}`);
}

export interface RealRemarks {
  /** The blocks of lines that are printed. */
  readonly printed: readonly (readonly Phrase[])[];
  /** What rarely matters for a ready pod, and is only in the JSON. */
  readonly details: readonly Phrase[];
}

const isFinished = ({ status }: InspectedContainer): boolean => status.state?.terminated?.exitCode === 0;
const rankOf = (target: InspectedContainer): number => (isFinished(target) ? 2 : Number(isPodReady(target.pod)));

/** `quoted` has the logs that the explanation already shows. It is undefined if the caller may not read logs. */
export function describeRealContainers(
  context: CheckContext,
  subject: CheckSubject | undefined,
  quoted: readonly FailedContainer[] | undefined,
): RealRemarks {
  const targets = (subject ? podsOf(context.informers, subject) : [])
    .flatMap(containersOf)
    .filter((target) => isRealContainer(context, target))
    .sort((a, b) => rankOf(a) - rankOf(b))
    .slice(0, MAX_CONTAINERS);
  const pods = [...new Set(targets.map(({ pod }) => pod))];
  const ofFirstPod = targets.filter(({ pod }) => pod === pods[0]);
  const settings = ofFirstPod.flatMap((target) => describeSettings(context, target));
  const isReady = pods.length > 0 && isPodReady(pods[0]);
  const printed = [isReady ? [] : settings, ofFirstPod.flatMap((target) => describeStraySpace(context, target))];
  const details = isReady ? settings : [];
  if (!quoted) return { printed, details };

  details.push(...describeFailedProbes(context, pods.filter(isPodReady)));
  for (const target of targets) {
    const log = readOwnLog(context, target, quoted);
    // The log of one ready replica is enough, unless another has errors.
    const isRoutine = target.pod !== pods[0] && isPodReady(target.pod) && !log.some(isErrorLine);
    if (isRoutine) details.push(...describeLog(target, log));
    else printed.push(describeLog(target, log));
  }
  return { printed, details };
}
