import { describe, expect, it } from "vitest";
import { type ObjectSummary, type PodSummary, summaryKey, type WorkloadSummary } from "../../ui/history/summary.js";
import { nodesOf } from "../../ui/model/nodes.js";
import { displayStateOf } from "../../ui/model/pods.js";
import { type ReasonSummary, summarizeReasons } from "../../ui/model/reasons.js";
import { podAt, servicesOf } from "../../ui/model/services.js";
import { groupsOf, waitingIn } from "../../ui/model/workloads.js";
import { en } from "../../ui/texts/en.js";

const snapshotOf = (...all: ObjectSummary[]) => new Map(all.map((one) => [summaryKey(one), one]));
const everywhere = () => true;

const pod = (name: string, more: Partial<PodSummary> = {}): PodSummary => ({
  kind: "Pod",
  namespace: "default",
  name,
  status: "Running",
  ready: true,
  restarts: 0,
  claims: [],
  ...more,
});
const workload = (
  kind: WorkloadSummary["kind"],
  name: string,
  more: Partial<WorkloadSummary> = {},
): WorkloadSummary => ({
  kind,
  namespace: "default",
  name,
  ready: 0,
  ...more,
});
const claim = (name: string): ObjectSummary => ({
  kind: "PersistentVolumeClaim",
  namespace: "default",
  name,
  status: "Bound",
});
/** `web: web-0 ready, web-1 missing`. */
const drawn = (...all: ObjectSummary[]): string[] =>
  groupsOf(snapshotOf(...all), everywhere).map(
    ({ name, slots }) => `${name}: ${slots.map((slot) => `${slot.name} ${slot.look}`).join(", ")}`,
  );

describe("the picture of workloads", () => {
  it.each<[string, Partial<PodSummary>]>([
    ["ready", {}],
    ["starting", { ready: false, status: "ContainerCreating" }],
    ["starting", { ready: false, status: "Running" }],
    ["starting", { ready: false, status: "Init:0/1" }],
    ["failing", { ready: false, status: "CrashLoopBackOff" }],
    ["failing", { ready: false, status: "ErrImagePull" }],
    ["failing", { ready: false, ended: true, status: "Error" }],
    ["ended", { ready: false, ended: true, status: "Completed" }],
    ["leaving", { deleting: true, status: "Terminating" }],
  ])("a pod that is %s", (look, more) => expect(displayStateOf(pod("web", more))).toBe(look));

  it("a StatefulSet has a place for each pod, in the order in which they come, and knows what is kept", () => {
    const web = workload("StatefulSet", "web", { wanted: 12, ready: 1, first: 0, claims: ["www"] });
    const own = { owner: summaryKey(web) };
    const [group] = groupsOf(
      snapshotOf(
        pod("web-10", own),
        pod("web-0", { ...own, claims: ["www-web-0"] }),
        web,
        claim("www-web-0"),
        claim("www-web-2"),
        claim("www-web-12"),
        claim("other-0"),
      ),
      everywhere,
    );
    expect(group?.slots.map(({ name, look }) => `${name} ${look}`)).toEqual([
      "web-0 ready",
      ...[1, 2, 3, 4, 5, 6, 7, 8, 9].map((i) => `web-${i} missing`),
      "web-10 ready",
      "web-11 missing",
    ]);
    // the claim of a pod that comes back waits at its place
    expect(group?.slots[2]?.claims.map(({ name }) => name)).toEqual(["www-web-2"]);
    expect(group?.kept.map(({ name }) => name)).toEqual(["www-web-12"]);
  });
  it("shows pods with who they belong to in the end", () => {
    const shop = workload("Deployment", "shop", { wanted: 2 });
    const set = workload("ReplicaSet", "shop-1", { wanted: 2, owner: summaryKey(shop) });
    expect(
      drawn(
        shop,
        set,
        pod("shop-1-b", { owner: summaryKey(set) }),
        pod("shop-1-a", { owner: summaryKey(set) }),
        pod("alone"),
      ),
    ).toEqual(["shop: shop-1-a ready, shop-1-b ready", ": alone ready"]);
  });
  it("shows a workload whose own owner is of a kind that it does not know", () => {
    const set = workload("StatefulSet", "db", { wanted: 1, owner: "Database/default/db" });
    expect(drawn(set, pod("db-0", { owner: summaryKey(set) }), pod("job", { owner: "Database/default/db" }))).toEqual([
      "db: db-0 ready",
      "db: job ready",
    ]);
  });
  it("ends with objects that own each other", () => {
    const [a, b] = [workload("Job", "a", { owner: "Job/default/b" }), workload("Job", "b", { owner: "Job/default/a" })];
    expect(drawn(a, b, pod("x", { owner: "Job/default/a" }))).toHaveLength(1);
  });
});

