/**
 * Compiles FlowSchemas and PriorityLevelConfigurations for request classification. A "seat" is the capacity for one
 * concurrent request.
 */
import { MANDATORY_LEVELS, MANDATORY_SCHEMAS } from "../../api/kinds/flowcontrol/bootstrap.js";
import { flowSchema } from "../../api/kinds/flowcontrol/flowschema/index.js";
import { priorityLevelConfiguration } from "../../api/kinds/flowcontrol/prioritylevelconfiguration/index.js";
import type { Kind } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { FlowSchemaSpec, PriorityLevelConfigurationSpec } from "../../api/kinds/schema/api/flowcontrol.v1.js";
import type { KeyValue } from "../../storage/store.js";
import { decodeEntry } from "../objects/entries.js";
import { compileFlowRules, type FlowRule } from "./rules.js";
import { allocateSeats, computeSeatBounds, type SeatBounds, type SeatDemand } from "./shares.js";

export interface FlowSchemaConfig {
  readonly name: string;
  readonly uid: string;
  readonly precedence: number;
  readonly rules: readonly FlowRule[];
  /** How requests are divided into flows: `ByUser` or `ByNamespace`. */
  readonly distinguisherMethod: string | undefined;
  readonly level: LevelConfig;
}

export interface LevelConfig {
  readonly name: string;
  readonly uid: string;
  readonly spec: PriorityLevelConfigurationSpec;
  readonly bounds: SeatBounds;
}

export interface FlowConfig {
  /** The flow schemas in matching order. */
  readonly schemas: readonly FlowSchemaConfig[];
  readonly levels: ReadonlyMap<string, LevelConfig>;
  /** Each level's seat allocation when there is no demand. */
  readonly idleSeatsByLevel: ReadonlyMap<string, number>;
}

interface FlowObject<S> {
  readonly name: string;
  readonly uid: string;
  readonly spec: S;
}

/** Decodes the stored objects of a kind, and adds any missing mandatory objects. */
function decodeWithMandatory<S>(
  entries: readonly KeyValue[],
  kind: Kind<ApiObject & { spec: S }>,
  mandatory: Readonly<Record<string, S>>,
): FlowObject<S>[] {
  const storedObjects = entries.map((entry): FlowObject<S> => {
    const { metadata, spec } = decodeEntry(entry, kind);
    return { name: metadata.name ?? "", uid: metadata.uid ?? "", spec };
  });
  const missing = Object.entries(mandatory).filter(([name]) => !storedObjects.some((object) => object.name === name));
  return [...storedObjects, ...missing.map(([name, spec]) => ({ name, uid: "", spec }))];
}

const NO_DEMAND: SeatDemand = { peak: 0, smoothed: 0 };
const NO_SEATS: SeatBounds = { nominal: 0, least: 0, most: 0 };

/**
 * Divides the server's seats among the priority levels according to their demand. Both maps and the result are keyed by
 * level name. A level that is absent from `demands` counts as idle.
 */
export function computeSeats(
  levels: FlowConfig["levels"],
  demands: ReadonlyMap<string, SeatDemand>,
): Map<string, number> {
  const allLevels = [...levels.values()];
  const limitedLevels = allLevels.filter(({ spec }) => spec.type !== "Exempt");
  const exemptBounds = allLevels.find(({ spec }) => spec.type === "Exempt")?.bounds ?? NO_SEATS;
  const seats = allocateSeats(
    limitedLevels.map(({ name, bounds }) => {
      const { peak, smoothed } = demands.get(name) ?? NO_DEMAND;
      return { ...bounds, peak, smoothed };
    }),
    { ...exemptBounds, peak: 0 },
  );
  return new Map(limitedLevels.map(({ name }, i) => [name, seats[i]]));
}

function compileFlowConfig(schemas: readonly KeyValue[], levelEntries: readonly KeyValue[]): FlowConfig {
  const levelObjects = decodeWithMandatory<PriorityLevelConfigurationSpec>(
    levelEntries,
    priorityLevelConfiguration,
    MANDATORY_LEVELS,
  );
  const bounds = computeSeatBounds(levelObjects.map(({ spec }) => spec));
  const levels = new Map(
    levelObjects.map((object, i): [string, LevelConfig] => [object.name, { ...object, bounds: bounds[i] }]),
  );

  const sorted = decodeWithMandatory<FlowSchemaSpec>(schemas, flowSchema, MANDATORY_SCHEMAS)
    .flatMap(({ name, uid, spec }): FlowSchemaConfig[] => {
      const level = levels.get(spec.priorityLevelConfiguration.name);
      if (!level) return [];
      const { matchingPrecedence: precedence = 0, distinguisherMethod } = spec;
      return [
        { name, uid, precedence, rules: compileFlowRules(spec), distinguisherMethod: distinguisherMethod?.type, level },
      ];
    })
    .sort((a, b) => a.precedence - b.precedence || (a.name < b.name ? -1 : 1));
  return { schemas: sorted, levels, idleSeatsByLevel: computeSeats(levels, new Map()) };
}

/**
 * Caches each compiled configuration under the first of its store entries. A forked cluster shares its parent's
 * entries, and can therefore reuse the configuration.
 */
const configCache = new WeakMap<KeyValue, { readonly entries: readonly KeyValue[]; readonly config: FlowConfig }>();

export function getFlowConfig(schemas: readonly KeyValue[], levels: readonly KeyValue[]): FlowConfig {
  const entries = [...schemas, ...levels];
  const [first] = entries;
  const cached = first && configCache.get(first);
  if (cached?.entries.length === entries.length && cached.entries.every((entry, i) => entry === entries[i]))
    return cached.config;
  const config = compileFlowConfig(schemas, levels);
  if (first) configCache.set(first, { entries, config });
  return config;
}
