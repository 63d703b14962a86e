import { getEventListeners, once } from "node:events";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import {
  createRemoteClient,
  createRemoteInformers,
  type RemoteInformers,
  type RemoteInformersOptions,
} from "../../../client/remote/index.js";
import { createTransport, type RestTransport } from "../../../client/remote/transport.js";
import type { Fixture } from "../../support/fixture.js";
import { nameOf } from "../contract.js";
import { cut, type FakeAnswer, type FakeServer, FakeWatch, fakeServer, json, list, map, status, text } from "./fake.js";

const MAPS = { group: "", version: "v1", resource: "configmaps" };
const PODS = { group: "", version: "v1", resource: "pods" };
const eventually = (check: () => void): Promise<void> => vi.waitFor(check, { interval: 5, timeout: 20_000 });
const NO_ROUTE = text("404 page not found", 404);
const resources = (...names: string[]): FakeAnswer =>
  json({ kind: "APIResourceList", resources: names.map((name) => ({ name })) });
/** A pause that lasts until it is aborted. */
const forever = async (_: number, signal?: AbortSignal): Promise<void> =>
  void (await once(signal as AbortSignal, "abort"));

describe("a remote informer", () => {
  let fake: FakeServer;
  let server: RestTransport;
  let informers: RemoteInformers;
  const pauses: number[] = [];
  const troubles: string[] = [];
  const seen: string[] = [];
  beforeEach(async () => {
    fake = await fakeServer();
    server = createTransport({ url: fake.url, proxy: false });
    for (const list of [pauses, troubles, seen]) list.length = 0;
  });
  afterEach(async () => {
    informers.stop();
    server.close();
    await fake.stop();
  });
  /** Starts informers without backoff, and records their ConfigMap events. */
  const start = (options: RemoteInformersOptions = {}): ReturnType<RemoteInformers["informer"]> => {
    informers = createRemoteInformers(server, {
      sleep: async (ms) => void pauses.push(ms),
      random: () => 0,
      onError: (error) => troubles.push(error.message),
      ...options,
    });
    const informer = informers.informer<Fixture>(MAPS);
    informer.handle({
      add: (o) => seen.push(`+${nameOf(o)}${o.metadata.resourceVersion}`),
      update: (o, old) => seen.push(`${nameOf(o)}${old.metadata.resourceVersion}→${o.metadata.resourceVersion}`),
      delete: (o) => seen.push(`-${nameOf(o)}${o.metadata.resourceVersion}`),
    });
    return informer;
  };
  /** Waits for the informer's next events. */
  const expectChanges = async (...changes: string[]): Promise<void> => {
    await eventually(() => expect(seen).toEqual(changes));
    seen.length = 0;
  };
  /** Waits until the server has got these requests, and no others. */
  const asked = async (...requests: string[]): Promise<void> => {
    const kindOf = (query: URLSearchParams): string =>
      query.get("watch") ? `watch ${query.get("resourceVersion")}` : query.get("limit") === "1" ? "look" : "list";
    await eventually(() => expect(fake.asked.map(({ query }) => kindOf(query))).toEqual(requests));
  };

  it("resumes from the last event when a watch ends or breaks mid-line", async () => {
    const [first, second, third] = [new FakeWatch(), new FakeWatch(), new FakeWatch()];
    fake.next(list(5, [map("a", 2)]), first.answer);
    start();
    await expectChanges("+a2");
    first.send(["ADDED", map("b", 6)], ["BOOKMARK", { metadata: { resourceVersion: "9" } }]);
    await expectChanges("+b6");
    fake.next(second.answer);
    first.end();
    await asked("list", "watch 5", "watch 9");
    const line = JSON.stringify({ type: "MODIFIED", object: map("ä", 11) });
    second.send(["DELETED", map("b", 10)], line.slice(0, 60));
    await expectChanges("-b10");
    second.send(line.slice(60), "\n", line.slice(0, 70));
    await expectChanges("+ä11");
    // the server may have been reset, so the informer checks its resourceVersion
    fake.next(list(12, []), third.answer);
    second.cut();
    third.send(["MODIFIED", map("a", 12)]);
    await expectChanges("a2→12");
    await asked("list", "watch 5", "watch 9", "look", "watch 11");
    expect([pauses, troubles]).toEqual([[], []]);
  });

  it("relists after 410 Gone, and delivers the differences", async () => {
    const [first, second] = [new FakeWatch(), new FakeWatch()];
    fake.next(list(5, [map("a", 2), map("b", 3), map("c", 4)]), first.answer);
    const informer = start();
    await expectChanges("+a2", "+b3", "+c4");
    fake.next(list(20, [map("b", 3), map("c", 15), map("d", 16)]), second.answer);
    first.send([
      "ERROR",
      { kind: "Status", status: "Failure", code: 410, reason: "Expired", message: "too old resource version" },
    ]);
    await expectChanges("-a2", "c4→15", "+d16");
    expect(informer.list().map(nameOf)).toEqual(["b", "c", "d"]);
    await asked("list", "watch 5", "list", "watch 20");
    expect([pauses, troubles]).toEqual([[800], []]);
  });

  it("relists from a reset server with lower resourceVersions", async () => {
    const [first, second] = [new FakeWatch(), new FakeWatch()];
    fake.next(list(50, [map("a", 20), map("b", 30)]), first.answer);
    start();
    await expectChanges("+a20", "+b30");
    fake.next(list(7, []), list(7, [map("a", 3)]), second.answer);
    first.cut();
    await expectChanges("-b30", "a20→3");
    await asked("list", "watch 50", "look", "list", "watch 7");
  });

  it("backs off exponentially, and reports each error", async () => {
    const watch = new FakeWatch();
    const answers = [
      cut,
      status(500, "InternalError"),
      text("<html>"),
      status(401, "Unauthorized"),
      status(403, "Forbidden"),
    ];
    // the first one is broken eleven times, as the request itself is tried again
    fake.next(
      ...Array.from({ length: 10 }, () => cut),
      ...answers,
      list(5, [map("a", 2)]),
      text("no JSON\n"),
      list(5, []),
      watch.answer,
    );
    start();
    await expectChanges("+a2");
    await eventually(() => expect(fake.asked).toHaveLength(19));
    expect(troubles.map((trouble) => trouble.slice(0, 40))).toEqual([
      "socket hang up",
      "it is InternalError",
      "the server responded with the status cod",
      "it is Unauthorized",
      "it is Forbidden",
    ]);
    expect(pauses.filter((ms) => ms !== 1000)).toEqual([800, 1600, 3200, 6400, 12800, 25600]);
  });

  it("resumes its watch after refreshing an expired token", async () => {
    const watch = new FakeWatch();
    let token = "old";
    server.close();
    const refused = async (): Promise<void> => {
      token = "new";
    };
    server = createTransport({
      url: fake.url,
      proxy: false,
      execPlugin: { getCredential: async () => ({ token }), reportRejected: refused },
    });
    fake.next(list(5, [map("a", 2)]), status(401, "Unauthorized"), watch.answer);
    start();
    await expectChanges("+a2");
    await asked("list", "watch 5", "watch 5");
    expect(fake.asked.map(({ headers }) => headers.authorization)).toEqual(["Bearer old", "Bearer old", "Bearer new"]);
  });

  it("rejects ready() on Forbidden, and treats a missing resource as empty", async () => {
    fake.next(status(403, "Forbidden"));
    start({ sleep: () => new Promise(() => {}) });
    await expect(informers.waitForSync([MAPS])).rejects.toThrow("it is Forbidden");
    informers.stop();
    fake.next(NO_ROUTE, resources("pods"));
    const informer = start({ sleep: () => new Promise(() => {}) });
    await informers.waitForSync([MAPS]);
    expect([informer.list(), troubles]).toEqual([[], ["it is Forbidden"]]);
  });

  it("treats a resource as missing if discovery lacks its version or is forbidden", async () => {
    const slices = { group: "resource.k8s.io", version: "v1", resource: "resourceslices" };
    const groups = json({ kind: "APIGroupList", groups: [{ name: slices.group, versions: [{ version: "v1beta1" }] }] });
    for (const discovery of [groups, status(403, "Forbidden")]) {
      fake.next(NO_ROUTE, discovery);
      informers = createRemoteInformers(server, { sleep: forever, onError: (error) => troubles.push(error.message) });
      await informers.waitForSync([slices]);
      informers.stop();
    }
    expect([fake.asked[1].path, troubles]).toEqual(["/apis", []]);
  });

  it("drops the objects of a resource that is no longer served", async () => {
    fake.next(list(5, [map("a", 2)]), status(404, "NotFound"), resources("pods"));
    start({ sleep: forever });
    await expectChanges("+a2", "-a2");
    expect(troubles).toEqual([]);
  });

  it.each<[string, FakeAnswer[]]>([
    ["a plain 404", [NO_ROUTE, NO_ROUTE, NO_ROUTE, NO_ROUTE]],
    ["a 404 for one request only", [NO_ROUTE, resources("configmaps")]],
    ["a 404 in JSON", [json({ message: "no route" }, 404), json({ message: "no route" }, 404)]],
    ["a Status of its own", [status(404, "NotFound"), status(404, "NotFound")]],
    ["a 502", [text("<html>Bad Gateway</html>", 502), text("<html>Bad Gateway</html>", 502)]],
    ["a page", [text("<html>\n</html>"), text("<html>\n</html>")]],
    ["other JSON", [text('{"status":"ok"}\n'), json({ status: "ok" }), json({ status: "ok" })]],
    ["a body that is cut off", [text('{"type":"DELETED"\n'), text('{"kind":"ConfigMapList","items":[')]],
  ])("keeps its objects while a gateway answers with %s", async (_, answers) => {
    const watch = new FakeWatch();
    fake.next(list(5, [map("a", 2)]), ...answers, list(5, [map("a", 2)]), watch.answer);
    watch.send(["ADDED", map("b", 6)]);
    start();
    await expectChanges("+a2", "+b6");
    expect(troubles).not.toEqual([]);
  });

  it("does not become ready on a gateway's error for the first list", async () => {
    fake.next(NO_ROUTE, NO_ROUTE, text("Bad Gateway", 502), list(5, [map("a", 2)]));
    const informer = start();
    await informers.waitForSync([MAPS]);
    expect(informer.list().map(nameOf)).toEqual(["a"]);
  });

  it("reconnects on request from a silent watch, an unanswered request or a backoff", async () => {
    const [silent, last] = [new FakeWatch(), new FakeWatch()];
    fake.next(list(5, [map("a", 2)]), silent.answer);
    start({ sleep: forever });
    silent.send(["ADDED", map("b", 6)]);
    await expectChanges("+a2", "+b6");
    fake.next(() => {}, text("Bad Gateway", 502), list(7, []), last.answer);
    informers.reconnect();
    await asked("list", "watch 5", "look");
    informers.reconnect();
    await eventually(() => expect(troubles).toHaveLength(1));
    informers.reconnect();
    last.send(["ADDED", map("c", 7)]);
    await expectChanges("+c7");
    await asked("list", "watch 5", "look", "look", "look", "watch 6");
  });

  it("releases many namespaces at once without a MaxListenersExceededWarning", async () => {
    const pods = Array.from({ length: 12 }, (_, i) => ({
      metadata: { name: "p", namespace: `n${i}`, resourceVersion: "2" },
    }));
    const watch = new FakeWatch();
    const answer: FakeAnswer = (request, response) => {
      const isPods = request.path.endsWith("/pods");
      if (!request.query.get("watch")) list(5, isPods ? pods : [])(request, response);
      else if (isPods) watch.answer(request, response);
    };
    fake.next(...Array.from({ length: 26 }, () => answer));
    const listeners: number[] = [];
    start({
      selections: [{ ref: MAPS, inNamespacesOf: { ref: PODS } }],
      sleep(ms, signal) {
        const paused = forever(ms, signal);
        listeners.push(getEventListeners(signal as AbortSignal, "abort").length);
        return paused;
      },
    });
    watch.send(...pods.map((pod) => ["DELETED", pod] as const));
    await eventually(() => expect(listeners).toHaveLength(12));
    expect(Math.max(...listeners)).toBe(1);
  });

  it("shows its client's writes before the watch does, and never reverts to older versions", async () => {
    const watch = new FakeWatch();
    fake.next(list(5, [map("a", 2), map("b", 3)]), watch.answer);
    const informer = start();
    await expectChanges("+a2", "+b3");
    const maps = createRemoteClient(server, { informers }).resource<Fixture>(MAPS);
    fake.next(json(map("a", 8, { data: { k: "8" } })), json(map("c", 9)));
    await maps.modify("default", "a", (now) => ({ ...now, data: { k: "8" } }));
    await maps.create("default", { metadata: { name: "c" } });
    expect((informer.get("default", "a") as Fixture)?.data.k).toBe("8");
    await expectChanges("a2→8", "+c9");
    // earlier states, the write itself, and then what came after it
    watch.send(
      ["MODIFIED", map("a", 7)],
      ["MODIFIED", map("a", 8)],
      ["ADDED", map("c", 9)],
      ["DELETED", map("c", 10)],
      ["MODIFIED", map("a", 11)],
    );
    await expectChanges("-c10", "a8→11");
    // an answer that comes late is about an object that is gone
    fake.next(json(map("c", 9)));
    await maps.update("default", map("c", 9));
    expect([informer.get("default", "c"), seen]).toEqual([undefined, []]);
    // an object is recreated before the watch has delivered its deletion
    const other = map("b", 13, { metadata: { ...map("b", 13).metadata, uid: "other" } });
    fake.next(json(other));
    await maps.create("default", { metadata: { name: "b" } });
    await expectChanges("-b3", "+b13");
    watch.send(["DELETED", map("b", 12)], ["ADDED", other], ["MODIFIED", map("a", 14)]);
    await expectChanges("a11→14");
  });

  it("watches only namespaces with relevant pods, and syncs them before delivering those pods", async () => {
    const [pods, firstWatch, secondWatch] = [new FakeWatch(), new FakeWatch(), new FakeWatch()];
    const pod = (name: string, namespace: string, resourceVersion: number, nodeName = "sim-0") => ({
      kind: "Pod",
      metadata: {
        name,
        namespace,
        uid: name,
        resourceVersion: String(resourceVersion),
        managedFields: [{ manager: "m", time: "t", fieldsV1: {} }],
      },
      spec: { nodeName },
    });
    const selections = [
      { ref: PODS, fieldSelector: "spec.nodeName!=", dropsFieldsV1: true },
      { ref: MAPS, inNamespacesOf: { ref: PODS, counts: ({ spec }: KubeObject) => spec.nodeName.startsWith("sim-") } },
    ];
    let later = (): void => {};
    const pause = (): Promise<void> =>
      new Promise((resolve) => {
        later = resolve;
      });
    const maps = start({ selections, sleep: pause });
    const shown: string[] = [];
    informers
      .informer<Fixture>(PODS)
      .handle({ add: (o) => shown.push(`${nameOf(o)} ${maps.list(o.metadata.namespace).map(nameOf)}`) });
    fake.next(
      json({
        kind: "PodList",
        metadata: { resourceVersion: "5" },
        items: [pod("p", "default", 2), pod("r", "real", 3, "metal")],
      }),
    );
    await eventually(() => expect(fake.asked).toHaveLength(2));
    expect(shown).toEqual([]);
    fake.next(list(5, [map("a", 4)]), firstWatch.answer, pods.answer);
    await informers.waitForSync([PODS, MAPS]);
    expect([shown, fake.asked.map(({ path }) => path)]).toEqual([
      ["p a", "r "],
      expect.not.arrayContaining(["/api/v1/namespaces/real/configmaps"]),
    ]);
    expect(informers.informer<Fixture>(PODS).get("default", "p")?.metadata.managedFields).toEqual([
      { manager: "m", time: "t" },
    ]);
    await eventually(() => expect(fake.asked).toHaveLength(4));
    expect(
      String(fake.asked.find(({ path, query }) => path === "/api/v1/pods" && query.get("watch"))?.query),
    ).toContain("fieldSelector=spec.nodeName%21%3D");
    pods.send(["DELETED", pod("p", "default", 6)]);
    await eventually(() => expect(informers.informer<Fixture>(PODS).list()).toHaveLength(1));
    expect(maps.list()).toHaveLength(1);
    later();
    await eventually(() => expect(maps.list()).toEqual([]));
    // needed again
    pods.send(["ADDED", pod("q", "default", 7)]);
    fake.next(list(7, [map("a", 4)]), secondWatch.answer);
    await eventually(() => expect(shown.at(-1)).toBe("q a"));
  });
});
