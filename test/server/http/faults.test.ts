import { beforeEach, describe, expect, it } from "vitest";
import type { AuditEvent, Fault, FaultOptions } from "../../../cluster/index.js";
import type { RequestFault } from "../../../server/faults/options.js";
import { pollUntil } from "../../support/cluster.js";
import { CORE_DEFAULT, configMap, failure, MERGE, type Method, type RequestOptions, useTestServer } from "./support.js";

const events: AuditEvent[] = [];
// The server notices a closed watch only later, so a shared one would add hits and audit events to the next test.
const server = useTestServer(
  { controllers: false, seed: 20, audit: { onEvent: (event) => void events.push(event) } },
  "test",
);
const { request, get200, create } = server;

const fault = (options: FaultOptions): Fault => server.cluster.fault(options);
beforeEach(() => {
  events.length = 0;
});

const code = async (method: Method, path: string, more?: RequestOptions): Promise<number | string> => {
  try {
    return (await request(method, path, more)).code;
  } catch (error) {
    return (error as { code: string }).code;
  }
};
const patch = { body: { data: { a: "b" } }, type: MERGE };

describe("injected errors", () => {
  it.each([
    [401, "get", failure(401, "Unauthorized", "Unauthorized"), undefined],
    [
      404,
      "get",
      failure(404, "NotFound", 'configmaps "seen" not found', { name: "seen", kind: "configmaps" }),
      undefined,
    ],
    [
      409,
      "patch",
      failure(
        409,
        "Conflict",
        'Operation cannot be fulfilled on configmaps "seen": the object has been modified; please apply your changes to the latest version and try again',
        { name: "seen", kind: "configmaps" },
      ),
      undefined,
    ],
    [500, "get", failure(500, undefined, "etcdserver: request timed out"), undefined],
    [503, "get", failure(503, "ServiceUnavailable", "apiserver is shutting down"), "1"],
    [
      504,
      "get",
      failure(
        504,
        "Timeout",
        "Timeout: request did not complete within requested timeout - context deadline exceeded",
        {},
      ),
      undefined,
    ],
  ] as const)("returns kube-apiserver's Status for %i", async (error, method, status, retryAfter) => {
    fault({ resource: "configmaps", name: "seen", error });
    const { code, body, headers } = await request(
      method,
      `${CORE_DEFAULT}/configmaps/seen`,
      method === "patch" ? patch : {},
    );
    expect([code, body, headers["retry-after"]]).toEqual([error, status, retryAfter]);
  });

  it("returns 429 as plain text, as API Priority and Fairness does", async () => {
    fault({ resource: "configmaps", error: 429, retryAfter: 7 });
    const { code, text, headers } = await request("get", `${CORE_DEFAULT}/configmaps`);
    expect([code, text, headers["retry-after"], headers["content-type"]]).toEqual([
      429,
      "Too many requests, please try again later.\n",
      "7",
      "text/plain; charset=utf-8",
    ]);
  });

  it("uses a custom message and retryAfter", async () => {
    fault({ resource: "configmaps", error: 403, message: "not today", retryAfter: 2 });
    const { body, headers } = await request("get", `${CORE_DEFAULT}/configmaps/x`);
    expect([body, headers["retry-after"]]).toEqual([
      failure(403, "Forbidden", "not today", { retryAfterSeconds: 2 }),
      "2",
    ]);
  });
});

