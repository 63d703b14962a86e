/** Summarizes what a run has done to its objects. Everything here is pure. */
import {
  comparableFields,
  differingPaths,
  type IsIgnored,
  type WrittenKind,
  type WrittenObject,
  withPlaceholders,
} from "./fields.js";
import { findUnhealthyFields } from "./health.js";
import { nameObject, withPatterns } from "./names.js";
import { type FieldTokens, hashesOf, type RunTokens, tokensOf } from "./shared-values.js";

export interface ObjectTrace extends WrittenKind {
  readonly first: WrittenObject | undefined;
  last: WrittenObject | undefined;
  /** The object's kind and name, with `*` for the generated parts. */
  readonly pattern: string;
  /** The fields that the operator has written. */
  readonly written: Set<string>;
  /** If not, only the fields that the operator has written are compared, as on the pods of a Deployment. */
  isCompared: boolean;
  /** The version that the operator's first update has changed. */
  beforeOperator?: WrittenObject;
  wasDeletedByUser?: boolean;
}

/** What a run did to an object. All runs of a step begin with the same objects, so only changes need comparing. */
export interface ObjectOutcome extends WrittenKind {
  readonly existed: boolean;
  readonly fate: "absent" | "kept" | "created" | "replaced" | "removed" | "terminating";
  readonly changes: ReadonlyMap<string, { readonly from: string | undefined; readonly to: string | undefined }>;
  readonly isUnready: boolean;
  /** The fields by which a custom resource says that it is unhealthy, with their values. */
  readonly unhealthy: ReadonlyMap<string, string>;
}

export interface RunOutcome {
  /** The objects by name. The pattern of a generated name can have several. */
  readonly objects: ReadonlyMap<string, readonly ObjectOutcome[]>;
  readonly tokens: RunTokens;
  /** The commands that the operator ran in pods, and other actions that leave no state, as sentences. */
  readonly commands: ReadonlySet<string>;
  /** The containers whose configuration has changed since they started, as sentences. */
  readonly outdated: ReadonlySet<string>;
  /** Destructive events, which count even if the final state hides them. */
  readonly incidents: ReadonlySet<string>;
  /** Why the run did not come to a regular end. */
  readonly trouble?: string | undefined;
}

function fateOf(first: WrittenObject | undefined, last: WrittenObject | undefined): ObjectOutcome["fate"] {
  if (!last) return first ? "removed" : "absent";
  if (last.metadata.deletionTimestamp) return "terminating";
  if (!first) return "created";
  return first.metadata.uid === last.metadata.uid ? "kept" : "replaced";
}

/** Returns the changes with their exact values. */
function summarizeObject(object: ObjectTrace, isIgnored: IsIgnored): ObjectOutcome {
  const { kind, isCustom, last, written, isCompared } = object;
  const first = isCompared ? object.first : object.beforeOperator;
  const [before, after] = [first, last].map((version) => comparableFields(object, version, written));
  const counts = (path: string): boolean => !isIgnored(kind, path) && (isCompared || written.has(path));
  const paths = last ? differingPaths(before, after).filter(counts) : [];
  return {
    kind,
    isCustom,
    existed: first !== undefined,
    fate: fateOf(first, last),
    changes: new Map(paths.map((path) => [path, { from: before.get(path), to: after.get(path) }])),
    isUnready: !isCustom && after.get("status.ready") === "false" && counts("status.ready"),
    unhealthy: findUnhealthyFields(isCustom ? [...after].filter(([path]) => counts(path)) : []),
  };
}

function normalizeChanges({ changes }: ObjectOutcome, normalize: (text: string) => string): ObjectOutcome["changes"] {
  const normalized = new Map<string, { from: string | undefined; to: string | undefined }>();
  const values = [...changes].map(([path, { from, to }]) => ({
    path: normalize(path),
    from,
    to: to && (/resourceVersion$/i.test(path) ? "<version>" : normalize(to)),
  }));
  // Generated names as keys give several fields the same path. Sorting makes their order irrelevant.
  for (const { path, from, to } of values.sort((a, b) => ((a.to ?? "") < (b.to ?? "") ? -1 : 1))) {
    const earlier = normalized.get(path)?.to;
    normalized.set(path, { from, to: earlier ? `${earlier}, ${to}` : to });
  }
  return normalized;
}

/** Lists the new strings in an object, with a Secret's data decoded. Other objects can refer to its name and UID. */
function newTextsOf({ kind, fate, changes }: ObjectOutcome, last: WrittenObject | undefined): [string, string][] {
  const texts = [...changes].flatMap(([path, { to }]): [string, string][] => {
    if (!to?.startsWith('"')) return [];
    const text: string = JSON.parse(to);
    return [[path, kind === "Secret" && path.startsWith("data.") ? Buffer.from(text, "base64").toString() : text]];
  });
  if (fate === "created" || fate === "replaced")
    texts.push(["metadata.name", last?.metadata.name ?? ""], ["metadata.uid", last?.metadata.uid ?? ""]);
  return texts;
}

/** `generated` has the patterns of the names that this run has generated. */
export function summarizeObjects(
  traces: Iterable<ObjectTrace>,
  isIgnored: IsIgnored,
  generated: ReadonlyMap<string, string>,
): Pick<RunOutcome, "objects" | "tokens"> {
  const normalize = (text: string): string => withPlaceholders(withPatterns(text, generated));
  const objects = new Map<string, ObjectOutcome[]>();
  const tokens = new Map<string, FieldTokens>();
  for (const trace of traces) {
    const { kind, first, last, pattern, isCompared, written } = trace;
    const hasOutcome = isCompared ? (first ?? last) : last && written.size > 0;
    if (!hasOutcome || isIgnored(kind, "")) continue;
    const subject = first && isCompared ? nameObject(kind, first.metadata.namespace, first.metadata.name) : pattern;
    const outcome = summarizeObject(trace, isIgnored);
    objects.set(subject, [
      ...(objects.get(subject) ?? []),
      { ...outcome, changes: normalizeChanges(outcome, normalize) },
    ]);
    for (const [path, text] of newTextsOf(outcome, last)) {
      const field = normalize(path);
      const place: FieldTokens = tokens.get(`${subject}: ${field}`) ?? { subject, field, values: [] };
      const words = tokensOf(text);
      place.values.push(kind === "Secret" && words.includes(text) ? [...words, ...hashesOf(text)] : words);
      tokens.set(`${subject}: ${field}`, place);
    }
  }
  return { objects, tokens };
}
