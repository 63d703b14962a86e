/** Owner graphs in the notation of scripts/gc-compare, played through the API server's HTTP handlers. */
import path from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it, onTestFinished } from "vitest";
import type { Controller, RunningController } from "../../../client/controller/types.js";
import { servedResources } from "../../../cluster/assembly/controllers.js";
import { customResourceDefinitionController } from "../../../controllers/customresourcedefinition/index.js";
import { createGarbageCollector } from "../../../controllers/gc/index.js";
import { ROOT } from "../../repository/files.js";
import { createApp, createPipeline } from "../../server/pipeline/test-pipeline.js";
import { longRunCount } from "../../support/long.js";
import { runControllers } from "../support/harness.js";

const load = (file: string) => import(pathToFileURL(path.join(ROOT, "scripts/gc-compare", file)).href);
const { generate, removableParts, without } = await load("graphs.mjs");
const { DEFINITIONS, definitionOf, GraphPlayer, NAMESPACES } = await load("graph-player.mjs");

/** Far more keys than any step here needs to queue. */
const MAX_QUEUED_KEYS = 2000;

async function startPlaying() {
  const pipeline = await createPipeline();
  const { app } = createApp(pipeline);
  let queuedKeys = 0;
  let collector: RunningController | undefined;
  let startCollector = (): void => {};
  // A collector that does not come to rest is stopped, so that the test fails instead of hanging.
  const limitedCollector: Controller = {
    name: "limited",
    start(ctx) {
      const begin = (): void => {
        if (++queuedKeys === MAX_QUEUED_KEYS) setImmediate(() => collector?.stop());
        ctx.activity.begin();
      };
      const activity = Object.assign(Object.create(ctx.activity), { begin, end: () => ctx.activity.end() });
      const controller = createGarbageCollector(servedResources(pipeline.services.kinds));
      startCollector = () => {
        collector = controller.start({ ...ctx, activity });
      };
      startCollector();
      return { stop: () => collector?.stop() };
    },
  };
  const harness = runControllers(pipeline, customResourceDefinitionController, limitedCollector);
  onTestFinished(async () => {
    harness.stop();
    await app.close();
  });
  for (const name of NAMESPACES) await pipeline.create(`namespaces/${name}`, {});

  const send = async (method: "GET" | "POST" | "PATCH", url: string, payload?: object) => {
    const type = method === "PATCH" ? "application/merge-patch+json" : "application/json";
    const { statusCode, body } = await app.inject({ method, url, payload, headers: { "content-type": type } });
    return { code: statusCode, text: body };
  };
  const rest = async (): Promise<void> => {
    await harness.settle();
    expect(queuedKeys, "keys queued before coming to rest").toBeLessThan(MAX_QUEUED_KEYS);
    queuedKeys = 0;
  };

  let graphCount = 0;
  /** Returns the objects that remain. Two more steps stop and start the collector. */
  const play = async (steps: readonly Step[]): Promise<string[]> => {
    const player = new GraphPlayer(send, `graph-${graphCount++}`, steps);
    await send("POST", DEFINITIONS, definitionOf(player.group));
    await rest();
    for (const step of steps) {
      if (step.do === "stop") await collector?.stop();
      else if (step.do === "start") startCollector();
      else await player.perform(step, rest);
      await rest();
    }
    return player.describe();
  };
  return { play, clock: pipeline.clock };
}

type Step = { readonly do: string } & Record<string, unknown>;
const create = (name: string, more: object = {}, ...owners: object[]): Step => ({
  do: "create",
  name,
  owners,
  ...more,
});
const own = (name: string, ...owners: object[]): Step => ({ do: "own", name, owners });
const remove = (name: string, policy = "Foreground"): Step => ({ do: "delete", name, policy });
const release = (name: string): Step => ({ do: "release", name });
const ref = (name: string, more: object = {}) => ({ name, ...more });
const blocking = (name: string, more: object = {}) => ({ name, blocks: true, ...more });
const held = { finalizers: ["example.com/hold"] };
const custom = { kind: "Widget" };

