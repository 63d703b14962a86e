/**
 * The termination message of a container that mockube fails instead of assuming its success, and its explanation. The
 * message is the only evidence, so the explanation outlasts a restart of mockube.
 */
import type { ContainerStateTerminated } from "../../api/kinds/schema/api/core.v1.js";
import { say, verbatim } from "../../client/explanations/phrase.js";
import type { InspectedContainer } from "../containers/inspected.js";
import type { Advice } from "../findings/advice.js";
import { nameOf } from "../findings/cause-id.js";

const PREFIX = "mockube fails this container instead of assuming its result: ";
const MESSAGE = new RegExp(`^${PREFIX}(.+)\\. (For a real result, .+)$`);

/** `remedies` are whole sentences. */
export const formatUnprovenMessage = (reason: string, remedies: readonly string[]): string =>
  `${PREFIX}${reason}. ${remedies.join(" ")}`;

/** Returns undefined for any other exit. It blames no refused operation, because none has caused the exit code. */
export function adviseOnUnprovenExit(
  { pod, container }: InspectedContainer,
  { message = "" }: ContainerStateTerminated,
): (Advice & Required<Pick<Advice, "cause">>) | undefined {
  const [, reason, remedies] = MESSAGE.exec(message) ?? [];
  if (!reason) return undefined;
  return {
    cause: say`mockube failed container ${container.name} of ${nameOf(pod)} instead of assuming its result: ${reason}`,
    facts: [verbatim(remedies)],
  };
}
