/** Hides Secret values in text that comes from a container, because reports often end up in CI logs. */
import type { Pod } from "../client/api.js";
import { configReferences } from "../client/helpers/config-references.js";
import type { Informers } from "../client/index.js";
import { incompleteDataOf, type SkippedCommand } from "../kubelet/logs/skipped.js";
import { findConfig } from "./settings.js";

const MASK = "***";
/** Shorter values, such as `true` or `admin`, are too likely to occur by chance. */
const MIN_VALUE_LENGTH = 6;
/** A text that ends with at least this much of a value was truncated within the value. */
const MIN_TRUNCATED_LENGTH = 16;

/** Lists each line of the values, because a quote may have only some. Longer ones, which may contain others, come first. */
function secretLinesOf(informers: Informers, { metadata, spec }: Pod): string[] {
  const secrets = configReferences(spec)
    .filter(({ kind }) => kind === "Secret")
    .map((reference) => findConfig(informers, metadata.namespace, reference));
  return [...new Set(secrets)]
    .flatMap((secret) => Object.values(secret?.data ?? {}))
    .flatMap((value) => Buffer.from(value, "base64").toString().split("\n"))
    .map((line) => line.trim())
    .filter(({ length }) => length >= MIN_VALUE_LENGTH)
    .sort((a, b) => b.length - a.length);
}

function maskValue(text: string, value: string): string {
  const masked = text.replaceAll(value, MASK);
  const prefix = value.slice(0, MIN_TRUNCATED_LENGTH);
  let start = masked.indexOf(prefix, masked.length - value.length);
  while (start >= 0 && !value.startsWith(masked.slice(start))) start = masked.indexOf(prefix, start + 1);
  return start >= 0 ? masked.slice(0, start) + MASK : masked;
}

/** Masks the current values of the Secrets that the pod references. */
export const maskSecrets = (informers: Informers, pod: Pod, text: string): string =>
  secretLinesOf(informers, pod).reduce(maskValue, text);

export function maskSecretsInSkip(informers: Informers, pod: Pod, skip: SkippedCommand): SkippedCommand {
  // mockube writes this kind of record itself, and recognizes it by its text.
  if (incompleteDataOf(skip)) return skip;
  const [missing, failure] = [skip.missing, skip.failure].map((text) => text && maskSecrets(informers, pod, text));
  return { ...skip, missing, failure };
}
