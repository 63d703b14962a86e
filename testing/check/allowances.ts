/** Matches the names of `--allow-removal` and of its trailer with what upgrades remove. Pure. */
import path from "node:path";
import { commandLine } from "../../client/explanations/commands.js";
import { formatList, formatTarget } from "../../diagnosis/findings/finding.js";
import type { Removal } from "./removals.js";
import type { RenderedUnit } from "./types.js";

export const REMOVAL_TRAILER = "Allow-Removal";

export interface RemovalAllowance {
  /** `[PATH:][NAMESPACE/]TYPE/NAME`, or a deleted folder. */
  readonly name: string;
  readonly source: "flag" | "trailer";
  /** The folder that a path in the name is relative to. */
  readonly base: string;
}

interface UnitRemovals {
  readonly unit: RenderedUnit;
  readonly removals: readonly Removal[];
}

interface PlacedRemoval {
  readonly unit: RenderedUnit;
  readonly removal: Removal;
}

/** The spellings of kubectl. Advice uses the first. */
const TYPES: ReadonlyMap<string, readonly string[]> = new Map([
  ["PersistentVolumeClaim", ["pvc", "persistentvolumeclaim", "persistentvolumeclaims"]],
  ["PersistentVolume", ["pv", "persistentvolume", "persistentvolumes"]],
  ["CustomResourceDefinition", ["crd", "crds", "customresourcedefinition", "customresourcedefinitions"]],
  ["Namespace", ["namespace", "namespaces", "ns"]],
]);

/** Returns undefined if it names no object. */
function parseName({ name: text, base }: RemovalAllowance) {
  const [, place, namespace, type = "", name] = /^(?:(.+):)?(?:([^/:]+)\/)?([^/:]+)\/([^/:]+)$/.exec(text) ?? [];
  const kind = [...TYPES].find(([, spellings]) => spellings.includes(type.toLowerCase()))?.[0];
  return kind ? { place: place && path.resolve(base, place), namespace, kind, name } : undefined;
}

const folderOf = ({ name, base }: RemovalAllowance): string => path.resolve(base, name);

/** The absolute path that an allowance is limited to, if any. */
export function placeOf(allowance: RemovalAllowance): string | undefined {
  const parsed = parseName(allowance);
  return parsed ? parsed.place : folderOf(allowance);
}

/** The claims of a template share one name. */
export const groupNameOf = ({ object, template }: Removal): string =>
  template ? `${template.name}-${template.set.name}` : object.name;

/** Returns the removals that a name matches, with one list for each place. */
function match(allowance: RemovalAllowance, all: readonly PlacedRemoval[]): PlacedRemoval[][] {
  const wanted = parseName(allowance);
  if (!wanted) return [];
  const candidates = all.filter(
    ({ unit, removal: { object } }) =>
      object.kind === wanted.kind &&
      (!wanted.place || wanted.place === unit.absolutePath) &&
      (!wanted.namespace || wanted.namespace === object.namespace),
  );
  const scopeOf = ({ unit, removal }: PlacedRemoval): string => `${unit.absolutePath}:${removal.object.namespace}`;
  return [...Map.groupBy(candidates, scopeOf).values()].flatMap((neighbours) => {
    // A claim has no other name, whereas a template can be named with its StatefulSet.
    const exact = neighbours.filter(({ removal }) => removal.object.name === wanted.name);
    if (exact.length > 0) return [exact];
    const named = neighbours.filter(({ removal }) =>
      [removal.template?.name, groupNameOf(removal)].includes(wanted.name),
    );
    return [...Map.groupBy(named, ({ removal }) => groupNameOf(removal)).values()];
  });
}

const formatAllowance = ({ name, source }: Pick<RemovalAllowance, "name" | "source">): string =>
  source === "flag" ? commandLine("--allow-removal", name) : `${REMOVAL_TRAILER}: ${name}`;

