/** Recognizes the names that differ from run to run, and gives them a pattern such as `backup-*`. Everything here is pure. */
import { COMPACT_TIME, hasGeneratedName, type WrittenObject, withPlaceholders } from "./fields.js";

export interface KindAndName {
  readonly kind: string;
  readonly name: string;
}

export interface KnownNames {
  /** The patterns of the names that the operator makes up in this step. */
  readonly patterns: readonly KindAndName[];
  /** The names that all clean runs create. They are not generated, even if they fit a pattern. */
  readonly fixed: ReadonlySet<string>;
  /** The patterns of the names that earlier steps have generated, by name. */
  readonly inherited: ReadonlyMap<string, string>;
}

export const NO_NAMES: KnownNames = { patterns: [], fixed: new Set(), inherited: new Map() };

/** Splits a name into its words, with the separators between them. */
const partsOf = (name: string): string[] => name.split(/([-.])/);
const keyOf = ({ kind, name }: KindAndName): string => `${kind} ${name}`;

/** Replaces the parts of a name that are known to be generated, without a comparison of runs. */
export function stemOf(object: WrittenObject): string {
  const { name = "", generateName, labels } = object.metadata;
  const stem = hasGeneratedName(object) ? `${generateName}*` : name;
  const revision = labels?.["pod-template-hash"];
  return withPlaceholders(revision ? stem.replace(`-${revision}-`, "-") : stem).replace(COMPACT_TIME, "*");
}

/** Takes the stems of each clean run's new objects. A pattern counts only if it stands for an object in every run. */
export function learnNames(runs: readonly (readonly KindAndName[])[], { inherited }: KnownNames): KnownNames {
  const isInAll = (sets: readonly ReadonlySet<string>[], item: KindAndName): boolean =>
    sets.every((set) => set.has(keyOf(item)));
  const keysOf = (items: readonly KindAndName[]): Set<string> => new Set(items.map(keyOf));

  const names = runs.map(keysOf);
  const varying = runs.map((run) => run.filter((item) => !isInAll(names, item)));
  const words = varying.map((run) =>
    keysOf(run.flatMap(({ kind, name }) => partsOf(name).map((name) => ({ kind, name })))),
  );
  const generalize = ({ kind, name }: KindAndName): KindAndName => ({
    kind,
    name: partsOf(name)
      .map((part) => (isInAll(words, { kind, name: part }) ? part : "*"))
      .join(""),
  });
  const candidates = varying.map((run) => run.map(generalize));
  const candidateKeys = candidates.map(keysOf);
  return {
    patterns: candidates[0].filter((pattern) => isInAll(candidateKeys, pattern)),
    fixed: keysOf(runs[0].filter((item) => isInAll(names, item))),
    inherited,
  };
}

/** Returns the pattern of a new object's stem, or the stem itself if it has none. */
export function patternOf({ patterns, fixed }: KnownNames, stem: KindAndName): string {
  if (fixed.has(keyOf(stem))) return stem.name;
  const parts = partsOf(stem.name);
  const fits = (pattern: readonly string[]): boolean =>
    pattern.length === parts.length && pattern.every((part, i) => part === "*" || part === parts[i]);
  return patterns.find(({ kind, name }) => kind === stem.kind && fits(partsOf(name)))?.name ?? stem.name;
}

/** Replaces each generated name in a text with its pattern. */
export const withPatterns = (text: string, patterns: ReadonlyMap<string, string>): string =>
  patterns.size === 0 ? text : text.replace(/[a-z\d][a-z\d-]*/g, (word) => patterns.get(word) ?? word);

export const nameObject = (kind: string, namespace = "", name = ""): string =>
  `${kind} ${namespace && `${namespace}/`}${name}`;