describe("garbage collection of owner graphs", () => {
  // Kubernetes 1.37.3 leaves the same objects. Where its workers race, these are the usual outcomes.
  it.each<[string, Step[], string[]]>([
    [
      "deletes a dependent that does not block its owner's foreground deletion",
      [create("a", held), create("b", {}, ref("a")), remove("a")],
      ["a terminating [example.com/hold]"],
    ],
    [
      "passes a foreground deletion on through a dependent that does not block it",
      [create("a"), create("b", held, ref("a")), create("c", {}, ref("b")), remove("a")],
      ["b terminating [example.com/hold] -> a"],
    ],
    [
      "finishes a foreground deletion when a blocker in another namespace is gone",
      [create("a"), create("b", { ...held, elsewhere: true }, blocking("a")), remove("a"), release("b")],
      [],
    ],
    [
      "finishes a foreground deletion when a cluster-scoped blocker is gone",
      [create("a"), create("b", { kind: "ClusterRole" }, blocking("a")), remove("a"), remove("b", "Background")],
      [],
    ],
    [
      "rests while an object waits for itself",
      [create("a"), own("a", blocking("a")), remove("a")],
      ["a terminating [foregroundDeletion] -> a!"],
    ],
    [
      "finds an owner whose kind is in lower case",
      [create("a"), create("b", {}, ref("a", { lowerCase: true })), remove("a", "Background")],
      [],
    ],
    [
      "deletes a new dependent of a waiting owner at once if the kind is in lower case",
      [create("a"), create("b", held, blocking("a")), remove("a"), create("c", {}, ref("a", { lowerCase: true }))],
      ["a terminating [foregroundDeletion]", "b terminating [example.com/hold] -> a!"],
    ],
    [
      "keeps an object that a waiting owner adopts",
      [create("a"), create("b", held, blocking("a")), create("c"), remove("a"), own("c", ref("a"))],
      ["a terminating [foregroundDeletion]", "b terminating [example.com/hold] -> a!", "c -> a"],
    ],
    [
      "lets an owner go first when it breaks a cycle",
      [create("a", held), create("b", {}, blocking("a")), own("a", blocking("b")), remove("a")],
      ["a terminating [example.com/hold] -> b!", "b -> a"],
    ],
    [
      "breaks a cycle at a custom object even if it does not block its owner",
      [create("a", held), create("b", custom, ref("a")), own("a", ref("b")), remove("a")],
      ["a terminating [example.com/hold] -> b", "b -> a"],
    ],
    [
      "deletes a built-in object in a cycle at once if it does not block its owner",
      [create("a", held), create("b", {}, ref("a")), own("a", ref("b")), remove("a")],
      ["a terminating [example.com/hold] -> b"],
    ],
    [
      "suspects a cycle at a dependent whose foreground deletion has finished",
      [create("a"), create("b", held, blocking("a")), create("c", held, ref("b")), remove("c"), remove("a")],
      ["b terminating [example.com/hold] -> a", "c terminating [example.com/hold] -> b"],
    ],
    [
      "honours the orphan finalizer of an object whose CRD is deleted",
      [create("a", { ...custom, finalizers: ["orphan"] }), create("b", {}, ref("a")), { do: "deleteDefinition" }],
      ["b"],
    ],
    [
      "deletes all dependents of an object whose CRD is deleted",
      [
        create("a", custom),
        ...Array.from({ length: 300 }, (_, i) => create(`b${i}`, {}, ref("a", { lowerCase: i % 2 === 0 }))),
        { do: "deleteDefinition" },
      ],
      [],
    ],
  ])("%s", async (_, steps, remaining) => {
    const { play } = await startPlaying();
    expect(await play(steps)).toEqual(remaining);
  });

  it("begins a foreground deletion that was requested while it was not running", async () => {
    const { play } = await startPlaying();
    const graph = [create("a", held), create("b", { kind: "Secret" }, ref("a"))];
    expect(await play([...graph, { do: "stop" }, remove("a"), { do: "start" }])).toEqual([
      "a terminating [example.com/hold]",
    ]);
  });

  const seed = Number(process.env.MOCKUBE_SEED ?? 1);
  const count = longRunCount(3000) || 100;
  // Every graph leaves its CRDs behind, and each restart of the collector lists them all, so few graphs share a server.
  const GRAPHS_PER_SERVER = 5;
  const batches = Array.from({ length: Math.ceil(count / GRAPHS_PER_SERVER) }, (_, batch) => ({
    first: batch * GRAPHS_PER_SERVER,
    last: Math.min((batch + 1) * GRAPHS_PER_SERVER, count) - 1,
  }));
  it.each(batches)("comes to rest after each step of the generated graphs up to $last", async ({ first, last }) => {
    const { play, clock } = await startPlaying();
    for (let index = first; index <= last; index++) {
      const steps = generate(seed, index);
      const graph = `graph ${index} of seed ${seed}: ${JSON.stringify(steps)}`;
      await expect(play([...steps, { do: "stop" }, { do: "start" }]), graph).resolves.toBeDefined();
      // The CRD controller's last check is the only timer that a graph may leave behind. A retry would set another.
      clock.advance(5000);
      await play([]);
      expect(clock.pending, graph).toBe(false);
    }
  });
});

describe("shrinking of owner graphs", () => {
  it("removes an object together with the steps and references that name it", () => {
    const steps = [create("a"), create("b", held, blocking("a")), remove("a")];
    expect(removableParts(steps)).toEqual(["0", "1", "1.finalizers", "1.owners.0", "1.owners.0.blocks", "2"]);
    expect(without(steps, ["0"])).toEqual([create("b", held)]);
    expect(without(steps, ["1.finalizers", "1.owners.0.blocks", "2"])).toEqual([
      create("a"),
      create("b", {}, ref("a")),
    ]);
  });
});
