/**
 * Plans which objects to create, scale, update and delete, and when. The same description always yields the same plan.
 */
import { type Random, seededRandom } from "../../cluster/randomness/random.js";
import type { LoadDescription, LoadObjects } from "./description.js";
import { requestTimes } from "./rate.js";
import { randomInteger } from "./template.js";

type LoadVerb = "create" | "scale" | "update" | "delete";

export interface LoadStep {
  /** The send time, in milliseconds since the start of the run. */
  readonly sendAtMs: number;
  readonly verb: LoadVerb;
  /** The entry of the description that has the object's template. */
  readonly objects: LoadObjects;
  readonly name: string;
  /** The 1-based number of the object's namespace. */
  readonly namespaceNumber: number;
  readonly body?: unknown;
}

/** Holds one of a template's objects. A deletion empties the slot, and the next round fills it with a new object. */
interface Slot {
  readonly objects: LoadObjects;
  /** The object's 1-based index. A replacement for a deleted object gets a new index, and therefore a new name. */
  index: number;
  replicas: number;
  exists: boolean;
  name: string;
}

interface PlannedOperation {
  /** The operation's relative time within the round, used only for sorting. */
  readonly order: number;
  readonly verb: LoadVerb;
  readonly slot: Slot;
}

/** A half-open range of object indexes within a template. */
interface Range {
  readonly from: number;
  readonly to: number;
}

/**
 * The approximate number of requests that are planned at once. A larger round is split into batches of objects, which
 * bounds the planner's memory use and pauses.
 */
const BATCH_SIZE = 250_000;

/**
 * Yields the steps in send order. Each round creates the missing objects, and scales, updates and deletes a random
 * selection.
 */
export function* planLoad(description: LoadDescription, batchSize = BATCH_SIZE): Generator<LoadStep, void> {
  const random = seededRandom(description.seed);
  const sendTimes = requestTimes(description.rate);
  const lastIndexByTemplate = description.objects.map(() => 0);
  for (const { verb, slot } of planOperations(description, batchSize, random)) {
    const { value: at } = sendTimes.next();
    if (at === undefined) return;

    if (verb === "create") {
      const templateIndex = description.objects.indexOf(slot.objects);
      lastIndexByTemplate[templateIndex]++;
      slot.index = lastIndexByTemplate[templateIndex];
    }
    const body = buildBody(verb, slot, random);
    slot.exists = verb !== "delete";
    yield {
      sendAtMs: at,
      verb,
      objects: slot.objects,
      name: slot.name,
      namespaceNumber: ((slot.index - 1) % description.namespaceCount) + 1,
      body,
    };
  }
}

/**
 * Yields the operations of all rounds, and stops early after an empty round. Each batch is planned lazily, from the
 * slots as the caller has updated them.
 */
function* planOperations(
  description: LoadDescription,
  batchSize: number,
  random: Random,
): Generator<PlannedOperation, void> {
  const requestsPerRound = description.objects.reduce(
    (sum, entry) => sum + entry.count * (1 + entry.scale + entry.update + entry.delete),
    0,
  );
  const batchCount = Math.ceil(requestsPerRound / batchSize);
  // The objects carried over to the next round, indexed by batch and template.
  const slotsByBatch: Slot[][][] = [];

  for (let round = 0; round < description.rounds; round++) {
    let isRoundEmpty = true;
    for (let batch = 0; batch < batchCount; batch++) {
      const ranges = description.objects.map(({ count }) => rangeOfBatch(count, batch, batchCount));
      const slots =
        slotsByBatch[batch] ?? description.objects.map((objects, i) => createEmptySlots(objects, ranges[i]));
      if (description.rounds > 1) slotsByBatch[batch] = slots;
      const operations = slots
        .flatMap((templateSlots, i) => planRound(templateSlots, ranges[i], description.objects[i], random))
        .sort((a, b) => a.order - b.order);
      if (operations.length > 0) isRoundEmpty = false;
      yield* operations;
    }
    if (isRoundEmpty) return;
  }
}

/**
 * Returns a batch's equal share of a template's `count` objects. The bounds are rounded up, so that the first batch has
 * an object of every template.
 */
const rangeOfBatch = (count: number, batch: number, batchCount: number): Range => ({
  from: Math.ceil((count * batch) / batchCount),
  to: Math.ceil((count * (batch + 1)) / batchCount),
});

const createEmptySlots = (objects: LoadObjects, { from, to }: Range): Slot[] =>
  Array.from({ length: to - from }, () => ({ objects, index: 0, replicas: 1, exists: false, name: "" }));

/** Plans one round of operations. Each object is created first, then changed, and deleted last. */
function planRound(
  slots: readonly Slot[],
  range: Range,
  { scale, update, delete: deleteShare }: LoadObjects,
  random: Random,
): PlannedOperation[] {
  const countsByVerb = [scale, update, deleteShare].map((share) => distributeSelections(share, range, random));
  return slots.flatMap((slot, i) => {
    const [scaleCount, updateCount, deleteCount] = countsByVerb.map((counts) => counts[i]);
    // These times only determine the order within the round. Creations are spread evenly from 0 to 1. An object's
    // deletion comes 0.2 to 1 after its creation, and its changes come in between.
    const createdAt = slot.exists ? 0 : i / slots.length;
    const lifetime = deleteCount ? 0.2 + 0.8 * random() : 1;
    const scheduleAfterCreate = (verb: LoadVerb, count: number): PlannedOperation[] =>
      Array.from({ length: count }, () => ({ order: createdAt + lifetime * random(), verb, slot }));
    return [
      ...(slot.exists ? [] : [{ order: createdAt, verb: "create" as const, slot }]),
      ...scheduleAfterCreate("scale", scaleCount),
      ...scheduleAfterCreate("update", updateCount),
      ...(deleteCount ? [{ order: createdAt + lifetime, verb: "delete" as const, slot }] : []),
    ];
  });
}

/**
 * Randomly chooses objects for an operation, and returns how many times each object in the range is chosen. The total
 * over all ranges is exact: a share of 0.3 always chooses 3 of 10 objects.
 */
export function distributeSelections(share: number, { from, to }: Range, random: Random): number[] {
  const count = to - from;
  // A share of 2.3 chooses every object twice, and 30% of them a third time.
  const baseCount = Math.floor(share);
  const extraShare = share - baseCount;
  let remaining = Math.round(extraShare * to) - Math.round(extraShare * from);
  return Array.from({ length: count }, (_, i) => {
    // Selection sampling: the probability is the remaining choices divided by the remaining objects.
    const isChosen = random() * (count - i) < remaining;
    if (isChosen) remaining--;
    return baseCount + (isChosen ? 1 : 0);
  });
}

/** Builds a request body. For a create, it also records the object's name and replicas in the slot. */
function buildBody(verb: LoadVerb, slot: Slot, random: Random): unknown {
  const { objects, index } = slot;
  if (verb === "create") {
    const object = objects.template(index, random) as { metadata: { name: string }; spec?: { replicas?: unknown } };
    slot.name = object.metadata.name;
    slot.replicas = Number(object.spec?.replicas ?? 1);
    return object;
  }
  // Scale to between 50% and 150% of the initial replicas, as ClusterLoader2's load test does.
  if (verb === "scale")
    return { spec: { replicas: randomInteger(random, Math.ceil(slot.replicas / 2), Math.ceil(slot.replicas * 1.5)) } };
  if (verb === "update") return objects.patch(index, random);
  return undefined;
}
