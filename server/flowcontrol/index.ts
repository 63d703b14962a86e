/**
 * Priority and fairness: finds the flow schema and priority level of a request, and decides whether it may begin.
 * Source: apiserver pkg/util/flowcontrol apf_controller.go.
 */
import { flowSchema } from "../../api/kinds/flowcontrol/flowschema/index.js";
import { priorityLevelConfiguration } from "../../api/kinds/flowcontrol/prioritylevelconfiguration/index.js";
import { storagePrefix } from "../../api/kinds/kind.js";
import type { Store } from "../../storage/store.js";
import type { AuthorizationAttributes } from "../auth/authorizer.js";
import type { UserInfo } from "../auth/user.js";
import type { StreamClock } from "../transport/stream-clock.js";
import { computeSeats, type FlowConfig, type FlowSchemaConfig, getFlowConfig, type LevelConfig } from "./config.js";
import { PriorityLevel } from "./level.js";
import { type FlowRule, matchesSubject, ruleMatchesRequest } from "./rules.js";

const ADJUSTMENT_PERIOD_MS = 10_000;
/** The number of users whose rules are cached. */
const MAX_CACHED_USERS = 500;

interface FlowCandidate {
  readonly schema: FlowSchemaConfig;
  readonly rule: FlowRule;
}

export class FlowControl {
  /** Cleared whenever the configuration changes. */
  private cachedConfig: FlowConfig | undefined;
  private readonly candidatesByUser = new Map<
    string,
    { readonly groups: readonly string[]; readonly candidates: readonly FlowCandidate[] }
  >();
  /** The priority levels by name, created on first use. */
  private readonly levels = new Map<string, PriorityLevel>();
  private isWatching = false;
  private lastAdjusted = 0;
  private timer: unknown;

  constructor(
    private readonly store: Store,
    private readonly clock: StreamClock,
  ) {}

  /**
   * Finds the flow schema of a request. `getAttributes` is called only if needed: most schemas match all requests of a
   * user.
   */
  classify(user: UserInfo, getAttributes: () => AuthorizationAttributes): FlowSchemaConfig {
    const { schemas } = this.config;
    for (const { schema, rule } of this.rulesFor(user, schemas)) {
      if (rule.matchesAllRequests || ruleMatchesRequest(rule, getAttributes())) return schema;
    }
    return schemas.find(({ name }) => name === "catch-all") as FlowSchemaConfig;
  }

  getLevel({ name, spec }: LevelConfig): PriorityLevel {
    let level = this.levels.get(name);
    if (!level) {
      level = new PriorityLevel(name, this.clock, () => this.scheduleRebalancing());
      const seatsWithoutDemand = this.config.idleSeatsByLevel.get(name) ?? 0;
      level.configure(spec, seatsWithoutDemand);
      this.levels.set(name, level);
    }
    return level;
  }

  /** Returns all priority levels, sorted by name. This includes deleted levels that still have requests. */
  get allLevels(): readonly PriorityLevel[] {
    // Create the configured levels that have not been used yet.
    for (const level of this.config.levels.values()) this.getLevel(level);
    return [...this.levels.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** The lower, nominal and upper concurrency limits of each configured priority level. */
  get bounds(): readonly Pick<LevelConfig, "name" | "bounds">[] {
    return [...this.config.levels.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** Whether the level is still configured. A deleted level remains until its requests have ended. */
  isConfigured({ name }: PriorityLevel): boolean {
    return this.config.levels.has(name);
  }

  /** Returns the rules that can match a user's requests, in order. They are cached until flow schemas change. */
  private rulesFor(user: UserInfo, schemas: readonly FlowSchemaConfig[]): readonly FlowCandidate[] {
    const { name, groups } = user;
    const cached = this.candidatesByUser.get(name);
    if (cached?.groups.length === groups.length && cached.groups.every((group, i) => group === groups[i]))
      return cached.candidates;

    const all = schemas.flatMap((schema) =>
      schema.rules.filter((rule) => matchesSubject(rule, user)).map((rule) => ({ schema, rule })),
    );
    // Rules after one that matches every request can never apply.
    const matchAllIndex = all.findIndex(({ rule }) => rule.matchesAllRequests);
    const candidates = matchAllIndex < 0 ? all : all.slice(0, matchAllIndex + 1);

    if (this.candidatesByUser.size >= MAX_CACHED_USERS) this.candidatesByUser.clear();
    this.candidatesByUser.set(name, { groups, candidates });
    return candidates;
  }

  private get config(): FlowConfig {
    this.cachedConfig ??= this.loadConfig();
    return this.cachedConfig;
  }

  /** Starts clearing the caches whenever a flow schema or priority level changes. */
  private watchConfig(): void {
    this.isWatching = true;
    const onEvents = (): void => {
      this.cachedConfig = undefined;
      this.candidatesByUser.clear();
    };
    for (const kind of [flowSchema, priorityLevelConfiguration]) {
      this.store.watch({ prefix: storagePrefix(kind), afterRevision: this.store.revision, onEvents });
    }
  }

  private loadConfig(): FlowConfig {
    if (!this.isWatching) this.watchConfig();
    const schemas = this.store.list(storagePrefix(flowSchema)).entries;
    const levels = this.store.list(storagePrefix(priorityLevelConfiguration)).entries;
    const config = getFlowConfig(schemas, levels);
    if (this.levels.size > 0) this.allocateSeats(config);
    return config;
  }

  /** Sets the seats of each level. A deleted level keeps its seats until it is idle. */
  private allocateSeats({ levels }: FlowConfig): void {
    const demandByLevel = new Map([...this.levels].map(([name, { demand }]) => [name, demand]));
    const seats = computeSeats(levels, demandByLevel);
    for (const [name, level] of this.levels) {
      const config = levels.get(name);
      if (config) level.configure(config.spec, seats.get(name) ?? 0);
      else if (level.isIdle) this.levels.delete(name);
    }
  }

  /**
   * Schedules the next redistribution of seats (concurrent requests) among the priority levels. It repeats for as long
   * as any level has demand.
   */
  private scheduleRebalancing(): void {
    if (this.timer !== undefined) return;
    this.timer = this.clock.setTimeout(() => {
      this.timer = undefined;
      const now = this.clock.now();
      const periods = Math.max(1, Math.floor((now - this.lastAdjusted) / ADJUSTMENT_PERIOD_MS));
      this.lastAdjusted = now;
      for (const { demand } of this.levels.values()) demand.endPeriod(now, periods);
      this.allocateSeats(this.config);
      if ([...this.levels.values()].some(({ demand }) => !demand.isIdle)) this.scheduleRebalancing();
    }, ADJUSTMENT_PERIOD_MS);
  }
}