describe("fault selectors", () => {
  const rows: readonly [string, FaultOptions, Method, string, boolean][] = [
    ["matches any resource request by default", { error: 500 }, "get", `${CORE_DEFAULT}/pods`, true],
    ["skips non-resource URLs", { error: 500 }, "get", "/version", false],
    ["matches the verb", { error: 500, verb: "list" }, "get", `${CORE_DEFAULT}/pods`, true],
    ["skips another verb", { error: 500, verb: "get" }, "get", `${CORE_DEFAULT}/pods`, false],
    ["matches one of several verbs", { error: 500, verb: ["get", "list"] }, "get", `${CORE_DEFAULT}/pods`, true],
    [
      "matches subresources of the resource",
      { error: 500, resource: "pods" },
      "get",
      `${CORE_DEFAULT}/pods/x/status`,
      true,
    ],
    [
      "skips subresources if subresource is empty",
      { error: 500, resource: "pods", subresource: "" },
      "get",
      `${CORE_DEFAULT}/pods/x/status`,
      false,
    ],
    [
      "matches resource/subresource",
      { error: 500, resource: "pods/status" },
      "get",
      `${CORE_DEFAULT}/pods/x/status`,
      true,
    ],
    [
      "skips the parent of resource/subresource",
      { error: 500, resource: "pods/status" },
      "get",
      `${CORE_DEFAULT}/pods`,
      false,
    ],
    ["matches resource.group", { error: 500, resource: "deployments.apps" }, "get", "/apis/apps/v1/deployments", true],
    [
      "skips another group",
      { error: 500, resource: "deployments.example.org" },
      "get",
      "/apis/apps/v1/deployments",
      false,
    ],
    ["matches the namespace", { error: 500, namespace: "default" }, "get", `${CORE_DEFAULT}/pods`, true],
    ["skips another namespace", { error: 500, namespace: "default" }, "get", "/api/v1/namespaces/other/pods", false],
    ["matches a name pattern", { error: 500, name: "kube-*" }, "get", "/api/v1/namespaces/kube-system", true],
    ["skips a name outside the pattern", { error: 500, name: "kube-*" }, "get", "/api/v1/namespaces/default", false],
    ["skips another user", { error: 500, user: "nobody" }, "get", `${CORE_DEFAULT}/pods`, false],
    ["never matches with chance 0", { error: 500, chance: 0 }, "get", `${CORE_DEFAULT}/pods`, false],
    ["does not inject 409 into reads", { error: 409 }, "get", `${CORE_DEFAULT}/pods`, false],
  ];
  it.each(rows)("%s", async (_name, options, method, path, hits) => {
    const injected = fault(options);
    const answered = await code(method, path);
    expect([answered === 500, injected.hits]).toEqual([hits, hits ? 1 : 0]);
  });

  it("matches the impersonated user", async () => {
    fault({ user: "system:serviceaccount:shop:*", error: 500 });
    const as = (user: string): RequestOptions => ({
      headers: { "impersonate-user": user, "impersonate-group": "system:masters" },
    });
    expect([
      await code("get", `${CORE_DEFAULT}/pods`, as("system:serviceaccount:shop:web")),
      await code("get", `${CORE_DEFAULT}/pods`, as("jane")),
    ]).toEqual([500, 200]);
  });

  it("matches a create by the name in its body", async () => {
    fault({ verb: "create", name: "chosen", error: 409 });
    const create = (name: string) => request("post", `${CORE_DEFAULT}/configmaps`, { body: configMap(name) });
    expect([(await create("chosen")).body.message, (await create("another")).code]).toEqual([
      'configmaps "chosen" already exists',
      201,
    ]);
    expect(events.map(({ objectRef }) => objectRef?.name)).toEqual(["chosen", "another"]);
  });

  it("honours skip and times, then moves on to the next fault", async () => {
    fault({ resource: "pods", error: 500, skip: 1, times: 2 });
    fault({ resource: "pods", error: 503, skip: 1, times: 1 });
    const seen: unknown[] = [];
    for (let i = 0; i < 6; i++) seen.push(await code("get", `${CORE_DEFAULT}/pods`));
    expect(seen).toEqual([200, 500, 500, 503, 200, 200]);
  });

  it("hits about half of the requests with chance 0.5", async () => {
    const injected = fault({ resource: "pods", error: 500, chance: 0.5 });
    for (let i = 0; i < 40; i++) await code("get", `${CORE_DEFAULT}/pods`);
    expect(injected.hits).toBeGreaterThan(10);
    expect(injected.hits).toBeLessThan(30);
  });

  it("annotates the audit event with the fault", async () => {
    fault({ resource: "pods", error: 500 });
    await code("get", `${CORE_DEFAULT}/pods`);
    expect(events.map(({ annotations }) => annotations?.["mockube.dev/fault"])).toEqual([
      expect.stringMatching(/^fault-\d+: error 500$/),
    ]);
  });
});

