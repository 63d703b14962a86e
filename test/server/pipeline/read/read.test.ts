import { describe, expect, it } from "vitest";
import type { Kind } from "../../../../api/kinds/kind.js";
import { ApiError, type Status } from "../../../../server/errors.js";
import { EVERYTHING, parseSelection, type Selection } from "../../../../server/pipeline/options/selection.js";
import { get } from "../../../../server/pipeline/verbs/get.js";
import { DEFAULT_LIST_PARAMETERS, list } from "../../../../server/pipeline/verbs/list.js";
import { type WatchParameters, watch } from "../../../../server/pipeline/verbs/watch.js";
import { createPipeline, podSpec, type TestPipeline } from "../test-pipeline.js";

/** The Status a synchronous read is refused with. */
function refused(run: () => unknown): Status {
  try {
    run();
  } catch (error) {
    if (error instanceof ApiError) return error.status;
    throw error;
  }
  throw new Error("was not refused");
}

async function filled(names: readonly string[]): Promise<TestPipeline> {
  const pipeline = await createPipeline();
  for (const name of names)
    await pipeline.create(`configmaps/${name}`, { metadata: { labels: { odd: String(name.charCodeAt(0) % 2) } } });
  return pipeline;
}
const page = (
  pipeline: TestPipeline,
  parameters: Partial<typeof DEFAULT_LIST_PARAMETERS>,
  selection: Selection = EVERYTHING,
) =>
  list(
    pipeline.services,
    pipeline.target("configmaps").kind,
    "default",
    { ...DEFAULT_LIST_PARAMETERS, ...parameters },
    selection,
  );
const names = (got: { entries: readonly { key: string }[] }) =>
  got.entries.map((e) => e.key.split("/").at(-1)).join("");

describe("pipeline: get and list", () => {
  it("rejects future and malformed resourceVersions", async () => {
    const pipeline = await filled(["a"]);
    const at = pipeline.target("configmaps/a");
    expect(get(pipeline.services, at, "0").object.metadata.name).toBe("a");
    expect(refused(() => get(pipeline.services, at, "999"))).toMatchObject({
      code: 504,
      details: { retryAfterSeconds: 1 },
    });
    expect(refused(() => get(pipeline.services, at, "x"))).toMatchObject({ code: 500 });
    expect(refused(() => page(pipeline, { resourceVersion: "999" }))).toMatchObject({ code: 504 });
    expect(refused(() => page(pipeline, { resourceVersion: "-1" }))).toMatchObject({ code: 400 });
  });

  it("paginates a consistent snapshot despite concurrent writes", async () => {
    const pipeline = await filled(["a", "b", "c"]);
    const first = page(pipeline, { limit: 1 });
    expect([names(first), first.remainingItemCount]).toEqual(["a", 2]);
    await pipeline.create("configmaps/bb", {});
    await pipeline.remove("configmaps/c");
    const second = page(pipeline, { limit: 1, continue: first.continue });
    const third = page(pipeline, { limit: 1, continue: second.continue });
    expect([names(second), second.remainingItemCount, names(third), third.continue, third.remainingItemCount]).toEqual([
      "b",
      1,
      "c",
      "",
      undefined,
    ]);
    expect([second.resourceVersion, third.resourceVersion]).toEqual([first.resourceVersion, first.resourceVersion]);
  });

  it("returns a new continue token for the current state after compaction", async () => {
    const pipeline = await filled(["a", "b", "c"]);
    const first = page(pipeline, { limit: 1 });
    await pipeline.create("configmaps/bb", {});
    await pipeline.store.compact(pipeline.store.revision);
    const status = refused(() => page(pipeline, { limit: 1, continue: first.continue }));
    expect(status).toMatchObject({ code: 410, reason: "Expired" });
    const rest = page(pipeline, { continue: status.metadata.continue });
    expect([names(rest), rest.resourceVersion]).toEqual(["bbbc", String(pipeline.store.revision)]);
    expect(refused(() => page(pipeline, { resourceVersion: "3", resourceVersionMatch: "Exact" }))).toMatchObject({
      code: 410,
      message: "The resourceVersion for the provided list is too old.",
    });
  });

  it("honours resourceVersionMatch Exact and NotOlderThan", async () => {
    const pipeline = await filled(["a", "b"]);
    const then = String(pipeline.store.revision);
    await pipeline.create("configmaps/c", {});
    expect(names(page(pipeline, { resourceVersion: then, resourceVersionMatch: "Exact" }))).toBe("ab");
    expect(names(page(pipeline, { resourceVersion: then, limit: 5 }))).toBe("ab");
    expect(names(page(pipeline, { resourceVersion: then, resourceVersionMatch: "NotOlderThan" }))).toBe("abc");
    expect(names(page(pipeline, { resourceVersion: "0", limit: 1 }))).toBe("abc");
    expect(names(page(pipeline, { limit: -1 }))).toBe("abc");
  });

  it("fills a page with matching items and omits remainingItemCount", async () => {
    const pipeline = await filled(["a", "b", "c", "d", "e"]);
    const selection = parseSelection(pipeline.target("configmaps").kind, "odd=1", "");
    const first = page(pipeline, { limit: 2 }, selection);
    const rest = page(pipeline, { limit: 2, continue: first.continue }, selection);
    expect([names(first), first.remainingItemCount, names(rest), rest.continue]).toEqual(["ac", undefined, "e", ""]);
  });

  it.each([
    ["invalid base64", "!", "illegal base64 data at input byte 0"],
    ["no version", "bnVsbA", "server does not recognize this encoded version "],
    [
      "a string as rv",
      Buffer.from('{"v":"meta.k8s.io/v1","rv":"1","start":"a"}').toString("base64url"),
      "json: cannot unmarshal string into Go struct field continueToken.rv of type int64",
    ],
    [
      "a start key outside the collection",
      Buffer.from('{"v":"meta.k8s.io/v1","rv":1,"start":"../secrets/"}').toString("base64url"),
      "../secrets/",
    ],
  ])("rejects a continue token with %s", async (_name, token, why) => {
    const pipeline = await filled([]);
    expect(refused(() => page(pipeline, { continue: token })).message).toBe(
      `invalid continue token: continue key is not valid: ${why}`,
    );
  });
});

