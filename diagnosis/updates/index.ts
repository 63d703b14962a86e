/** Names the fields of refused updates, and quotes the API server's reason unless the fix is about it. */

import { sameJson } from "../../api/kinds/go-fmt.js";
import { stringifyLossless } from "../../api/machinery/exact.js";
import { shorten as truncate } from "../../api/machinery/shorten.js";
import { incidental, type NamedObject, type Phrase, say, verbatim } from "../../client/explanations/phrase.js";
import { withoutDumps } from "../../client/helpers/error-text.js";
import { canonicalize } from "../../server/objects/normalize.js";
import { listAppSecrets, maskValuesOf } from "../containers/secret-masking.js";
import type { CheckContext } from "../context.js";
import { formatList, type RawFinding } from "../findings/finding.js";
import { ignoredCodesOf, isIgnored } from "../findings/ignored.js";
import { listRevisionsOf } from "../objects/helm-records.js";
import { findAnyObject } from "../objects/lookup.js";
import { type CheckSubject, ownerOf } from "../objects/workloads.js";
import { describeRepetitions, isRepeating, MIN_ATTEMPTS } from "../records/attempts.js";
import { type RefusedUpdate, UPDATE_LIFETIME_MS } from "../records/refused-updates.js";
import { isBuiltInComponent } from "../records/write-loops.js";
import { adviseOnRefusal, placesData } from "./advice.js";
import { type FieldChange, listChanges, selectRefused } from "./changes.js";
import { findPrunedFields } from "./pruned-fields.js";

const MAX_CHANGES = 5;
const MAX_NAMED_FIELDS = 2;
const MAX_VALUE_LENGTH = 80;
const MAX_REASON_LENGTH = 240;
const OBJECT_PREFIX = /^\S+ "[^"]*" is (?:invalid|forbidden): /;

function hasEnded(
  context: CheckContext,
  { update, change, at, isSuperseded }: RefusedUpdate,
  { ref, object }: CheckSubject,
): boolean {
  if (isBuiltInComponent(update))
    return !context.journal.decisionsAbout(ref).some(({ isRejectedWrite }) => isRejectedWrite);
  const [latest, previous] = update.manager.startsWith("helm") ? listRevisionsOf(context.informers, object) : [];
  const isExpired = context.now() - at > UPDATE_LIFETIME_MS;
  if (!latest || latest.status.startsWith("pending-")) return isSuperseded || isExpired;
  // Helm may send nothing for an unchanged object, so the release decides. An automatic rollback must not hide its cause.
  const attempt = latest.read().description.startsWith("Rollback to") && !isExpired ? previous : latest;
  return !attempt?.read().description.includes(change.message.split("\n", 1)[0].trim());
}

function describeChanges(
  { informers }: CheckContext,
  { kind, namespace }: NamedObject,
  changes: readonly FieldChange[],
): Phrase[] {
  const secrets = listAppSecrets(informers, namespace);
  const lines = changes.slice(0, MAX_CHANGES).map(({ field, from, to }) => {
    // Tools also keep copies of a Secret's data in its annotations.
    const isSecret = kind === "Secret" && field !== "type" && field !== "immutable";
    const [old, next] = [from, to].map((value) => {
      if (value === undefined) return "<none>";
      return isSecret ? "***" : maskValuesOf(secrets, stringifyLossless(value));
    });
    return verbatim(`${field}: ${shorten(old, next)} → ${shorten(next, old)}`);
  });
  return changes.length > MAX_CHANGES
    ? [...lines, say`further changed fields: ${changes.length - MAX_CHANGES}`]
    : lines;
}

/** Keeps the part of a long value in which it first differs from the other one. */
function shorten(text: string, other: string): string {
  if (text.length <= MAX_VALUE_LENGTH) return text;
  let common = 0;
  while (common < text.length && text[common] === other[common]) common++;
  const start = Math.max(0, common - MAX_VALUE_LENGTH / 2);
  const end = start + MAX_VALUE_LENGTH;
  return `${start > 0 ? "…" : ""}${text.slice(start, end)}${end < text.length ? "…" : ""}`;
}

/** The finding names the object. An error may quote a value that was refused, so that of a Secret is left out. */
function describeReason({ informers }: CheckContext, { kind, namespace }: NamedObject, error: string): Phrase[] {
  if (kind === "Secret") return [];
  const reason = withoutDumps(maskValuesOf(listAppSecrets(informers, namespace), error)).replace(OBJECT_PREFIX, "");
  return [say`its reason: ${truncate(reason.split("\n", 1)[0], MAX_REASON_LENGTH)}`];
}

function report(
  context: CheckContext,
  entry: RefusedUpdate,
  isWanted: (subject: CheckSubject) => boolean,
): RawFinding[] {
  const { informers, kinds } = context;
  const { update, subresource, change } = entry;
  const subject = findAnyObject(context, update);
  if (!subject || subject.object.metadata.uid !== update.uid) return [];
  const { kind, object } = subject;
  const path = [subject, ownerOf(informers, subject) ?? []].flat();
  if (!path.some(isWanted) || hasEnded(context, entry, subject)) return [];

  const wanted = canonicalize(kind, change.after);
  const all = listChanges(change.before, wanted).filter(
    ({ field }) => !kind.status || /^status\b/.test(field) === (subresource === "status"),
  );
  const refused = selectRefused(kind, kinds.release, all, change);
  // Another client may have changed a field since.
  const remaining = new Map(listChanges(object, wanted).map((other) => [other.field, other]));
  const isOpen = ({ field, from }: FieldChange): boolean =>
    kind.storedAs !== undefined || (remaining.has(field) && sameJson(remaining.get(field)?.from, from));
  const shown = (refused.length > 0 ? refused : all).filter(isOpen);
  if (shown.length === 0) return [];

  const named = shown.slice(0, MAX_NAMED_FIELDS).map(({ field }) => field);
  if (shown.length > MAX_NAMED_FIELDS) named.push("…");
  const isBuiltIn = isBuiltInComponent(update);
  const {
    facts = [],
    fix,
    losesData,
  } = kind.schema.builtIn ? adviseOnRefusal(context, kind, subject, wanted, refused) : {};
  // A user who restores only the listed fields must not be left with the change that hides the data.
  if (losesData) shown.push(...all.filter((other) => placesData(other) && isOpen(other) && !shown.includes(other)));
  const elsewhere =
    refused.length === 0 && change.fields.length > 0 ? [say`the error is about ${formatList(change.fields)}`] : [];
  const reason = fix || isBuiltIn ? [] : describeReason(context, subject.ref, change.message);
  const finding: RawFinding = {
    // A controller of mockube has a Warning Event for it.
    severity: !isBuiltIn && isRepeating(context, entry, MIN_ATTEMPTS) ? "warning" : "note",
    code: "RefusedUpdate",
    object: subject.ref,
    refusedFields: named,
    message: say`the API server refused an update of ${formatList(named)} from ${update.manager || update.user} (${incidental(describeRepetitions(context, entry))})`,
    facts: [...describeChanges(context, subject.ref, shown), ...elsewhere, ...reason, ...facts],
    fix,
  };
  return path.some((own) => isIgnored(finding, ignoredCodesOf(own.object))) ? [] : [finding];
}

/** Reports the refused and pruned updates of the objects that `isWanted` selects, and of their pods. */
export const findRefusedUpdates = (
  context: CheckContext,
  isWanted: (subject: CheckSubject) => boolean = () => true,
): RawFinding[] => [
  ...context.refusedUpdates.list().flatMap((entry) => report(context, entry, isWanted)),
  ...findPrunedFields(context, isWanted),
];