describe("faults before and after the commit", () => {
  it("stores a committed write but returns a timeout", async () => {
    const injected = fault({ verb: "create", resource: "configmaps", error: 504, committed: true, times: 1 });
    const create = () => code("post", `${CORE_DEFAULT}/configmaps`, { body: configMap("late") });
    expect([await create(), await create(), injected.hits]).toEqual([504, 409, 1]);
    expect((await get200(`${CORE_DEFAULT}/configmaps/late`)).metadata.name).toBe("late");
    expect(events[0]?.annotations?.["mockube.dev/fault"]).toMatch(/: error 504, committed$/);
  });

  it("does not spend a committed fault on an invalid request", async () => {
    const injected = fault({ resource: "configmaps", error: 504, committed: true, times: 1 });
    expect([await code("post", `${CORE_DEFAULT}/configmaps`, { body: configMap("BAD") }), injected.hits]).toEqual([
      422, 0,
    ]);
    expect([await code("post", `${CORE_DEFAULT}/configmaps`, { body: configMap("good") }), injected.hits]).toEqual([
      504, 1,
    ]);
  });

  it("resets the connection before or after the write", async () => {
    fault({ verb: "create", resource: "configmaps", reset: true, times: 1 });
    fault({ verb: "create", resource: "configmaps", reset: true, committed: true, times: 1 });
    const create = () => code("post", `${CORE_DEFAULT}/configmaps`, { body: configMap("torn") });
    expect([await create(), await code("get", `${CORE_DEFAULT}/configmaps/torn`)]).toEqual(["ECONNRESET", 404]);
    expect([await create(), await code("get", `${CORE_DEFAULT}/configmaps/torn`)]).toEqual(["ECONNRESET", 200]);
  });

  it("delays the response", async () => {
    await create(`${CORE_DEFAULT}/configmaps`, configMap("slow"));
    fault({ resource: "configmaps", delay: "60ms", times: 1 });
    fault({ resource: "configmaps", verb: "patch", delay: 60, committed: true, times: 1 });
    for (const [method, more] of [["get"], ["patch", patch]] as const) {
      const from = performance.now();
      const { code, body } = await request(method, `${CORE_DEFAULT}/configmaps/slow`, more);
      expect([code, body.metadata.name]).toEqual([200, "slow"]);
      expect(performance.now() - from).toBeGreaterThan(55);
    }
  });
});

describe("delay faults", () => {
  it("drops the write of a client that disconnects, unless it was committed", async () => {
    const create = (name: string) =>
      server.api.request("POST", `${CORE_DEFAULT}/configmaps`, { body: configMap(name) });
    const faults = [fault({ name: "lost", delay: "1h" }), fault({ name: "kept", delay: "1h", committed: true })];
    const waiting = Promise.allSettled([create("lost"), create("kept")]);
    await pollUntil(
      () => code("get", `${CORE_DEFAULT}/configmaps/kept?resourceVersion=0`),
      (now) => now === 200,
    );
    for (const injected of faults) await injected.end();
    server.api.close();
    expect((await waiting).map(({ status }) => status)).toEqual(["rejected", "rejected"]);
    expect([
      await code("get", `${CORE_DEFAULT}/configmaps/lost`),
      await code("get", `${CORE_DEFAULT}/configmaps/kept`),
    ]).toEqual([404, 200]);
  });
});

