import { describe, expect, it } from "vitest";
import { manualClock } from "../../../client/clock/clock.js";
import { type FlowSeat, PriorityLevel, type RequestFlow, TooManyRequests } from "../../../server/flowcontrol/level.js";
import { RetryAfter } from "../../../server/flowcontrol/retry-after.js";
import { dealHand } from "../../../server/flowcontrol/shuffle-sharding.js";

const flow = (distinguisher: string): RequestFlow => ({ schema: "s", distinguisher, details: () => [] });
const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

describe("flow control: queues", () => {
  // expected hands come from upstream's Dealer
  it.each([
    ["jail", "user", 2, [1]],
    ["service-accounts", "system:serviceaccount:default:a", 128, [97, 46, 30, 113, 47, 72]],
    ["global-default", "ann", 128, [27, 11, 120, 28, 51, 42]],
    ["system-nodes", "system:node:n", 64, [56, 54, 33, 34, 53, 51]],
    ["tight", "carl", 10, [2, 7, 6, 3, 4, 9, 0, 8]],
  ] as const)("shuffle-shards flow %s/%s as upstream does", (schema, flow, queues, hand) => {
    expect(dealHand(schema, flow, queues, hand.length)).toEqual(hand);
  });

  /** One seat, and queues that no two of the flows share. */
  function level(limit = 1) {
    const clock = manualClock(0);
    const priorityLevel = new PriorityLevel("some", clock, () => {});
    const queuing = { queues: 64, handSize: 1, queueLengthLimit: 20 };
    priorityLevel.configure({ type: "Limited", limited: { limitResponse: { type: "Queue", queuing } } }, limit);
    return { clock, priorityLevel };
  }

  it("queues fairly between a light flow and a heavy flow", async () => {
    const { clock, priorityLevel } = level();
    const served: string[] = [];
    const seats: FlowSeat[] = [];
    const take = (distinguisher: string): void => {
      void priorityLevel.acquireSeat(flow(distinguisher), 60_000).then((seat) => {
        served.push(distinguisher);
        seats.push(seat);
      });
    };
    for (let i = 0; i < 10; i++) take("much");
    for (let i = 0; i < 2; i++) take("little");
    for (let i = 0; i < 12; i++) {
      await settled();
      clock.advance(100);
      priorityLevel.releaseSeat(seats.shift() as FlowSeat);
    }
    expect(served).toHaveLength(12);
    expect(served.slice(0, 5).filter((flow) => flow === "little")).toHaveLength(2);
    expect(priorityLevel.isIdle).toBe(true);
  });

  it("rejects a request at its wait limit, and raises Retry-After as rejections grow", async () => {
    const { clock, priorityLevel } = level(0);
    const refused = priorityLevel.acquireSeat(flow("a"), 15_000).catch((error: unknown) => error);
    clock.advance(14_999);
    expect(priorityLevel.counts.waiting).toBe(1);
    clock.advance(1);
    expect(await refused).toBeInstanceOf(TooManyRequests);
    expect(priorityLevel.counts).toMatchObject({ waiting: 0, refused: 1, cancelled: 1 });
    const after = new RetryAfter();
    const refusals = { 0: 5, 1: 5, 2: 20, 3: 1, 4: 1, 20: 1, 21: 1 };
    const seconds = Object.entries(refusals).map(([second, count]) => {
      for (let i = 0; i < count; i++) after.recordRejection(Number(second) * 1000);
      return after.seconds;
    });
    expect(seconds).toEqual([1, 2, 2, 4, 4, 3, 2]);
  });
});
