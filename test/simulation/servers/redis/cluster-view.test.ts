import { describe, expect, it } from "vitest";
import { formatNodesFile, readNodesFile } from "../../../../simulation/servers/redis/cluster/nodes-file.js";
import { hashSlot } from "../../../../simulation/servers/redis/cluster/slots.js";
import { ClusterView } from "../../../../simulation/servers/redis/cluster/view.js";
import { shareSlots } from "../../../../simulation/servers/redis/manager/create.js";

const TIMEOUT = 1000;

/**
 * Nodes that know each other: `slots` has the first and the last slot of each master; others follow the master that is
 * named.
 */
function nodes(
  members: Readonly<Record<string, readonly [number, number] | string>>,
  rules: { readonly requiresFullCoverage?: boolean } = {},
) {
  const views = new Map<string, ClusterView>();
  const logs: string[] = [];
  for (const [i, [id, role]] of Object.entries(members).entries()) {
    const main = typeof role === "string" ? { main: role } : {};
    const facts = {
      id,
      host: `10.0.0.${i}`,
      port: 6379,
      busPort: 16_379,
      hostname: "",
      epoch: main.main ? 0 : i + 1,
      ...main,
    };
    const log = (text: string): void => void logs.push(`${id}: ${text}`);
    const view = new ClusterView(facts, {
      nodeTimeoutMs: TIMEOUT,
      requiresFullCoverage: true,
      mayFailOver: true,
      random: () => 0,
      log,
      ...rules,
    });
    if (typeof role !== "string") for (let slot = role[0]; slot <= role[1]; slot++) view.slots.assign(slot, id);
    views.set(id, view);
  }
  const gone = new Set<string>();
  const present = (): [string, ClusterView][] => [...views].filter(([id]) => !gone.has(id));
  /** Exchanges gossip between all live nodes until it converges. */
  const settle = (now: number): void => {
    for (let round = 0; round < 5; round++) {
      for (const [, view] of present()) view.evaluate(now);
      for (const [from, view] of present())
        for (const [to, other] of present())
          if (from !== to) other.onGossip({ ...view.buildGossip(), offset: 0, to }, now);
    }
  };
  const lose = (id: string, now: number): void => {
    gone.add(id);
    for (const [, view] of present()) view.onDisconnect(id, now);
  };
  settle(0);
  return {
    views,
    logs,
    settle,
    lose,
    view: (id: string): ClusterView => views.get(id) as ClusterView,
    back: (id: string) => gone.delete(id),
  };
}

const THREE = { a: [0, 5000], b: [5001, 10_000], c: [10_001, 16_383] } as const;

