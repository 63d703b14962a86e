/**
 * Keeps a fix from working against the owner of an object. Helm 3, Flux and Argo CD undo a change by hand, and Helm 4
 * refuses the upgrade, for a conflict between field managers. So such a command gives way to words that name the source.
 */
import {
  advise,
  deleting,
  editingManifests,
  type Fix,
  type FixWrite,
  type Phrase,
  type PhraseValue,
  say,
} from "../../client/explanations/phrase.js";
import type { CheckContext } from "../context.js";
import { formatObject } from "../findings/finding.js";
import { inSteps } from "../findings/fix-steps.js";
import { changeIn, findOwnerOf, type ManagedSubject } from "./find.js";
import { adviseOnCreator, unlessOwnerCreates } from "./missing.js";
import { type FieldSetting, findOtherManager, listSettings } from "./settings.js";

/** These commands replace or inspect pods, and leave what a manifest says alone. */
const HARMLESS_VERBS = new Set(["rollout restart", "debug", "port-forward"]);
const DATA_KINDS = new Set(["ConfigMap", "Secret"]);

const isPhrase = (value: PhraseValue): value is Phrase => typeof value === "object";

const isHarmless = ({ verb, args = [] }: FixWrite): boolean =>
  HARMLESS_VERBS.has(verb) || args.includes("--subresource=status");

/** An upgrade applies the whole chart, so the storage gate protects the volumes first. A rehearsal has tried just that. */
const applying = ({ rehearsal }: CheckContext, step: Fix): Fix => (rehearsal ? step : editingManifests(step));

/** Whether the command only takes back a change, whatever the source says. */
const isReversal = ({ verb }: FixWrite, settings: readonly FieldSetting[]): boolean =>
  verb === "rollout undo" || settings.every(({ value }) => value === false);

const formatSetting = ({ path, value }: FieldSetting): string => `${path.join(".")}: ${JSON.stringify(value)}`;

function describeEdit({ subject, owner }: ManagedSubject, write: FixWrite, settings: readonly FieldSetting[]): Fix {
  const { source, apply } = owner;
  const object = formatObject(subject.ref);
  if (write.revision !== undefined)
    return advise`give ${object} the pod template of its revision ${write.revision} in ${source}, and ${apply}`;
  const values = DATA_KINDS.has(subject.ref.kind) ? [] : settings.filter(({ value }) => value !== undefined);
  if (values.length === 0) return changeIn(owner, subject.ref);
  return advise`set ${values.map(formatSetting).join(", ")} for ${object} in ${source}, and ${apply}`;
}

function changeAtSource(
  context: CheckContext,
  owned: ManagedSubject,
  step: Fix,
  command: Phrase,
  write: FixWrite,
): Fix {
  const { subject, owner } = owned;
  const replaceCommand = (words: Fix): Fix => ({
    ...step,
    values: step.values.map((value) => (value === command ? words : value)),
  });
  const settings = listSettings(subject, write);
  const manager = findOtherManager(subject.object, settings);
  if (manager && isReversal(write, settings)) return step;
  if (manager)
    return replaceCommand(
      advise`undo what ${manager} has changed in ${formatObject(subject.ref)}, which belongs to ${owner.name}`,
    );
  // Server-side apply cannot remove a field that it has not set, such as a default.
  if (settings.some(({ value }) => value === null))
    return inSteps([step, advise`make the same change in ${owner.source}, before that is applied again`]);
  return applying(context, replaceCommand(describeEdit(owned, write, settings)));
}

/** An object that is created by hand lacks the owner's marks, or has another field manager. */
function recreateFromSource({ subject: { ref }, owner }: ManagedSubject, { verb }: FixWrite): Fix {
  if (owner.renames) return changeIn(owner, ref);
  const object = formatObject(ref);
  const target = verb === "replace pending" ? say`${object} if it is still Pending` : object;
  return deleting([ref], advise`delete ${target}, and ${owner.apply}, so that ${owner.name} creates it again`);
}

/** `marked` is the step itself, or the command among its values. */
function reword(context: CheckContext, step: Fix, marked: Phrase, write: FixWrite): Fix {
  if (write.verb === "create") {
    const replacement = adviseOnCreator(context, write);
    return replacement ? applying(context, replacement) : unlessOwnerCreates(context, write, step);
  }
  const owned = isHarmless(write) ? undefined : findOwnerOf(context, write.object);
  if (!owned) return step;
  if (write.verb === "recreate" || write.verb === "replace pending")
    return applying(context, recreateFromSource(owned, write));
  return changeAtSource(context, owned, step, marked, write);
}

function rewordSteps(context: CheckContext, phrase: Phrase): Fix {
  const values = phrase.values.map((value) =>
    isPhrase(value) && !value.command ? rewordSteps(context, value) : value,
  );
  const step = { ...(phrase as Fix), values };
  const marked = [step, ...values.filter(isPhrase).filter(({ command }) => command)].find(({ writes }) => writes);
  return marked?.writes ? reword(context, step, marked, marked.writes) : step;
}

const listPhrases = (phrase: Phrase): Phrase[] => [phrase, ...phrase.values.filter(isPhrase).flatMap(listPhrases)];

/** Names the source of each object that a step without a command edits. A rehearsal names its file instead. */
function describeOwners(context: CheckContext, fix: Phrase): Phrase[] {
  const edited = context.rehearsal ? [] : listPhrases(fix).flatMap(({ edits }) => edits ?? []);
  return edited.flatMap((ref) => {
    const owner = findOwnerOf(context, ref)?.owner;
    return owner ? say`a change to ${formatObject(ref)} belongs in ${owner.source}` : [];
  });
}

export const respectOwners = (context: CheckContext, proposed: Phrase) => ({
  fix: rewordSteps(context, proposed),
  facts: describeOwners(context, proposed),
});
