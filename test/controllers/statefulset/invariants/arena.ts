/**
 * Runs one StatefulSet on the real pipeline and store. The test plays the kubelet and the garbage collector, and
 * checks the invariants after every step.
 */

import { storagePrefix } from "../../../../api/kinds/kind.js";
import type { KubeObject } from "../../../../api/kinds/object.js";
import { createControllerContext, silentLog } from "../../../../client/controller/context.js";
import { createEventNameGenerator } from "../../../../client/events/names.js";
import { formatTimestamp } from "../../../../client/helpers/time.js";
import { createClient, createInformers } from "../../../../client/index.js";
import { statefulSetController } from "../../../../controllers/statefulset/index.js";
import { decodeEntry } from "../../../../server/objects/entries.js";
import { createPipeline, type PipelineOptions, type TestPipeline } from "../../../server/pipeline/test-pipeline.js";
import { type Fault, type Write, watched } from "./faults.js";
import { checkState, checkWrite, complete, isReady, type View } from "./rules.js";

/** An image that never starts. */
export const BROKEN = "broken";
type Resource = "pods" | "persistentvolumeclaims" | "controllerrevisions" | "statefulsets";
/**
 * The set counts as settled after this many retries without a change. The controller retries forever if an unrelated
 * pod has the name.
 */
const MAX_IDLE_RETRIES = 8;

interface Incarnation {
  dead: boolean;
  stop(): void;
  idle(): Promise<void>;
}

/** Something the kubelet or the garbage collector has to do. */
interface Task {
  readonly what: string;
  run(): Promise<unknown>;
}

interface ArenaOptions {
  /** Default: a store in memory. */
  readonly file?: string;
  /** Evaluates each write once, as in production, instead of twice. For runs that repeat the writes of another run. */
  readonly decidesOnce?: boolean;
}

const pipelineOptions = ({ file, decidesOnce }: ArenaOptions): PipelineOptions => ({
  file,
  ...(decidesOnce ? { store: (store) => store } : {}),
});

export class Arena {
  /** The number of invariant checks so far: one for each action of the test and each write of the controller. */
  steps = 0;
  /** Writes of the controller so far, failed ones too. */
  writes = 0;
  /** Decides how a write fails. */
  fault: (write: Write, index: number) => Fault | undefined = () => undefined;
  private readonly history: string[] = [];
  private readonly complaints: string[] = [];
  /** The first observed UID of each claim, by name. Garbage-collected claims are removed. */
  private readonly ledger = new Map<string, string | undefined>();
  private lives = 0;
  /** Time stands still during a restart, so a new sequence would begin with names that are taken. */
  private readonly eventNames = createEventNameGenerator();

  private constructor(
    private at: TestPipeline,
    private running: Incarnation,
    private readonly options: ArenaOptions,
  ) {}

  static async open(options: ArenaOptions = {}): Promise<Arena> {
    const arena = new Arena(
      await createPipeline(pipelineOptions(options)),
      { dead: true, stop() {}, idle: async () => {} },
      options,
    );
    arena.running = arena.begin();
    return arena;
  }

  get now(): number {
    return this.at.clock.now();
  }
  get set(): KubeObject | undefined {
    return this.list("statefulsets")[0];
  }
  list(resource: Resource): readonly KubeObject[] {
    const kind = this.at.target(resource).kind;
    return this.at.store.list(`${storagePrefix(kind)}default/`).entries.map((entry) => decodeEntry(entry, kind));
  }
  pod(name: string): KubeObject | undefined {
    return this.list("pods").find((pod) => pod.metadata.name === name);
  }

  /** Runs an action, lets the controller settle, and checks the invariants. */
  async step(what: string, run: (pipeline: TestPipeline) => unknown): Promise<void> {
    this.history.push(what);
    if (this.steps > 5_000) throw this.failure("no end");
    this.steps++;
    await run(this.at);
    await this.settle();
    this.addViolations(checkState(this.view()));
    this.remember();
    if (this.complaints.length > 0) throw this.failure(this.complaints.join("\n"));
  }