describe("redis: ClusterView", () => {
  it("hashes keys to slots, honouring hash tags", () => {
    expect(["cart", "stock:apples", ""].map(hashSlot)).toEqual([15997, 899, 0]);
    // A tag reaches from the first opening brace to the next closing one. If it is empty, the whole key is hashed.
    expect(hashSlot("total:{cart}:{7}")).toBe(hashSlot("cart"));
    expect(hashSlot("}{shop{cart}")).toBe(hashSlot("shop{cart"));
    expect(hashSlot("{}:total:{cart}")).toBe(8832);
    expect(shareSlots(5).map(([from, to]) => to - from + 1)).toEqual([3277, 3277, 3276, 3277, 3277]);
  });

  it("is ok only if all slots are covered, unless full coverage is off", () => {
    expect(nodes(THREE).view("b").state).toBe("ok");
    expect(nodes({ ...THREE, c: [10_001, 16_382] }).view("b").state).toBe("fail");
    expect(nodes({ ...THREE, c: [10_001, 16_382] }, { requiresFullCoverage: false }).view("b").state).toBe("ok");
  });

  it("marks a node failed after the timeout, until it returns", () => {
    const { settle, lose, view, back } = nodes(THREE);
    lose("c", 100);
    expect(view("a").nextDeadline()).toBe(100 + TIMEOUT);
    settle(99 + TIMEOUT);
    expect([view("a").state, view("a").nodes.get("c")?.health]).toEqual(["ok", ""]);
    settle(100 + TIMEOUT);
    expect([view("a").state, view("a").nodes.get("c")?.health]).toEqual(["fail", "fail"]);
    back("c");
    settle(5000);
    expect([view("a").state, view("a").nodes.get("c")?.health]).toEqual(["ok", ""]);
    expect(view("a").nextDeadline()).toBe(Number.POSITIVE_INFINITY);
  });

  it("does not fail over without a majority of masters", () => {
    const { settle, lose, view } = nodes({ ...THREE, d: "a" });
    lose("a", 0);
    lose("b", 0);
    for (const now of [1000, 2000, 3000, 60_000]) settle(now);
    expect(view("c").state).toBe("fail");
    expect(view("c").nodes.get("a")?.health).toBe("fail?");
    expect(view("d").me.main).toBe("a");
  });

  it("promotes one of two replicas, which the other nodes then follow", () => {
    const { settle, lose, view, back, logs } = nodes({ ...THREE, d: "a", e: "a" });
    lose("a", 0);
    for (const now of [1000, 1500, 2000]) settle(now);
    const winners = logs.filter((line) => line.endsWith("Failover election won: I'm the new master."));
    expect(winners).toHaveLength(1);
    const [winner, other] = winners[0].startsWith("d") ? ["d", "e"] : ["e", "d"];
    expect(view("b").slots.rangesFor(winner)).toEqual([[0, 5000]]);
    expect(view(other).me.main).toBe(winner);
    expect(view("b").state).toBe("ok");
    back("a");
    settle(3000);
    expect(view("a").me.main).toBe(winner);
    expect(view("a").slots.rangesFor("a")).toEqual([]);
  });

  it.each([
    ["a", 0, false, "b"],
    ["a", 0, true, "a"],
    ["c", 16_383, false, "c"],
  ])("settles b's claim to %s's slot %i (importing: %s)", (_owner, slot, isImporting, expected) => {
    const { view } = nodes(THREE);
    if (isImporting) view("c").importing.set(slot, "a");
    view("b").slots.assign(slot, "b");
    view("c").onGossip({ ...view("b").buildGossip(), offset: 0, to: "c" }, 0);
    expect(view("c").slots.ownerOf(slot)).toBe(expected);
  });

  it("resolves a config epoch collision", () => {
    const { view } = nodes(THREE);
    view("a").updateNode("a", { epoch: 3 });
    view("a").onGossip({ ...view("c").buildGossip(), offset: 0, to: "a" }, 0);
    expect(view("a").me.epoch).toBe(4);
  });

  it("ignores messages for other nodes and from forgotten ones", () => {
    const { view } = nodes(THREE);
    const message = { ...view("b").buildGossip(), offset: 0 };
    expect([
      view("a").accepts({ ...message, to: "a" }, 0),
      view("a").accepts({ ...message, to: "x" }, 0),
      view("b").accepts(message, 0),
    ]).toEqual([true, false, false]);
    view("a").forget("b", 0);
    expect([59_999, 60_000].map((now) => view("a").accepts({ ...message, to: "a" }, now))).toEqual([false, true]);
    expect(view("a").accepts(message, 0)).toBe(true);
    expect(view("a").ownerOf(5001)).toBeUndefined();
  });

  it("writes and parses nodes.conf", () => {
    const id = (letter: string): string => letter.repeat(40);
    const { view } = nodes({ [id("a")]: [0, 5000], [id("b")]: [5001, 16_383], [id("c")]: id("a") });
    const text = formatNodesFile(view(id("c")), 0);
    expect(text).toContain(`${id("c")} 10.0.0.2:6379@16379 myself,slave ${id("a")} 0 0 1 connected\n`);
    expect(text).toMatch(/\nvars currentEpoch \d+ lastVoteEpoch 0\n$/);
    const found = readNodesFile(text);
    expect(found?.nodes.map(({ slots, isMe, main }) => [slots, isMe, main])).toEqual([
      [[], true, id("a")],
      [[[0, 5000]], false, undefined],
      [[[5001, 16_383]], false, undefined],
    ]);
    // as Redis 7.2 writes it
    const real = `${id("d")} 10.1.2.3:6379@16379,,tls-port=0,shard-id=${id("e")} myself,master - 0 0 1 connected 0 7-9 [3->-${id("a")}]\nvars currentEpoch 6 lastVoteEpoch 2\n`;
    expect(readNodesFile(real)).toMatchObject({
      epoch: 6,
      lastVote: 2,
      nodes: [
        {
          host: "10.1.2.3",
          hostname: "",
          slots: [
            [0, 0],
            [7, 9],
          ],
        },
      ],
    });
    expect(["nonsense\n", "", `${id("a")} 1:2@3 master - 0 0 0 connected\n`].map(readNodesFile)).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
  });
});
