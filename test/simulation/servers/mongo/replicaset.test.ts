import { describe, expect, it } from "vitest";
import { readConfig } from "../../../../simulation/servers/mongo/config.js";
import { ReplicaSetView } from "../../../../simulation/servers/mongo/replicaset.js";

interface Options {
  readonly priority?: number;
  readonly arbiterOnly?: boolean;
}

/** Replica set members that exchange heartbeats. */
function members(...options: readonly Options[]) {
  const names = options.map((_, i) => `m${i}:27017`);
  const config = readConfig(
    { _id: "rs0", term: 1, members: options.map((overrides, i) => ({ _id: i, host: names[i], ...overrides })) },
    "rs0",
    { $oid: "0".repeat(24) },
  );
  const views = names.map(() => new ReplicaSetView(() => {}));
  const positions = names.map(() => 0);
  const gone = new Set<number>();
  views[0].installConfig(config, names[0]);
  const settle = (now: number): string => {
    const present = views.flatMap((view, i) => (gone.has(i) ? [] : [{ view, i }]));
    for (let round = 0; round < 6; round++) {
      for (const { view, i } of present) view.evaluate(now, positions[i]);
      for (const from of present)
        for (const to of present) {
          const news = from.view.buildHeartbeat(positions[from.i]);
          if (from !== to && news) to.view.onHeartbeat(news, names[to.i], now);
        }
    }
    return views.map(({ role }, i) => (gone.has(i) ? "-" : role[0])).join("");
  };
  const lose = (i: number, now: number): void => {
    gone.add(i);
    for (const view of views) view.onDisconnect(names[i], now);
    for (const name of names) views[i].onDisconnect(name, now);
  };
  return { views, positions, settle, lose, back: (i: number) => gone.delete(i) };
}

describe("mongo: replica set elections", () => {
  it("elects the first member immediately and then needs no timers", () => {
    const { settle, views } = members({}, {}, {});
    expect([settle(0), settle(1000), settle(60_000)]).toEqual(["PSS", "PSS", "PSS"]);
    expect(views.map((view) => view.nextDeadline(60_000))).toEqual([1, 2, 3].map(() => Number.POSITIVE_INFINITY));
    expect(views[2].primary).toBe("m0:27017");
  });

  it("fails over after the timeout, and the old primary rejoins as a secondary", () => {
    const { settle, lose, back } = members({}, {}, {});
    settle(0);
    lose(0, 1000);
    expect([settle(10_999), settle(11_200)]).toEqual(["-SS", "-PS"]);
    back(0);
    expect([settle(12_000), settle(30_000)]).toEqual(["SPS", "SPS"]);
  });

  it("does not elect a lagging member", () => {
    const { settle, lose, positions } = members({}, {}, {});
    settle(0);
    positions.splice(0, 3, 5, 4, 5);
    lose(0, 0);
    expect([settle(10_200), settle(10_400), settle(12_000), settle(12_400)].at(-1)).toBe("-SP");
  });

  it("has no primary without a majority", () => {
    const { settle, lose } = members({}, {}, {});
    settle(0);
    lose(1, 0);
    lose(2, 0);
    settle(0);
    expect([settle(9999), settle(10_000), settle(60_000)]).toEqual(["P--", "S--", "S--"]);
  });

  it("elects the highest priority and never an arbiter", () => {
    const { settle, lose } = members({ priority: 0.5 }, { priority: 2 }, { arbiterOnly: true });
    expect(settle(0)).toBe("SPA");
    lose(1, 1000);
    expect([settle(11_200), settle(60_000)]).toEqual(["P-A", "P-A"]);
  });

  it("does not re-elect a primary that has just stepped down", () => {
    const { settle, views } = members({}, {}, {});
    settle(0);
    views[0].stepDown(1000, 60);
    expect([settle(1000), settle(1200), settle(100_000)]).toEqual(["SSS", "SPS", "SPS"]);
  });
});