const pathFor = (
  { path: shown, absolutePath, repository }: RenderedUnit,
  source: RemovalAllowance["source"],
): string =>
  source === "trailer" && repository ? path.relative(repository, absolutePath).replaceAll(path.sep, "/") || "." : shown;

function advise(nameFor: (source: RemovalAllowance["source"]) => string): string {
  const [flag, trailer] = (["flag", "trailer"] as const).map((source) =>
    formatAllowance({ name: nameFor(source), source }),
  );
  return `if you intend this, pass ${flag}, or, against a Git revision, add the trailer "${trailer}" to a commit`;
}

export class Allowances {
  private readonly all: readonly PlacedRemoval[];
  private readonly allowed = new Map<Removal | RenderedUnit, RemovalAllowance>();
  private readonly ambiguities = new Map<RenderedUnit, string>();
  private readonly unused: RemovalAllowance[] = [];

  constructor(
    allowances: readonly RemovalAllowance[],
    private readonly units: readonly UnitRemovals[],
  ) {
    this.all = units.flatMap(({ unit, removals }) => removals.map((removal) => ({ unit, removal })));
    const distinct = new Map(allowances.map((each) => [JSON.stringify(each), each]));
    for (const allowance of distinct.values()) this.apply(allowance);
  }

  covers = (removal: Removal): boolean => this.allowed.has(removal);

  coversFolder = (unit: RenderedUnit): boolean => this.allowed.has(unit);

  findAmbiguity = (unit: RenderedUnit): string | undefined => this.ambiguities.get(unit);

  listUnused = (): string[] =>
    this.unused.map(
      (each) => `${formatAllowance(each)} matches no claim, volume, CRD, Namespace or folder that the upgrade removes`,
    );

  listFor(unit: RenderedUnit): { what: string; by: string }[] {
    const ofFolder = this.allowed.get(unit);
    const removals = this.all.filter((placed) => placed.unit === unit).map(({ removal }) => removal);
    if (ofFolder && removals.length === 0) return [{ what: unit.path, by: formatAllowance(ofFolder) }];
    return removals.flatMap((removal) => {
      const allowance = this.allowed.get(removal) ?? ofFolder;
      return allowance ? [{ what: formatTarget(removal.object), by: formatAllowance(allowance) }] : [];
    });
  }

  adviseOnFolder = (unit: RenderedUnit): string => advise((source) => pathFor(unit, source));

  adviseOn = (unit: RenderedUnit, removal: Removal): string =>
    advise((source) => this.nameOf({ unit, removal }, source));

  private apply(allowance: RemovalAllowance): void {
    const deleted = this.units.filter(({ unit }) => unit.deletedFolders?.includes(folderOf(allowance)));
    for (const { unit } of deleted) this.allowed.set(unit, allowance);
    if (deleted.length > 0) return;

    const places = match(allowance, this.all);
    if (places.length === 0) this.unused.push(allowance);
    else if (places.length === 1) for (const { removal } of places[0]) this.allowed.set(removal, allowance);
    else {
      const names = places.map(([first]) => this.nameOf(first, allowance.source));
      const reason = `${formatAllowance(allowance)} matches in ${places.length} places\nName each one that you mean: ${formatList(names)}`;
      for (const [{ unit }] of places) this.ambiguities.set(unit, reason);
    }
  }

  /** Returns the shortest name that matches in this place only. */
  private nameOf({ unit, removal }: PlacedRemoval, source: RemovalAllowance["source"]): string {
    const { kind, namespace } = removal.object;
    const short = `${TYPES.get(kind)?.[0]}/${groupNameOf(removal)}`;
    const qualified = namespace ? `${namespace}/${short}` : short;
    const isUnique = (name: string): boolean => match({ name, source, base: "" }, this.all).length === 1;
    return [short, qualified].find(isUnique) ?? `${pathFor(unit, source)}:${qualified}`;
  }
}