  /** Plays kubelet, collector and clock until nothing is left to do; `between` comes before each step. */
  async converge(between?: () => Promise<void>): Promise<void> {
    await this.step("look", () => {});
    for (let idle = 0; ;) {
      await between?.();
      const task = this.tasks()[0];
      if (task) {
        idle = 0;
        await this.step(task.what, task.run);
        continue;
      }
      const next = this.at.clock.next();
      if (next === undefined || idle++ > MAX_IDLE_RETRIES) return;
      const before = this.versions();
      await this.step("time passes", () => this.at.clock.advance(Math.max(next - this.now, 1)));
      if (this.versions() !== before) idle = 0;
    }
  }

  /** Advances the clock. */
  async pass(ms: number): Promise<void> {
    await this.step(`${ms} ms pass`, (pipeline) => pipeline.clock.advance(ms));
  }

  /** What kubelet and collector may do now. */
  tasks(): Task[] {
    const { set, pods, claims } = this.view();
    const tasks: Task[] = [];
    const uids = new Set([...pods, ...(set ? [set] : [])].map((object) => object.metadata.uid));
    const orphaned = (object: KubeObject): boolean => {
      const refs = object.metadata.ownerReferences ?? [];
      return refs.length > 0 && refs.every((ref) => !uids.has(ref.uid));
    };
    for (const pod of pods) {
      const name = pod.metadata.name ?? "";
      const task = (what: string, run: () => Promise<unknown>): void =>
        void tasks.push({ what: `${name} ${what}`, run });
      if (pod.metadata.deletionTimestamp) task("ends", () => this.at.remove(`pods/${name}`, { gracePeriodSeconds: 0 }));
      else if (orphaned(pod)) task("is collected", () => this.at.remove(`pods/${name}`, { gracePeriodSeconds: 0 }));
      else if (pod.status.phase === "Pending" && pod.spec.containers[0].image !== BROKEN)
        task("starts", () => this.report(name, "Running", true));
      else if (pod.status.phase === "Running" && !isReady(pod))
        task("is Ready again", () => this.report(name, "Running", true));
    }
    for (const claim of claims) {
      const name = claim.metadata.name ?? "";
      if (!claim.metadata.deletionTimestamp && !orphaned(claim)) continue;
      if (claim.metadata.deletionTimestamp && this.mounted(name)) continue;
      tasks.push({ what: `${name} is collected`, run: () => this.collect(name) });
    }
    for (const revision of this.list("controllerrevisions")) {
      const name = revision.metadata.name ?? "";
      if (orphaned(revision))
        tasks.push({ what: `${name} is collected`, run: () => this.at.remove(`controllerrevisions/${name}`) });
    }
    return tasks;
  }

  /** Updates a pod's status, as its kubelet would. */
  async report(name: string, phase: string, ready: boolean): Promise<void> {
    const pod = this.at.get(`pods/${name}`);
    const conditions = [
      { type: "Ready", status: ready ? "True" : "False", lastTransitionTime: formatTimestamp(this.now) },
    ];
    await this.at.put(`pods/${name}/status`, { ...pod, status: { ...pod.status, phase, conditions } });
  }

  /** Replaces the controller. If the set had settled, the new one must not write. */
  async restart(): Promise<void> {
    const before = this.at.store.revision;
    const quiet = this.at.clock.next() === undefined;
    await this.step("the controller is started again", () => {
      this.running.stop();
      this.running = this.begin();
    });
    if (quiet && this.at.store.revision !== before) throw this.failure("writes after nothing changed");
  }

  /** Replaces the store and the controller, recovering from `file`. */
  async reopen(file: string): Promise<void> {
    this.running.stop();
    await this.running.idle();
    await this.at.store.close();
    this.at = await createPipeline({
      ...pipelineOptions(this.options),
      file,
      clock: this.at.clock,
      seed: 1000 + this.lives,
    });
    this.running = this.begin();
    await this.step("everything is started again", () => {});
  }

  async close(): Promise<void> {
    this.running.stop();
    await this.running.idle();
    await this.at.store.close();
  }

