import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { ManualClock } from "../../../client/clock/clock.js";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { skippingClock } from "../../../cluster/time/skipping/clock.js";

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster({ controllers: false, dnsPort: false, nodes: 0, environment: "none", clock: "manual" });
});
afterAll(() => cluster.stop());

/** Bypasses the types, to pass invalid arguments. */
type Loose = Record<string, (...given: unknown[]) => Promise<unknown>>;
const call = async (name: string, ...given: unknown[]): Promise<unknown> =>
  (cluster as unknown as Loose)[name](...given);

describe("option validation of cluster methods", () => {
  it.each<[string, string, unknown[], string]>([
    [
      "wait with a string timeout",
      "wait",
      ["ns/default", "created", { timeoutMs: "5s" }],
      'wait: timeoutMs must be a number of milliseconds, 24 days at most, not "5s"',
    ],
    [
      "wait with an infinite timeout",
      "wait",
      ["ns/default", "created", { timeoutMs: Number.POSITIVE_INFINITY }],
      "wait: timeoutMs must be a number of milliseconds, 24 days at most, not Infinity",
    ],
    [
      "get with a numeric namespace",
      "get",
      ["cm/a", { namespace: 5 }],
      "get: namespace must be a namespace name, not 5",
    ],
    [
      "list with an array of labels",
      "list",
      ["pods", { labels: ["app=web"] }],
      'list: labels must be a selector: { app: "web" }, or "app=web", not ["app=web"]',
    ],
    [
      "list with an undefined label value",
      "list",
      ["pods", { labels: { app: undefined } }],
      'list: labels must be a selector: { app: "web" }, or "app=web", not {}',
    ],
    ["logs with a string tail", "logs", ["pod/a", { tail: "all" }], 'logs: tail must be a number of lines, not "all"'],
    [
      "why with a misspelt option",
      "why",
      ["ns/default", { namespce: "a" }],
      'why has no option "namespce". It has namespace, language, caller. Did you mean "namespace"?',
    ],
    ["fork with an unknown option", "fork", [{ clock: "manual" }], 'fork has no option "clock". It has seed.'],
    ["restore with a string", "restore", ["monday"], "restore expects a snapshot taken from the same cluster"],
    ["user with a string", "user", ["jane"], 'user: options must be an object: { name, groups, seconds }, not "jane"'],
    ["user without a name", "user", [{ groups: [] }], 'user: a name is required, as in user({ name: "jane" })'],
    ["user with an empty name", "user", [{ name: "" }], 'user: name must be the name of the user, not ""'],
    [
      "user with a misspelt option",
      "user",
      [{ name: "jane", group: ["dev"] }],
      'user has no option "group". It has name, groups, seconds. Did you mean "groups"?',
    ],
    [
      "user with a string as groups",
      "user",
      [{ name: "jane", groups: "dev" }],
      'user: groups must be a list of groups, not "dev"',
    ],
    [
      "user with a string as seconds",
      "user",
      [{ name: "jane", seconds: "1h" }],
      'user: seconds must be a number of seconds, not "1h"',
    ],
  ])("rejects %s", async (_name, name, given, text) => {
    await expect(call(name, ...given)).rejects.toThrow(new TypeError(text));
  });
  it.each<[string, unknown[]]>([
    ["wait", ["ns/default", "created", { timeoutMs: "500", namespace: undefined }]],
    ["list", ["pods", { allNamespaces: 1, labels: { tier: 1 }, fields: "" }]],
    ["why", ["ns/default", {}]],
    ["user", [{ name: "jane", groups: ["dev"], seconds: "60" }]],
  ])("accepts valid options for %s", async (name, given) => {
    await expect(call(name, ...given)).resolves.toBeDefined();
  });
  it("rejects durations other than finite milliseconds, and keeps the clock usable", async () => {
    const before = cluster.time.now();
    for (const wrong of ["1h", "1000", Number.NaN, undefined, Number.POSITIVE_INFINITY])
      await expect(cluster.time.advance(wrong as number)).rejects.toThrow(
        "time.advance takes milliseconds, such as 3_600_000 for an hour, not ",
      );
    await expect(cluster.time.settle("1h" as unknown as number)).rejects.toThrow(
      'time.settle takes milliseconds, such as 3_600_000 for an hour, not "1h"',
    );
    for (const clock of [cluster.clock as ManualClock, skippingClock(0)]) {
      expect(() => clock.advance("3s" as unknown as number)).toThrow("clock.advance takes milliseconds");
      await expect(clock.leap(Number.NaN, async () => {})).rejects.toThrow("clock.leap takes milliseconds");
    }
    await cluster.time.advance(1000);
    expect(cluster.time.now() - before).toBe(1000);
  });
  it("accepts a wait predicate that uses optional chaining", async () => {
    const found = await cluster.wait(
      "ns/default",
      (namespace) => namespace?.status?.conditions?.some(() => true) ?? namespace.status?.phase === "Active",
    );
    expect(found.metadata.name).toBe("default");
  });
});
