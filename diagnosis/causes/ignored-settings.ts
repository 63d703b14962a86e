import { type Phrase, say } from "../../client/explanations/phrase.js";
import type { InspectedContainer } from "../containers/inspected.js";
import { maskSecrets } from "../containers/secret-masking.js";
import type { CheckContext } from "../context.js";

/** A setting that mockube has ignored can be why a probe finds its port closed. */
export function describeIgnoredListeners(context: CheckContext, { pod, container }: InspectedContainer): Phrase[] {
  const skips = context.skippedCommands(pod.metadata.uid ?? "", container.name);
  const ignored = skips.find(({ source }) => source === "settings")?.missing ?? "";
  const names = maskSecrets(context.informers, pod, ignored).split(", ");
  const listeners = names.filter((name) => /(?<![a-z])(?:port|listen|bind)/i.test(name));
  return listeners.length > 0 ? [say`its simulated server ignored ${listeners.join(", ")}`] : [];
}