describe("stale read faults", () => {
  it("serves the state from when the fault was added", async () => {
    await create(`${CORE_DEFAULT}/configmaps`, configMap("old"));
    const before = (await get200(`${CORE_DEFAULT}/configmaps`)).metadata.resourceVersion;
    const injected = fault({ resource: "configmaps", stale: "all" });
    await create(`${CORE_DEFAULT}/configmaps`, configMap("new"));
    const stale = await get200(`${CORE_DEFAULT}/configmaps`);
    expect(stale.metadata.resourceVersion).toBe(before);
    expect(stale.items.map((item: { metadata: { name: string } }) => item.metadata.name)).not.toContain("new");
    expect([
      await code("get", `${CORE_DEFAULT}/configmaps/new`),
      await code("get", `${CORE_DEFAULT}/configmaps/old`),
    ]).toEqual([404, 200]);
    await injected.end();
    expect(await code("get", `${CORE_DEFAULT}/configmaps/new`)).toBe(200);
  });

  it("starts new watches from the stale state and catches up when the fault ends", async () => {
    const injected = fault({ resource: "configmaps", stale: "all" });
    const path = `${CORE_DEFAULT}/configmaps?watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true`;
    const ended: string[] = [];
    const open = server.api.watch(path, (all) => {
      if (all.at(-1)?.type === "BOOKMARK") ended.push(...all.map(({ object }) => object.metadata.name ?? "end"));
      return all.at(-1)?.object.metadata.name === "unheard";
    });
    await create(`${CORE_DEFAULT}/configmaps`, configMap("unheard"));
    await pollUntil(
      () => ended.length,
      (count) => count > 0,
    );
    expect([ended.at(-1), ended.includes("unheard")]).toEqual(["end", false]);
    await injected.end();
    expect((await open).slice(-2).map(({ type }) => type)).toEqual(["BOOKMARK", "ADDED"]);
  });

  it("affects only resourceVersion=0 reads with stale: cached", async () => {
    fault({ resource: "configmaps", stale: "cached" });
    await create(`${CORE_DEFAULT}/configmaps`, configMap("fresh"));
    expect([
      await code("get", `${CORE_DEFAULT}/configmaps/fresh`),
      await code("get", `${CORE_DEFAULT}/configmaps/fresh?resourceVersion=0`),
    ]).toEqual([200, 404]);
  });
});

