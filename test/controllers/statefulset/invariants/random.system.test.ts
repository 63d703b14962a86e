import { describe, expect, it } from "vitest";
import { seededRandom } from "../../../../cluster/randomness/random.js";
import { longRunCount } from "../../../support/long.js";
import { Arena, BROKEN } from "./arena.js";
import { FAULTS } from "./faults.js";
import { change, create, image, retention, SETTINGS, scale, template, type UserAction } from "./scenarios.js";

/** Steps over all settings. */
const STEPS = Math.max(longRunCount(500_000), 6_000);
/** The number of steps for each seed. */
const RUN = 300;
/**
 * Every nth run also checks that writes are deterministic. Coprime to the number of settings, so that all are covered.
 */
const DECIDES_TWICE = 5;

type Random = () => number;
const pick = <T>(random: Random, list: readonly T[]): T => list[Math.floor(random() * list.length)];

/** Picks a random user action or container failure. */
function randomAction(random: Random, arena: Arena): UserAction {
  const pods = arena.list("pods").filter((pod) => !pod.metadata.deletionTimestamp);
  const pod = pods.length > 0 ? pick(random, pods) : undefined;
  const name = pod?.metadata.name ?? "";
  const keep = (): string => pick(random, ["Retain", "Delete"]);
  const type = arena.set?.spec.updateStrategy.type;
  const deeds: UserAction[] = [
    scale(Math.floor(random() * 6)),
    scale(1 + Math.floor(random() * 4)),
    image(pick(random, ["nginx:1", "nginx:2", "nginx:3", BROKEN])),
    retention(keep(), keep()),
    change("start", { ordinals: { start: Math.floor(random() * 3) } }),
    change("minReadySeconds", { minReadySeconds: pick(random, [0, 0, 10]) }),
    ...(type === "RollingUpdate"
      ? [change("partition", { updateStrategy: { type, rollingUpdate: { partition: Math.floor(random() * 4) } } })]
      : []),
  ];
  if (pod) {
    deeds.push(
      [`delete ${name} by hand`, (pipeline) => pipeline.remove(`pods/${name}`)],
      [`${name} vanishes`, (pipeline) => pipeline.remove(`pods/${name}`, { gracePeriodSeconds: 0 })],
    );
    deeds.push([
      `${name} loses its owner`,
      (pipeline) => pipeline.patch(`pods/${name}`, { metadata: { ownerReferences: null } }),
    ]);
    if (pod.status.phase === "Running") {
      for (const phase of ["Failed", "Succeeded"])
        deeds.push([`${name} ${phase}`, () => arena.report(name, phase, false)]);
      deeds.push([`${name} is not Ready`, () => arena.report(name, "Running", false)]);
    }
  }
  return pick(random, deeds);
}

/**
 * Runs random actions and faults. Then stops the faults, sets a working image, deletes stuck pods and expects
 * convergence.
 */
async function run(seed: number): Promise<number> {
  const random = seededRandom(seed);
  const arena = await Arena.open({ decidesOnce: seed % DECIDES_TWICE !== 0 });
  try {
    const [what, make] = create(SETTINGS[seed % SETTINGS.length]);
    arena.fault = () => (random() < 0.15 ? pick(random, FAULTS) : undefined);
    await arena.step(what, (pipeline) => make(pipeline, arena));
    while (arena.steps < RUN) {
      const chance = random();
      const tasks = arena.tasks();
      if (chance < 0.25) {
        const [name, act] = randomAction(random, arena);
        await arena.step(name, (pipeline) => act(pipeline, arena));
      } else if (chance < 0.75 && tasks.length > 0) {
        const task = pick(random, tasks);
        await arena.step(task.what, task.run);
      } else if (chance < 0.97) await arena.pass(Math.ceil(random() * 4_000));
      else await arena.restart();
    }
    arena.fault = () => undefined;
    // Under a partition a pod comes back at the old revision, which may be the broken one.
    const { type } = arena.set?.spec.updateStrategy ?? {};
    const updateStrategy = type === "RollingUpdate" ? { type, rollingUpdate: { partition: 0 } } : { type };
    await arena.step("a good image", (pipeline) =>
      pipeline.patch("statefulsets/web", { spec: { updateStrategy, template: template("nginx:9") } }),
    );
    await arena.converge();
    // As upstream, an OrderedReady set cannot scale down past two terminated condemned pods: it deletes an unhealthy
    // pod only if that is the lowest one.
    const ended = (phase: string): boolean => phase === "Failed" || phase === "Succeeded";
    const broken = arena
      .list("pods")
      .filter((pod) => pod.spec.containers[0].image === BROKEN || ended(pod.status.phase));
    for (const { metadata } of broken) {
      await arena.step(
        `delete ${metadata.name} by hand`,
        (pipeline) => pipeline.has(`pods/${metadata.name}`) && pipeline.remove(`pods/${metadata.name}`),
      );
      await arena.converge();
    }
    await arena.expectComplete();
    return arena.steps;
  } catch (error) {
    throw new Error(`seed ${seed}: ${(error as Error).message}`);
  } finally {
    await arena.close();
  }
}

describe("statefulset invariants: random runs", () => {
  it(`violates no invariant in ${STEPS} steps`, { timeout: STEPS * 30 }, async () => {
    let steps = 0;
    for (let seed = 0; steps < STEPS; seed++) steps += await run(seed);
    expect(steps).toBeGreaterThanOrEqual(STEPS);
  });
});
