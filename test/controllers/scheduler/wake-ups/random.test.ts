/**
 * The scheduler misses no wake-up: when the cluster is at rest, retrying every Pending pod binds, nominates and preempts
 * nothing. MOCKUBE_SEED=7 replays that seed. MOCKUBE_LONG=500 runs 500 seeds, starting at MOCKUBE_SEED.
 */
import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../../../api/kinds/object.js";
import type { Controller, ControllerContext } from "../../../../client/controller/types.js";
import { seededRandom } from "../../../../cluster/randomness/random.js";
import { resourceClaimController } from "../../../../controllers/resourceclaim/index.js";
import { Scheduler } from "../../../../controllers/scheduler/reconcile.js";
import { SELECTED_NODE_ANNOTATION } from "../../../../controllers/volume/api.js";
import { createVolumeController } from "../../../../controllers/volume/index.js";
import { ApiError } from "../../../../server/errors.js";
import { createPipeline } from "../../../server/pipeline/test-pipeline.js";
import { longRunCount } from "../../../support/long.js";
import { sampled } from "../../../support/sampled.js";
import { type ControllerHarness, runControllers } from "../../support/harness.js";
import { type Change, Changes, DRIVER, pathOf, SUBJECTS } from "./changes.js";

const FIRST_SEED = Number(process.env.MOCKUBE_SEED ?? 0);
const SEED_COUNT = longRunCount(2000) || (process.env.MOCKUBE_SEED ? 1 : SUBJECTS.length ** 2);
const STEPS = 60;
const MAX_BACKOFF_MS = 10_000;

/** The scheduler and the controllers of claims on an API server. The test acts as the kubelet and the CSI driver. */
class Arena {
  /** The requests that the API server has accepted. */
  readonly history: string[] = [];
  private readonly cluster: ControllerHarness;
  private context!: ControllerContext;
  private scheduler!: Scheduler;

  constructor(pipeline: Parameters<typeof runControllers>[0]) {
    const scheduler: Controller = {
      name: "default-scheduler",
      start: (context) => {
        this.context = context;
        this.scheduler = new Scheduler(context);
        return { stop: () => this.scheduler.stop() };
      },
    };
    const volumes = createVolumeController({ volumesDir: "unused", drivers: () => undefined });
    this.cluster = runControllers(pipeline, volumes, resourceClaimController, scheduler);
  }

  stop(): void {
    this.cluster.stop();
  }

  list = (resource: string): readonly KubeObject[] =>
    this.context.informers.informer(this.cluster.target(resource).kind).list() as readonly KubeObject[];

  async apply(changes: readonly Change[]): Promise<void> {
    for (const [verb, path, body] of changes) {
      const json = JSON.stringify(body ?? {});
      try {
        await this.cluster[verb](path, JSON.parse(json));
        this.history.push(`${verb} ${path} ${json}`);
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
      }
    }
  }

  /** Lets preemptions and backoffs finish. Other terminating pods stay, and so do pods that wait for a new volume. */
  async comeToRest(): Promise<void> {
    for (;;) {
      await this.cluster.settle();
      const pods = this.list("pods");
      const nominatedNodes = pods.flatMap(({ spec, status }) =>
        spec.nodeName ? [] : (status.nominatedNodeName ?? []),
      );
      const victim = pods.find((pod) => pod.metadata.deletionTimestamp && nominatedNodes.includes(pod.spec.nodeName));
      if (victim) {
        await this.apply([
          ["patch", pathOf("pods", victim), { metadata: { finalizers: null } }],
          ["remove", pathOf("pods", victim), { gracePeriodSeconds: 0 }],
        ]);
        continue;
      }
      if (!pods.some((pod) => pod.status.conditions?.some(isSchedulerError))) return;
      const before = this.placements();
      this.cluster.clock.advance(MAX_BACKOFF_MS);
      await this.cluster.settle();
      if (this.placements().join() === before.join()) return;
    }
  }

  /** Creates the volumes that claims are waiting for. */
  provision(): Promise<void> {
    const waitingClaims = this.list("persistentvolumeclaims").filter(
      ({ metadata, spec }) => metadata.annotations?.[SELECTED_NODE_ANNOTATION] && !spec.volumeName,
    );
    return this.apply(
      waitingClaims.map(
        ({ metadata: { namespace, name, uid }, spec: { accessModes, storageClassName, resources } }) => {
          const csi = { driver: DRIVER, volumeHandle: uid };
          const claimRef = { namespace, name, uid };
          const spec = { accessModes, storageClassName, capacity: resources.requests, csi, claimRef };
          return ["create", `persistentvolumes/pvc-${uid}`, { spec }];
        },
      ),
    );
  }

  async expectRetryChangesNothing(): Promise<void> {
    const before = this.placements();
    this.scheduler.retryUnschedulable();
    await this.cluster.settle();
    expect(this.placements()).toEqual(before);
  }

  /** A new scheduler also finds the pods that the old one has lost from its queue, or has misjudged by a stale cache. */
  async expectRestartChangesNothing(): Promise<void> {
    const before = this.placements();
    this.scheduler.stop();
    this.scheduler = new Scheduler(this.context);
    await this.cluster.settle();
    expect(this.placements()).toEqual(before);
  }

  /** Whether a pod is waiting for a binding, which a restart would decide again. */
  get isBinding(): boolean {
    return this.list("pods").some(({ spec, status }) => !spec.nodeName && status.nominatedNodeName);
  }

  private placements(): string[] {
    return this.list("pods").map(({ metadata, spec, status }) => {
      const place =
        spec.nodeName ?? (status.nominatedNodeName ? `nominated for ${status.nominatedNodeName}` : "Pending");
      return `${metadata.name}: ${place}${metadata.deletionTimestamp ? ", terminating" : ""}`;
    });
  }
}

const isSchedulerError = ({ reason }: { reason?: string }): boolean => reason === "SchedulerError";

async function run(seed: number): Promise<void> {
  const random = seededRandom(seed);
  const subjects = [seed, Math.floor(seed / SUBJECTS.length)].map((index) => SUBJECTS[index % SUBJECTS.length]);
  // Without this plugin, new nodes can take pods at once.
  const admission = { disable: ["TaintNodesByCondition"] };
  const arena = new Arena(
    await createPipeline({ seed, kubernetesVersion: "1.37", admission, store: (store) => store }),
  );
  const changes = new Changes({ random, list: arena.list }, subjects);
  try {
    await arena.apply(changes.initial());
    for (let step = 0; step < STEPS; step++) {
      await arena.apply(changes.next());
      if (random() < 0.2) await arena.provision();
      // Some changes reach the scheduler while it is still handling the previous one.
      if (random() < 0.15) continue;
      await arena.comeToRest();
      await arena.expectRetryChangesNothing();
      if (step % 20 === 19 && !arena.isBinding) await arena.expectRestartChangesNothing();
    }
  } catch (error) {
    (error as Error).message += `\nafter these requests:\n${arena.history.join("\n")}`;
    throw error;
  } finally {
    arena.stop();
  }
}

describe("scheduler wake-ups", () => {
  const seeds = Array.from({ length: SEED_COUNT }, (_, i) => FIRST_SEED + i);
  it.each(sampled(seeds, 4))("leaves no pod Pending that a retry would help, with seed %i", run);
});