describe("watch faults", () => {
  const named = (name: string) => (all: readonly { object: { metadata?: { name?: string } } }[]) =>
    all.some(({ object }) => object.metadata?.name === name);
  const watching = (
    path = `${CORE_DEFAULT}/configmaps?watch=1`,
    enough: Parameters<typeof server.api.watch>[1] = () => false,
  ) => server.api.watch(path, enough);
  /** Resolves when the server has the watch. */
  const begun = (count: number) =>
    pollUntil(
      () => events.filter(({ verb, stage }) => verb === "watch" && stage === "ResponseStarted").length,
      (now) => now >= count,
    );

  it("ends all open matching watches with 410, and leaves later ones alone", async () => {
    const both = [watching(), watching()];
    await begun(2);
    const injected = fault({ watch: "gone", resource: "configmaps" });
    await injected.end();
    for (const seen of await Promise.all(both)) {
      const last = seen.at(-1);
      expect([last?.type, last?.object.code, last?.object.reason, last?.object.message]).toEqual([
        "ERROR",
        410,
        "Expired",
        expect.stringMatching(/^too old resource version: 0 \(\d+\)$/),
      ]);
    }
    expect(injected.hits).toBe(2);
    await create(`${CORE_DEFAULT}/configmaps`, configMap("after"));
    expect(named("after")(await watching(undefined, named("after")))).toBe(true);
  });

  it("cuts an open watch without an error event", async () => {
    const open = watching();
    await begun(1);
    fault({ watch: "cut" });
    expect((await open).every(({ type }) => type === "ADDED")).toBe(true);
  });

  it("holds back events while silent and delivers them afterwards", async () => {
    const open = watching(undefined, named("loud"));
    await begun(1);
    const injected = fault({ watch: "silent" });
    await create(`${CORE_DEFAULT}/configmaps`, configMap("quiet"));
    const { metadata } = await get200(`${CORE_DEFAULT}/configmaps`);
    const later = watching(
      `${CORE_DEFAULT}/configmaps?watch=1&resourceVersion=${Number(metadata.resourceVersion) - 1}`,
      named("loud"),
    );
    await begun(2);
    await create(`${CORE_DEFAULT}/configmaps`, configMap("loud"));
    expect(await Promise.race([open, later, get200(`${CORE_DEFAULT}/configmaps/loud`).then(() => "silence")])).toBe(
      "silence",
    );
    await injected.end();
    for (const seen of [await open, await later])
      expect(seen.slice(-2).map(({ object }) => object.metadata.name)).toEqual(["quiet", "loud"]);
  });

  it.each<FaultOptions>([{ watch: "silent" }, { lag: "1h" }])(
    "expires open and new watches under %j",
    async (options) => {
      const open = watching(
        `${CORE_DEFAULT}/secrets?watch=1&resourceVersion=${(await get200(`${CORE_DEFAULT}/secrets`)).metadata.resourceVersion}`,
      );
      await begun(1);
      fault(options);
      const { metadata } = await create(`${CORE_DEFAULT}/secrets`, { metadata: { generateName: "missed-" } });
      fault({ watch: "gone" });
      const later = watching(`${CORE_DEFAULT}/secrets?watch=1&resourceVersion=${Number(metadata.resourceVersion) - 1}`);
      for (const seen of [await open, await later])
        expect(seen).toMatchObject([{ type: "ERROR", object: { code: 410 } }]);
    },
  );

  it("keeps a lag when a silence ends, and delivers in order at the shorter lag that remains", async () => {
    const open = watching(undefined, named("late-2"));
    await begun(1);
    const [silence, longLag] = [fault({ watch: "silent" }), fault({ lag: "1h" }), fault({ lagMs: 50 })];
    for (const name of ["late-1", "late-2"]) await create(`${CORE_DEFAULT}/configmaps`, configMap(name));
    await silence.end();
    expect(await Promise.race([open, get200(`${CORE_DEFAULT}/configmaps/late-2`).then(() => "lagging")])).toBe(
      "lagging",
    );
    await longLag.end();
    expect((await open).slice(-2).map(({ object }) => object.metadata.name)).toEqual(["late-1", "late-2"]);
  });
});

