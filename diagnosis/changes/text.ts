/** Words the changes before a failure. They are stated as facts, because a change need not be the cause. Pure. */
import { joinPhrases, type Phrase, say, verbatim } from "../../client/explanations/phrase.js";
import { formatObject } from "../findings/finding.js";
import { formatTimeSpan } from "../findings/sentence.js";
import type { ChangedField, PastChange } from "./types.js";

export interface ChangesBeforeFailure {
  /** The latest comes first. */
  readonly changes: readonly PastChange[];
  /** Whether the object itself is ready, and requests of it or to it fail. */
  readonly isAboutRequests: boolean;
}

const MAX_FIELDS = 3;
const TEMPLATE_ANNOTATION = /template\.metadata\.annotations/;

function describeField({ field, change, from, to }: ChangedField): Phrase {
  if (change === "removed") return say`${field} removed`;
  if (change === "added") return to ? say`${field} set to ${to}` : say`${field} added`;
  return from && to ? say`${field} from ${from} to ${to}` : verbatim(field);
}

function describeFields(fields: readonly ChangedField[]): Phrase {
  const shown = joinPhrases(fields.slice(0, MAX_FIELDS).map(describeField));
  return fields.length > MAX_FIELDS ? say`${shown}, and ${fields.length - MAX_FIELDS} more fields` : shown;
}

function describeAuthor({ manager, helm }: PastChange): Phrase | string | undefined {
  if (!helm) return manager;
  return helm.revision === undefined
    ? say`the uninstall of Helm release ${helm.release}`
    : say`revision ${helm.revision} of Helm release ${helm.release}`;
}

function describeChange(change: PastChange, home: string | undefined, now: number): Phrase {
  const { object, action, fields, time } = change;
  const name = formatObject(object) + (object.namespace && object.namespace !== home ? ` -n ${object.namespace}` : "");
  const author = describeAuthor(change);
  const when = say`${formatTimeSpan(now - Date.parse(time))} ago (${time.slice(11, 19)} UTC)`;
  const circumstances = author ? say`${when} by ${author}` : when;
  if (action === "created") return say`${name} was created ${circumstances}`;
  if (action === "deleted") return say`${name} was deleted ${circumstances}`;
  return say`${name} was changed ${circumstances}: ${describeFields(fields)}`;
}

/** `kubectl rollout restart` and the checksums of charts only bring an earlier change to the pods. */
const isOnlyRestart = ({ action, fields }: PastChange): boolean =>
  action === "updated" && fields.every(({ field }) => TEMPLATE_ANNOTATION.test(field));

/** Returns the line about the last change, and then those about earlier ones. `home` is the namespace of the question. */
export function describeChanges(
  { changes, isAboutRequests }: ChangesBeforeFailure,
  home: string | undefined,
  now: number,
): Phrase[] {
  const [last, ...earlier] = changes.map((change) => describeChange(change, home, now));
  const previous = isOnlyRestart(changes[0]) ? earlier.shift() : undefined;
  const latest = previous ? say`${last}; before that, ${previous}` : last;
  return [
    isAboutRequests
      ? say`last change before requests began to fail: ${latest}`
      : say`last change before the failure: ${latest}`,
    ...earlier.map((change) => say`earlier change: ${change}`),
  ];
}
