/**
 * Compares causes as data. A phrase's template is the type of a cause, and its values are the parameters, so no sentence
 * is rendered or parsed, and the result is the same in every language.
 */
import { createHash } from "node:crypto";
import type { Pod } from "../../client/api.js";
import { incidental, type Phrase, type PhraseValue } from "../../client/explanations/phrase.js";

/** Names a pod or claim in a phrase, as one of possibly many that have the same problem. */
export const nameOf = ({ metadata }: Pick<Pod, "metadata">): Phrase => incidental(metadata.name);

/** Names an object as `namespace/name` if it is in another namespace than the one that the report is about. */
export const nameFrom = (
  home: string | undefined,
  { namespace, name = "" }: { readonly namespace?: string | undefined; readonly name?: string | undefined },
): string => (home && namespace && namespace !== home ? `${namespace}/${name}` : name);

/** Identifies a cause. Quoted errors can contain the generated name, UID and address of `pod`, which are ignored. */
export function causeIdOf(phrases: readonly PhraseValue[], pod?: Pod): string {
  const generatedName = pod?.metadata.ownerReferences && pod.metadata.name;
  const ownValues = [generatedName, pod?.metadata.uid, pod?.status?.podIP].flatMap((value) => value || []);
  const dataOf = (value: PhraseValue): unknown => {
    if (typeof value === "object") return value.isIncidental ? null : [value.english, value.values.map(dataOf)];
    return ownValues.reduce((text, own) => text.replaceAll(own, ""), String(value));
  };
  const data = JSON.stringify(phrases.map(dataOf));
  return createHash("sha256").update(data).digest("hex").slice(0, 16);
}