describe("pipeline: selectors", () => {
  it.each([
    ["pods", "", "spec.nodeName=,status.phase=Pending", true],
    ["pods", "app in (a,b),!x", "metadata.name!=q", true],
    ["pods", "constructor", "", false],
    ["nodes", "", "spec.unschedulable=false", true],
  ])("matches %s against labels '%s' and fields '%s': %s", async (resource, labels, fields, picked) => {
    const pipeline = await createPipeline();
    const object = { metadata: { name: "p", labels: { app: "a" } }, spec: podSpec, status: { phase: "Pending" } };
    expect(parseSelection(pipeline.target(resource).kind, labels, fields).matches(object)).toBe(picked);
  });

  it.each([
    ["pods", "spec.x=1", "field label not supported: spec.x"],
    ["pods", "__proto__=1", "field label not supported: __proto__"],
    ["configmaps", "data=1", '"data" is not a known field selector: only "metadata.name", "metadata.namespace"'],
  ])("rejects selecting %s by %s", async (resource, fields, message) => {
    const pipeline = await createPipeline();
    expect(refused(() => parseSelection(pipeline.target(resource).kind, "", fields))).toMatchObject({
      code: 400,
      message,
    });
  });
});

function watching(pipeline: TestPipeline, parameters: Partial<WatchParameters>, selection: Selection = EVERYTHING) {
  const seen: string[] = [];
  const watcher = watch(
    pipeline.services,
    { kind: pipeline.target("configmaps").kind, namespace: "default", selection },
    { resourceVersion: "", ...parameters },
    {
      onItems: (items) => {
        for (const i of items)
          if (i)
            seen.push(
              `${i.type} ${i.entry.key.split("/").at(-1)}@${JSON.parse(String(i.entry.bytes)).metadata.resourceVersion - i.entry.revision}`,
            );
      },
      onInitialEventsEnd: (revision) => seen.push(`END@${revision - pipeline.store.revision}`),
    },
  );
  return { seen, watcher };
}

describe("pipeline: watch", () => {
  it("sends initial events and an end marker, then events as they commit", async () => {
    const pipeline = await filled(["a", "b"]);
    const { seen, watcher } = watching(pipeline, { sendInitialEvents: true });
    expect(seen).toEqual(["ADDED a@0", "ADDED b@0", "END@0"]);
    await pipeline.patch("configmaps/a", { data: { k: "v" } });
    expect(seen.at(-1)).toBe("MODIFIED a@0");
    await pipeline.remove("configmaps/a");
    expect(seen.at(-1)).toBe("DELETED a@0");
    watcher.stop();
    await pipeline.create("configmaps/c", {});
    expect(seen).toHaveLength(5);
  });

  it("resumes from a resourceVersion without initial events", async () => {
    const pipeline = await filled(["a"]);
    const from = String(pipeline.store.revision);
    await pipeline.create("configmaps/b", {});
    expect(watching(pipeline, { resourceVersion: from }).seen).toEqual(["ADDED b@0"]);
    expect(watching(pipeline, { resourceVersion: from, sendInitialEvents: false }).seen).toEqual(["ADDED b@0"]);
    expect(watching(pipeline, { sendInitialEvents: false }).seen).toEqual([]);
    expect(watching(pipeline, { resourceVersion: "999" }).seen).toEqual([]);
  });

  it("rejects compacted, malformed and future resourceVersions", async () => {
    const pipeline = await filled(["a", "b"]);
    await pipeline.store.compact(pipeline.store.revision);
    expect(refused(() => watching(pipeline, { resourceVersion: "2" }))).toMatchObject({
      code: 410,
      message: expect.stringMatching(/^too old resource version: 2 \(\d+\)$/),
    });
    expect(refused(() => watching(pipeline, { resourceVersion: "x" }))).toMatchObject({ code: 500 });
    expect(refused(() => watching(pipeline, { resourceVersion: "999", sendInitialEvents: true }))).toMatchObject({
      code: 504,
    });
  });

  it("sends ADDED and DELETED as an object enters and leaves the selector", async () => {
    const pipeline = await filled(["a"]);
    const { kind } = pipeline.target("configmaps");
    const { seen } = watching(
      pipeline,
      { resourceVersion: String(pipeline.store.revision) },
      parseSelection(kind, "pick", ""),
    );
    const label = (pick: string | null) => pipeline.patch("configmaps/a", { metadata: { labels: { pick } } });
    await label("1");
    await label("2");
    await label(null);
    await label(null);
    await pipeline.remove("configmaps/a");
    expect(seen).toEqual(["ADDED a@0", "MODIFIED a@0", "DELETED a@0"]);
  });
});