describe("faults of different types", () => {
  const CONFIG_MAPS = `${CORE_DEFAULT}/configmaps`;
  const post = (name: string) => code("post", CONFIG_MAPS, { body: configMap(name) });
  const hitsOf = (faults: readonly Fault[]): number[] => faults.map(({ hits }) => hits);
  const watchUntil = (name: string) =>
    server.api.watch(`${CONFIG_MAPS}?watch=1&fieldSelector=metadata.name=${name}`, (seen) => seen.length > 0);
  const watchStarted = () =>
    pollUntil(
      () => events.some(({ verb, stage }) => verb === "watch" && stage === "ResponseStarted"),
      (hasStarted) => hasStarted,
    );
  const inBothOrders = (first: RequestFault, second: RequestFault): RequestFault[][] => [
    [first, second],
    [second, first],
  ];

  it.each([...inBothOrders({ delayMs: 1 }, { lag: "1h" }), ...inBothOrders({ delayMs: 1 }, { watch: "silent" })])(
    "holds back the events of a new watch under %j and %j",
    async (...options) => {
      const name = "combined";
      const faults = options.map((option) => fault({ ...option, verb: "watch", name }));
      const open = watchUntil(name);
      await watchStarted();
      expect(hitsOf(faults)).toEqual([1, 1]);
      await post(name);
      expect(await Promise.race([open, get200(CONFIG_MAPS).then(() => "held")])).toBe("held");
      for (const injected of faults) await injected.end();
      expect(await open).toMatchObject([{ type: "ADDED" }]);
    },
  );

  it("applies a watch fault that was added while the watch was being delayed", async () => {
    const delay = fault({ verb: "watch", delayMs: 200 });
    const open = watchUntil("never");
    await delay.waitForHits();
    const gone = fault({ watch: "gone", name: "never" });
    expect([await open, gone.hits]).toMatchObject([[{ object: { code: 410 } }], 1]);
  });

  it.each([...inBothOrders({ delayMs: 1 }, { error: 500 }), ...inBothOrders({ delayMs: 1 }, { error: 500, delay: 1 })])(
    "delays and fails a request under %j and %j",
    async (...options) => {
      const faults = options.map(fault);
      expect([await code("get", CONFIG_MAPS), ...hitsOf(faults)]).toEqual([500, 1, 1]);
      expect(events[0]?.annotations?.["mockube.dev/fault"]).toMatch(`; ${faults[1].id}: `);
    },
  );

  it("serves a delayed read from the stale state", async () => {
    const faults = [fault({ delayMs: 1, verb: "get" }), fault({ stale: "all" })];
    await post("after-stale");
    expect([await code("get", `${CONFIG_MAPS}/after-stale`), ...hitsOf(faults)]).toEqual([404, 1, 1]);
  });

  it.each<[RequestFault, Method, string]>([
    [{ stale: "all" }, "get", ""],
    [{ lagMs: 1 }, "get", "?watch=1&timeoutSeconds=1"],
    [{ delayMs: 1, committed: true }, "delete", "?labelSelector=none"],
  ])("does not spend %j on a request that an error keeps from being served", async (options, method, query) => {
    const path = `/api/v1/namespaces/kube-public/configmaps${query}`;
    const faults = [fault({ ...options, namespace: "kube-public", times: 1 }), fault({ error: 500, times: 1 })];
    expect([await code(method, path), ...hitsOf(faults)]).toEqual([500, 0, 1]);
    expect([await code(method, path), ...hitsOf(faults)]).toEqual([200, 1, 1]);
  });

  it("delays a write, stores it, holds its response and then fails it", async () => {
    const faults = [fault({ error: 504, committed: true }), fault({ hold: true }), fault({ delayMs: 1 })];
    expect([await post("BAD"), ...hitsOf(faults)]).toEqual([422, 0, 0, 1]);
    const response = post("all-three");
    await faults[1].waitForHits();
    await server.cluster.get("configmap/all-three");
    await faults[1].end();
    expect([await response, ...hitsOf(faults)]).toEqual([504, 1, 1, 2]);
  });

  it("queues faults that cannot apply together in the order in which they were added", async () => {
    const held = fault({ hold: true, times: 1 });
    fault({ reset: true, times: 1 });
    fault({ error: 500, times: 1 });
    const first = post("queued");
    await held.waitForHits();
    await held.end();
    expect([await first, await post("queued"), await post("queued")]).toEqual([201, "ECONNRESET", 500]);
  });
});