describe("the picture of nodes and Services", () => {
  it("shows what runs where, and what runs nowhere yet", () => {
    const snapshot = snapshotOf(pod("b", { node: "n2" }), pod("c"), pod("done", { node: "n1", ended: true }), {
      kind: "Node",
      namespace: "",
      name: "n1",
      ready: true,
    });
    expect(nodesOf(snapshot, everywhere).map(({ name, pods }) => `${name}: ${pods.map((one) => one.name)}`)).toEqual([
      "n1: ",
      "n2: b",
      ": c",
    ]);
  });
  it("shows who answers, and whose address it is", () => {
    const service: ObjectSummary = {
      kind: "Service",
      namespace: "default",
      name: "web",
      type: "ClusterIP",
      ports: ["80/TCP"],
    };
    const slice: ObjectSummary = {
      kind: "EndpointSlice",
      namespace: "default",
      name: "web-x",
      service: "web",
      answers: [
        { address: "10.1.0.2", pod: "b", ready: false },
        { address: "10.1.0.1", pod: "a", ready: true },
      ],
    };
    const snapshot = snapshotOf(service, slice, pod("a", { ip: "10.1.0.1" }));
    expect(servicesOf(snapshot, everywhere)[0]?.answers.map(({ name, ready }) => `${name} ${ready}`)).toEqual([
      "a true",
      "b false",
    ]);
    expect(podAt(snapshot, "10.1.0.1")).toBe("Pod/default/a");
  });
});

describe("what is waited for", () => {
  it("asks workloads that lack something or have a pod that does not come, and pods on their own", () => {
    const [done, short, stuck] = [
      workload("Deployment", "a", { wanted: 1, ready: 1 }),
      workload("Deployment", "b", { wanted: 1 }),
      workload("Deployment", "c", { wanted: 1, ready: 1 }),
    ];
    const snapshot = snapshotOf(
      ...[done, short, stuck],
      pod("a-1", { owner: summaryKey(done) }),
      pod("c-1", { owner: summaryKey(stuck) }),
      pod("c-2", { owner: summaryKey(stuck), ready: false, status: "ErrImagePull" }),
      pod("alone", { ready: false, status: "Pending" }),
      pod("fine"),
    );
    expect(waitingIn(groupsOf(snapshot, everywhere))).toEqual([
      "Deployment/default/b",
      "Deployment/default/c",
      "Pod/default/alone",
    ]);
  });
  it("draws no more places than somebody can look at", () => {
    const [group] = groupsOf(snapshotOf(workload("StatefulSet", "web", { wanted: 2_000_000_000 })), everywhere);
    expect(group?.slots).toHaveLength(1000);
  });
  it("says the cause first, then by which rule it holds up the others", () => {
    const image: ReasonSummary = {
      because: "its image is missing.",
      unblocks: "it is there",
      sentence: "web-0 is not Ready: its image is missing",
      below: [],
    };
    const order: ReasonSummary = {
      because: "web-0 is not Ready",
      rule: "OrderedReady",
      sentence: `web-1 is not created: web-0 is not Ready (OrderedReady). ${image.sentence}`,
      below: [image],
    };
    const without: ReasonSummary = {
      because: "web-0 is not Ready",
      sentence: `web has 0 of 1 pods: web-0 is not Ready. ${image.sentence}`,
      below: [image],
    };
    const cause = "web-0 is not Ready: its image is missing\ncontinues when it is there";
    expect(summarizeReasons({ reasons: [order], text: "" }, en)).toBe(
      `${cause}\nweb-1 is not created: web-0 is not Ready (OrderedReady)`,
    );
    expect(
      summarizeReasons(
        {
          reasons: [without],
          timeStandsStill: true,
          text: "…\n  time is paused: mockube clock advance 5s\n  warning: …",
        },
        en,
      ),
    ).toBe(`${cause}\ntime is paused: mockube clock advance 5s`);
    expect(summarizeReasons({ reasons: [], text: "web waits for nothing" }, en)).toBe("");
  });
});
