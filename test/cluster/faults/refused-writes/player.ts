/** Plays the steps of a scenario in forks, records the writes of each component, and refuses one of them. */
import type { ResourceRef } from "../../../../client/client.js";
import { manualClock } from "../../../../client/clock/clock.js";
import type { Clock } from "../../../../client/component/types.js";
import type { Controller } from "../../../../client/controller/types.js";
import { type ClientCall, type ClientInterceptor, interceptClient } from "../../../../client/interceptor.js";
import { type Cluster, type ClusterOptions, startCluster } from "../../../../cluster/index.js";
import { LAUNCHER_SETTINGS, type LauncherOptions } from "../../../../cluster/options/launcher-settings.js";
import { createFaultError } from "../../../../server/faults/errors.js";
import { settledFork } from "../../../support/fresh-cluster.js";
import { describeObject, difference } from "./state.js";

export type Step = (cluster: Cluster) => Promise<unknown>;

export interface Scenario {
  readonly name: string;
  /** The components whose writes are refused. Each of them must write. */
  readonly components: readonly string[];
  readonly options?: ClusterOptions;
  /** Runs once, and none of its writes is refused. */
  readonly setup?: readonly Step[];
  readonly steps: Readonly<Record<string, Step>>;
  /** How far the clock advances after each step. */
  readonly advanceMs?: number;
}

interface Write {
  readonly component: string;
  /** Such as `kubelet: update pods/status #2`, for the second such write of a step. */
  readonly id: string;
}

interface Refusal extends Write {
  readonly code: number;
  /** Also refuses the next writes of that kind until the clock moves, so that only a timer can repair the damage. */
  readonly lasts: boolean;
}

const REFUSALS = [409, 500].flatMap((code) => [false, true].map((lasts) => ({ code, lasts })));
/** A component that is refused this often at one instant does not wait for the clock. */
const MAX_REFUSALS = 50;

const DEFAULT_ADVANCE_MS = 15_000;

/** One attempt at a step. */
class Attempt {
  readonly writes: Write[] = [];
  readonly resources = new Map<string, ResourceRef>();
  private readonly counts = new Map<string, number>();

  private first: { readonly kind: string; readonly at: number } | undefined;
  refusedCount = 0;

  constructor(private readonly refusal?: Refusal) {}

  /** Throws the error of an injected fault if this is the write to refuse. */
  observe(component: string, ref: ResourceRef, call: ClientCall, now: number): void {
    const { verb, namespace, name = "", subresource = "" } = call;
    // As in Kubernetes, an Event that the server refuses is lost.
    if (verb === "get" || verb === "list" || ref.resource === "events") return;
    const kind = `${component}: ${verb} ${ref.resource}${subresource && `/${subresource}`}`;
    const count = (this.counts.get(kind) ?? 0) + 1;
    const id = `${kind} #${count}`;
    this.counts.set(kind, count);
    this.writes.push({ component, id });
    // Reviews are not stored, and a step may delete the definition of a custom resource.
    if (!ref.resource.endsWith("reviews") && ref.group !== "example.com") this.resources.set(ref.resource, ref);

    if (!this.refusal || this.refusedCount === (this.refusal.lasts ? MAX_REFUSALS : 1)) return;
    if (id === this.refusal.id) this.first = { kind, at: now };
    if (this.first?.kind !== kind || this.first.at !== now) return;
    this.refusedCount++;
    throw createFaultError({ error: this.refusal.code }, { ...ref, verb, namespace, name, subresource, user: "" });
  }
}

const readState = (cluster: Cluster, { resources }: Attempt): string[] =>
  [...resources].flatMap(([name, ref]) =>
    cluster.informers
      .informer(ref)
      .list()
      .flatMap((object) => describeObject(name, object)),
  );

export class Player {
  /** The names of all components that have started. */
  readonly components = new Set<string>();
  /** Only one cluster is active at a time, because the clocks of the others stand still. */
  private attempt: Attempt | undefined;

  start(options?: ClusterOptions): Promise<Cluster> {
    const allOptions: LauncherOptions = {
      // A full hour keeps schedules the same, and the CA is valid only around the real date.
      clock: manualClock(new Date().setUTCMinutes(60, 0, 0)),
      seed: 1,
      nodes: 1,
      dnsPort: false,
      environment: "none",
      shortestStopMs: 0,
      ...options,
      [LAUNCHER_SETTINGS]: { controlPlaneNodes: ["control-plane"], wrapComponent: (component) => this.wrap(component) },
    };
    return startCluster(allOptions);
  }

  private wrap(component: Controller): Controller {
    this.components.add(component.name);
    const interceptor = (clock: Clock): ClientInterceptor => ({
      isIdle: false,
      intercept: async ({ ref }, call, run) => {
        this.attempt?.observe(component.name, ref, call, clock.now());
        return run();
      },
    });
    return {
      ...component,
      start: (ctx) => component.start({ ...ctx, client: interceptClient(ctx.client, interceptor(ctx.clock), "", "") }),
    };
  }

  private async playInFork(origin: Cluster, step: Step, attempt: Attempt): Promise<Cluster> {
    const fork = await settledFork(origin);
    this.attempt = attempt;
    await step(fork);
    this.attempt = undefined;
    return fork;
  }

  /** Plays a step cleanly, and then once for each refusal. Returns the clean fork, for the next step. */
  private async tryStep(origin: Cluster, step: Step, isRefused: (component: string) => boolean) {
    const clean = new Attempt();
    const next = await this.playInFork(origin, step, clean);
    const expected = readState(next, clean);
    const writes = clean.writes.filter(({ component }) => isRefused(component));
    const problems: string[] = [];
    for (const refusal of writes.flatMap((write) => REFUSALS.map((how) => ({ ...write, ...how })))) {
      const attempt = new Attempt(refusal);
      const fork = await this.playInFork(origin, step, attempt);
      const lines = difference(expected, readState(fork, clean));
      // Batching can merge later writes of a kind, but never avoids the first.
      if (attempt.refusedCount === 0 && refusal.id.endsWith("#1")) lines.unshift("The write did not happen.");
      if (attempt.refusedCount === MAX_REFUSALS) lines.unshift("It retries without waiting for the clock.");
      const title = `${refusal.lasts ? "a lasting" : "one"} ${refusal.code} for ${refusal.id}`;
      if (lines.length > 0) problems.push([title, ...lines.slice(0, 4)].join("\n  "));
      await fork.stop();
    }
    return { next, writes, problems };
  }

  /** Returns the writes that were refused, and a description of each refusal that changed the outcome of its step. */
  async play(scenario: Scenario, isRefused: (component: string) => boolean) {
    const { options, setup = [], steps, advanceMs = DEFAULT_ADVANCE_MS } = scenario;
    const withAdvance =
      (step: Step): Step =>
      (cluster) =>
        step(cluster).then(() => cluster.time.advance(advanceMs));
    const root = await this.start(options);
    const writes: Write[] = [];
    const problems: string[] = [];
    try {
      for (const step of setup) await withAdvance(step)(root);
      let origin = root;
      for (const [name, step] of Object.entries(steps)) {
        const result = await this.tryStep(origin, withAdvance(step), isRefused);
        if (result.writes.length === 0) problems.push(`${name}: there is no write to refuse`);
        writes.push(...result.writes);
        problems.push(...result.problems.map((problem) => `${name}: ${problem}`));
        origin = result.next;
      }
    } finally {
      await root.stop();
    }
    return { writes, problems };
  }
}