describe("pipeline: pagination", () => {
  const token = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString("base64url");
  const at = (start: unknown, rv: unknown = -1) => token({ v: "meta.k8s.io/v1", rv, start });

  it.each([
    ["just after an item", "/b\0", "cd"],
    ["without a leading slash", "b\0", "cd"],
    ["equal to an item", "/b", "bcd"],
    ["between two items", "bb", "cd"],
    ["before all items", "/", "abcd"],
    ["after all items", "/zz", ""],
  ])("continues from a start key %s", async (_name, start, expected) => {
    const pipeline = await filled(["a", "b", "c", "d"]);
    expect(names(page(pipeline, { continue: at(start) }))).toBe(expected);
  });

  it("starts token keys with a slash, as the watch cache does", async () => {
    const pipeline = await filled(["a", "b"]);
    const { continue: next } = page(pipeline, { limit: 1 });
    expect(JSON.parse(Buffer.from(next, "base64url").toString())).toEqual({
      v: "meta.k8s.io/v1",
      rv: pipeline.store.revision,
      start: "/a\0",
    });
  });

  it.each([
    ["../x", "continue key is not valid: ../x"],
    ["c/", "continue key is not valid: c/"],
    ["/./c", "continue key is not valid: /./c"],
    ["", "encoded start key empty (version meta.k8s.io/v1)"],
    [5, "json: cannot unmarshal number into Go struct field continueToken.start of type string"],
  ])("rejects a token with the start key '%s'", async (start, message) => {
    const pipeline = await filled([]);
    expect(refused(() => page(pipeline, { continue: at(start) }))).toMatchObject({
      code: 400,
      message: expect.stringContaining(message),
    });
  });

  it("serves Events with etcd semantics, bypassing the watch cache", async () => {
    const pipeline = await createPipeline();
    for (const name of ["a", "b"])
      await pipeline.create(`events/${name}`, { involvedObject: { namespace: "default" } });
    for (const group of ["", "events.k8s.io"]) {
      const kind = pipeline.services.kinds.find(group, "v1", "events") as Kind;
      const first = list(pipeline.services, kind, "default", {
        ...DEFAULT_LIST_PARAMETERS,
        limit: 1,
        resourceVersion: "0",
      });
      expect([names(first), first.remainingItemCount]).toEqual(["a", 1]);
      expect(JSON.parse(Buffer.from(first.continue, "base64url").toString()).start).toBe("a\0");
      expect(
        names(
          list(pipeline.services, kind, "default", { ...DEFAULT_LIST_PARAMETERS, limit: 1, continue: first.continue }),
        ),
      ).toBe("b");
      await pipeline.store.compact(pipeline.store.revision);
      const sink = { onItems() {}, onInitialEventsEnd() {} };
      expect(
        refused(() =>
          watch(
            pipeline.services,
            { kind, namespace: "default", selection: parseSelection(kind, "", "") },
            { resourceVersion: "1" },
            sink,
          ),
        ),
      ).toMatchObject({
        code: 410,
        message: "The resourceVersion for the provided watch is too old.",
      });
    }
  });

  it("parses token fields case-insensitively", async () => {
    const pipeline = await filled(["a", "b"]);
    expect(names(page(pipeline, { continue: token({ V: "meta.k8s.io/v1", RV: -1, Start: "b" }) }))).toBe("b");
  });

  it("rejects resourceVersion with continue before parsing the version", async () => {
    const pipeline = await filled(["a"]);
    expect(refused(() => page(pipeline, { continue: at("a"), resourceVersion: "x" }))).toMatchObject({
      code: 400,
      message: "specifying resource version is not allowed when using continue",
    });
  });

  it("returns no continue token when metadata.name selects a single key", async () => {
    const pipeline = await filled(["a", "b", "c"]);
    const { kind } = pipeline.target("configmaps");
    const single = page(pipeline, { limit: 1 }, parseSelection(kind, "", "metadata.name=b"));
    expect([names(single), single.continue, single.remainingItemCount]).toEqual(["b", "", undefined]);
    expect(names(page(pipeline, { limit: 1 }, parseSelection(kind, "odd=1", "metadata.name=b")))).toBe("");
    // over all namespaces there is no such key
    const everywhere = list(
      pipeline.services,
      kind,
      "",
      { ...DEFAULT_LIST_PARAMETERS, limit: 1 },
      parseSelection(kind, "", "metadata.name=b"),
    );
    expect([names(everywhere), everywhere.continue === ""]).toEqual(["b", false]);
  });
});