describe("a held write", () => {
  it("is stored when it counts as a hit, and gets its response when the fault ends", async () => {
    const held = fault({ hold: true, skip: 1, times: 1 });
    await create(`${CORE_DEFAULT}/configmaps`, configMap("first"));
    expect(await code("post", `${CORE_DEFAULT}/configmaps`, { body: configMap("first") })).toBe(409);
    const second = code("post", `${CORE_DEFAULT}/configmaps`, { body: configMap("second") });
    await held.waitForHits();
    await server.cluster.get("configmap/second");
    expect(
      await Promise.race([second, create(`${CORE_DEFAULT}/configmaps`, configMap("third")).then(() => "held")]),
    ).toBe("held");
    await expect(held.waitForHits(2)).rejects.toThrow("has ended with 1 of 2 hits");
    await held.end();
    expect(await second).toBe(201);
  });

  it("ends a wait at its timeout, or when the cluster stops", async () => {
    const fork = await server.cluster.fork();
    const held = fork.fault({ hold: true, user: "admin" });
    await expect(held.waitForHits(1, { timeoutMs: 1 })).rejects.toThrow("has 0 of 1 hits after 1 ms");
    const write = fork.apply({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "held" } });
    await held.waitForHits();
    const results = await Promise.allSettled([held.waitForHits(2), fork.stop(), write]);
    expect(results).toMatchObject([
      { reason: { message: expect.stringContaining("stopped") } },
      { status: "fulfilled" },
      {},
    ]);
  });
});

describe("fault options", () => {
  it("rejects invalid options at compile time and at run time", () => {
    const wrong = [
      // @ts-expect-error: no verb
      () => server.cluster.fault({ verb: "read", error: 500 }),
      // @ts-expect-error: two in one
      () => server.cluster.fault({ error: 500, reset: true }),
      // @ts-expect-error: misspelt
      () => server.cluster.fault({ wacth: "gone" }),
      // @ts-expect-error: nothing happens
      () => server.cluster.fault({ verb: "get" }),
      // @ts-expect-error: watches store nothing
      () => server.cluster.fault({ watch: "gone", committed: true }),
      // @ts-expect-error: names are no requests
      () => server.cluster.fault({ dns: "SERVFAIL", error: 500 }),
    ];
    for (const call of wrong) expect(call).toThrow();
  });

  it("ends a fault declared with `using` at the end of its block", async () => {
    {
      await using _ = server.cluster.fault({ resource: "secrets", error: 500 });
      expect(await code("get", `${CORE_DEFAULT}/secrets`)).toBe(500);
    }
    expect(await code("get", `${CORE_DEFAULT}/secrets`)).toBe(200);
  });

  it.each([
    [
      "a fault without an effect",
      {},
      "a fault needs one of error, reset, delay, hold, lag, watch, stale, dns, claim, node, powerOff, kill, freeze or partition",
    ],
    ["both error and reset", { error: 500, reset: true }, "error and reset cannot be used together"],
    ["a success status code", { error: 200 }, "error must be a whole number, from 400 to 599"],
    [
      "a misspelt option",
      { error: 500, time: 3 },
      /^there is no option time, only verb, resource, .* freeze or partition\. Did you mean "times"\?$/,
    ],
    ["times: 0", { error: 500, times: 0 }, "times must be a whole number, 1 or more"],
    ["a chance above 1", { error: 500, chance: 2 }, "chance must be a number from 0 to 1"],
    [
      "an unknown verb",
      { error: 500, verb: "read" },
      "there is no verb read, only get, list, watch, create, update, patch, delete or deletecollection",
    ],
    ["a numeric name", { error: 500, name: 3 }, "name must be a string or a list of strings"],
    [
      "an invalid delay",
      { delay: "soon" },
      "delay must be milliseconds, or a duration such as 500ms, 2s or 1m30s; a day at most",
    ],
    ["an unknown watch mode", { watch: "slow" }, "watch must be cut, gone or silent"],
    ["a watch fault on get", { watch: "cut", verb: "get" }, "this fault can hit watch, and not get"],
    [
      "a committed fault on get",
      { error: 504, committed: true, verb: "get" },
      "this fault can hit create, update, patch, delete or deletecollection, and not get",
    ],
    ["a message without an error", { reset: true, message: "x" }, "message applies only to error"],
  ])("rejects %s", (_name, options, why) => {
    const refused = (() => {
      try {
        fault(options as FaultOptions);
      } catch (error) {
        return (error as Error).message;
      }
      return "";
    })();
    expect(refused).toEqual(typeof why === "string" ? why : expect.stringMatching(why));
  });
});