  /** Throws unless the set has converged to its spec and the controller has stopped writing. */
  async expectComplete(): Promise<void> {
    this.addViolations(complete(this.view()));
    await this.step("at the end", () => {});
    await this.restart();
  }

  /** The final state without UIDs and timestamps, for comparing runs. */
  outcome(): unknown {
    const refs = (o: KubeObject) => (o.metadata.ownerReferences ?? []).map((r) => `${r.kind}/${r.name}`);
    const { set, pods, claims } = this.view();
    return {
      status: set?.status,
      spec: set?.spec,
      pods: pods.map((p) => [
        p.metadata.name,
        p.metadata.labels,
        p.spec.containers[0].image,
        p.status.phase,
        isReady(p),
        refs(p),
      ]),
      claims: claims.map((c) => [c.metadata.name, c.metadata.labels, refs(c)]),
      revisions: this.list("controllerrevisions").map((r) => [r.metadata.name, r.revision, refs(r)]),
    };
  }

  view(): View {
    return { now: this.now, set: this.set, pods: this.list("pods"), claims: this.list("persistentvolumeclaims") };
  }

  /** Changes when anything but an Event does. */
  private versions(): string {
    const { set, pods, claims } = this.view();
    return [set, ...pods, ...claims, ...this.list("controllerrevisions")]
      .map((object) => object?.metadata.resourceVersion)
      .join();
  }

  private begin(): Incarnation {
    const { services, clock } = this.at;
    const informers = createInformers(services);
    const life: Incarnation = {
      dead: false,
      stop() {
        life.dead = true;
        running.stop();
        informers.stop();
      },
      idle: () => context.activity.whenIdle(),
    };
    this.lives++;
    const client = watched(createClient(services), {
      before: (write) => this.witness(write),
      crash: () => life.stop(),
      get dead() {
        return life.dead;
      },
    });
    const context = createControllerContext({
      client,
      informers,
      clock,
      log: silentLog,
      random: () => services.random(),
      eventNames: this.eventNames,
    });
    const running = statefulSetController.start(context);
    return life;
  }

  private async settle(): Promise<void> {
    for (;;) {
      await this.running.idle();
      if (!this.running.dead) return;
      this.history.push("the controller died and is started again");
      this.running = this.begin();
    }
  }

  private witness(write: Write): Fault | undefined {
    this.steps++;
    const fault = this.fault(write, this.writes++);
    this.history.push(
      `  controller: ${write.verb} ${write.resource} ${write.name} ${write.subresource}${fault ? ` (${fault})` : ""}`,
    );
    const view = this.view();
    this.addViolations([...checkWrite(write, view), ...checkState(view)]);
    return fault;
  }

  private failure(what: string): Error {
    return new Error(`${what}\nafter:\n  ${this.history.slice(-40).join("\n  ")}`);
  }

  private addViolations(violations: readonly string[]): void {
    this.complaints.push(...violations);
  }

  /** Checks that no claim was deleted or replaced, except by garbage collection. */
  private remember(): void {
    const there = new Map(this.list("persistentvolumeclaims").map((c) => [c.metadata.name ?? "", c.metadata.uid]));
    for (const [name, uid] of this.ledger)
      if (there.get(name) !== uid) this.addViolations([`the claim ${name} is not the one it was`]);
    for (const [name, uid] of there) this.ledger.set(name, uid);
  }

  private async collect(name: string): Promise<void> {
    this.ledger.delete(name);
    const path = `persistentvolumeclaims/${name}`;
    if (!this.at.get(path).metadata.deletionTimestamp) await this.at.remove(path);
    if (this.at.has(path) && !this.mounted(name)) await this.at.patch(path, { metadata: { finalizers: null } });
  }

  /** Whether a pod has the claim among its volumes. */
  private mounted(claim: string): boolean {
    return this.list("pods").some((pod) =>
      (pod.spec.volumes ?? []).some((v: KubeObject) => v.persistentVolumeClaim?.claimName === claim),
    );
  }
}
