/** Says where a cluster simulates what its user may take for real, and how to run that for real. */
import { PODS, type Pod } from "../../client/api.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import { USAGE } from "../../client/explanations/usage.js";
import { isAddon } from "../../client/helpers/addons.js";
import { isControllerImage } from "../../client/helpers/ingress-nginx.js";
import { isPlaceholderSkip } from "../../kubelet/logs/skipped.js";
import { affectsCommand } from "../../kubelet/pod/skips.js";
import { adviseRealImages, type RealImageAdvice } from "../../simulation/images/real-image-advice.js";
import { containersOf, type InspectedContainer } from "../containers/inspected.js";
import type { CheckContext, CheckRule } from "../context.js";
import { type Finding, formatList, NOT_RUN, type RawFinding } from "../findings/finding.js";
import { type CheckSubject, podsOf } from "../objects/workloads.js";

export function checkUnmatchedRealImages(context: CheckContext): RawFinding[] {
  const { names = [], seen = [] } = context.unmatchedRealImages() ?? {};
  return names.map((name) => ({
    severity: "note",
    code: "UnusedRealImage",
    object: { kind: "Image", name },
    message: say`it is listed as a real image, but has matched no container`,
    facts: seen.length > 0 ? [say`the containers had these images: ${formatList(seen)}`] : [],
  }));
}

function isFailing({ status: { ready, state, lastState } }: InspectedContainer): boolean {
  if (state?.terminated) return state.terminated.exitCode !== 0;
  // Without a probe, a container that keeps crashing is ready in between.
  return !ready || Boolean(lastState?.terminated?.exitCode);
}

/** Lists the images that have started as simulations in a pod's namespace, beginning with the pod's own. */
function listSimulatedImages(context: CheckContext, own: Pod) {
  const neighbours = context.informers.informer<Pod>(PODS).list(own.metadata.namespace);
  const placeholders: string[] = [];
  const others: string[] = [];
  for (const { pod, container, status } of [own, ...neighbours].flatMap(containersOf)) {
    const { uid = "" } = pod.metadata;
    const { name, image = "" } = container;
    if (!status.containerID || isAddon(pod) || context.isMapped(image) || context.externalProgramOf(uid, name))
      continue;
    // mockube's own Ingress proxy does the work of that controller.
    if (isControllerImage(image)) continue;
    (context.skippedCommands(uid, name).some(affectsCommand) ? placeholders : others).push(image);
  }
  return { placeholders, others };
}

function describeAdvice({ names, flags, databases }: RealImageAdvice): Phrase[] {
  const usage = USAGE.realImages(names, `\`mockube up ${flags}\``);
  const advice = say`to run the app for real, start a cluster with ${usage} (needs Linux and Podman)`;
  if (databases.length === 0) return [advice];
  return [advice, say`the list includes ${databases.join(", ")}, because a simulated database refuses real drivers`];
}

/** Returns the lines of `why` that say how to run a workload's placeholders, if it has any. */
export function adviseOnPlaceholders(
  context: CheckContext,
  subject: CheckSubject | undefined,
  findings: readonly Finding[],
): Phrase[] {
  const hasFinding = (wanted: string): boolean => findings.some(({ code }) => code === wanted);
  // The note about a failing real container has this advice already.
  if (!subject || !hasFinding(NOT_RUN) || hasFinding("BesideSimulation")) return [];
  const images = podsOf(context.informers, subject)
    .filter((pod) => !isAddon(pod))
    .flatMap(containersOf)
    .filter(({ pod, container }) =>
      context.skippedCommands(pod.metadata.uid ?? "", container.name).some(isPlaceholderSkip),
    )
    .map(({ container }) => container.image ?? "")
    .filter((image) => !isControllerImage(image) && !context.isMapped(image));
  return images.length > 0 ? describeAdvice(adviseRealImages(images, context.listImages())) : [];
}

/** mockube cannot see whether the real program needs one of them, so this is a note, and never a cause. */
export const checkSimulatedNeighbours: CheckRule = (context, subject) => {
  const failing = podsOf(context.informers, subject)
    .filter((pod) => pod.metadata.deletionTimestamp === undefined)
    .flatMap(containersOf)
    .find((target) => isFailing(target) && context.realRunOf(target.pod.metadata.uid ?? "", target.container.name));
  if (!failing) return [];
  const { placeholders, others } = listSimulatedImages(context, failing.pod);
  if (placeholders.length + others.length === 0) return [];
  const inventory = context.listImages();
  // A real program can use the other simulations, such as nginx and Redis, so they are suspected last.
  const hasLikelierCause = inventory.placeholders.length + inventory.databases.length > 0;
  const wanted = hasLikelierCause ? placeholders : [...placeholders, ...others];
  const facts = [
    placeholders.length > 0 && say`placeholders, whose programs did not run: ${formatList(placeholders)}`,
    others.length > 0 && say`simulated programs: ${formatList(others)}`,
    ...describeAdvice(adviseRealImages(wanted, inventory)),
  ];
  return [
    {
      severity: "note",
      code: "BesideSimulation",
      message: say`real container ${failing.container.name} has failed or is not ready, and other images in its namespace are not real`,
      facts: facts.flatMap((fact) => fact || []),
    },
  ];
};
