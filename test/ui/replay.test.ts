import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { ClusterHistory, type HistoryChange } from "../../ui/history/history.js";
import { timelineStops } from "../../ui/history/moments.js";
import { replayStartTime } from "../../ui/history/replay.js";
import { type ObjectSummary, type PodSummary, summaryKey } from "../../ui/history/summary.js";
import { summarizeChanges } from "../../ui/model/changes.js";
import { waitReason } from "../../ui/model/reasons.js";
import { buildMarks, findFailures, MAX_MARKS } from "../../ui/model/timeline-marks.js";
import { appendReasons, reasonsAt, recordedReasonsAt } from "../../ui/model/wait-reasons.js";
import type { PageState } from "../../ui/state/page-state.js";
import { createPlayer } from "../../ui/state/player.js";
import { en } from "../../ui/texts/en.js";

const named = (name: string) => ({ namespace: "default", name });
const pod = (name: string, more: Partial<PodSummary> = {}): PodSummary => ({
  ...named(name),
  kind: "Pod",
  status: "Running",
  ready: true,
  restarts: 0,
  containers: [],
  claims: [],
  ...more,
});
const at = (time: number, object: ObjectSummary): HistoryChange => ({ at: time, key: summaryKey(object), now: object });
const everywhere = () => true;

describe("the replay caption", () => {
  const set = { ...named("web"), kind: "StatefulSet", wanted: 2 } as const;
  const slice = (...pods: string[]): ObjectSummary => ({
    ...named("web-x"),
    kind: "EndpointSlice",
    service: "web",
    answers: pods.map((podName) => ({ address: "10.1.0.1", pod: podName, ready: true })),
  });
  const event: ObjectSummary = {
    ...named("e"),
    kind: "Event",
    about: "",
    reason: "Killing",
    message: "Stopping container",
    count: 1,
    last: 20,
  };
  const start = [pod("a"), pod("b"), { ...set, ready: 2 }, slice("a", "b")] as const;
  const history = new ClusterHistory({
    at: 0,
    scene: start.map((object) => [summaryKey(object), object]),
    changes: [
      // a new IP address is not a visible change
      at(10, pod("a", { ip: "10.1.0.1" })),
      at(20, pod("a", { deleting: true, status: "Terminating" })),
      at(20, event),
      { at: 30, key: "Pod/default/a" },
      at(30, { ...set, ready: 1 }),
      at(30, slice("b")),
      at(40, pod("c", { ready: false, status: "Pending" })),
    ],
  });
  it.each([
    [0, 10, []],
    [10, 20, ["a leaving Terminating", "Killing"]],
    [20, 30, ["a", "web 1/2", "web 1 answers"]],
    [30, 40, ["c starting Pending"]],
  ])("lists the visible changes between %i and %i ms", (from, moment, texts) => {
    const { changes, events } = summarizeChanges(history, { from, moment, isShown: everywhere });
    const summaries = changes.map(({ name, look, status, readyEndpointCount: answers }) =>
      [name, look, status, answers !== undefined && `${answers} answers`].filter(Boolean).join(" "),
    );
    expect([...summaries, ...events.map(({ reason }) => reason)]).toEqual(texts);
  });
});

describe("a replay", () => {
  const retries = (...times: number[]) => times.map((time) => at(time, pod("old", { status: `Try${time}` })));
  const web = { ...named("web"), kind: "Deployment", wanted: 2, ready: 2 } as const;
  const rolling = (ready: number) => ({ ...web, ready, isRollingOut: true }) as const;
  it.each([
    ["the first change, if there was no pause", [at(1000, pod("a")), at(2000, pod("b"))], 0],
    ["a rollout after a pause, even if it took one moment", [at(1000, pod("a")), at(20_000, pod("b"))], 1000],
    ["a long series of statuses", [at(1000, pod("a")), ...retries(20_000, 21_000, 22_000, 23_000, 24_000)], 1000],
    [
      "the previous series, if the last is only a retry",
      [at(1000, pod("a")), at(20_000, pod("b")), ...retries(60_000, 61_000)],
      1000,
    ],
    [
      "the start of a rollout that has pauses",
      [
        ...[at(1000, pod("a")), at(20_000, rolling(2)), at(20_000, pod("b"))],
        ...[at(50_000, rolling(3)), at(50_000, pod("c")), at(80_000, web), { at: 80_000, key: "Pod/default/a" }],
      ],
      1000,
    ],
    [
      "a change after a finished rollout",
      [at(1000, rolling(2)), at(1000, pod("a")), at(2000, web), at(50_000, { ...web, ready: 1 }), at(50_000, pod("b"))],
      2000,
    ],
  ])("begins with %s", (_, changes, begins) => {
    const scene = [pod("old"), web].map((object) => [summaryKey(object), object] as const);
    expect(replayStartTime(new ClusterHistory({ at: 0, scene, changes }), everywhere)).toBe(begins);
  });

  beforeEach(() => {
    vi.useFakeTimers();
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  it("plays the changes at the chosen speed, and ends live", () => {
    const history = new ClusterHistory({
      at: 0,
      scene: [],
      changes: [1000, 2000, 3000, 4000].map((time) => at(time, pod(`web-${time}`))),
    });
    let state = {
      history,
      moment: undefined,
      namespace: "",
      isPlaying: false,
      speed: 1,
      texts: en,
    } as unknown as PageState;
    const player = createPlayer(
      () => state,
      (change) => {
        state = { ...state, ...change };
      },
      new AbortController().signal,
    );
    const seen = () => [state.isPlaying, state.moment];
    player.play();
    expect(seen()).toEqual([true, 0]);
    vi.advanceTimersByTime(1000);
    expect(seen()).toEqual([true, 1000]);
    player.setSpeed(4);
    vi.advanceTimersByTime(250);
    expect(seen()).toEqual([true, 2000]);
    player.pause();
    vi.advanceTimersByTime(10_000);
    expect(seen()).toEqual([false, 2000]);
    player.play();
    vi.advanceTimersByTime(500);
    expect(seen()).toEqual([false, undefined]);
  });
});

describe("a wait reason in a replay", () => {
  const starting = pod("web", { ready: false, status: "ContainerCreating" });
  const sceneWith = (pod: PodSummary) => new Map<string, ObjectSummary>([[summaryKey(pod), pod]]);
  const reason = (sentence: string) =>
    waitReason(
      { reasons: [{ about: { kind: "Pod", ...named("web") }, because: "it starts.", sentence, below: [] }], text: "" },
      { snapshot: sceneWith(starting), texts: en },
    );
  const reasons = [100, 100, 200].reduce(
    (all, time, i) =>
      appendReasons(all, { at: time, waitReasons: new Map([["Pod/default/web", reason(`web is not Ready ${i}`)]]) }),
    [] as ReturnType<typeof appendReasons>,
  );
  it("is the last one that the server sent before that time", () => {
    expect(recordedReasonsAt(reasons, 99).size).toBe(0);
    expect(recordedReasonsAt(reasons, 150).get("Pod/default/web")?.text).toBe("web is not Ready 1");
    expect(recordedReasonsAt(reasons).get("Pod/default/web")?.text).toBe("web is not Ready 2");
  });
  it("is marked stale as soon as its pod changes", () => {
    const key = "Pod/default/web";
    expect(reasonsAt(reasons, sceneWith(starting), undefined).get(key)).toEqual({
      text: "web is not Ready 2",
      short: "it starts",
      isStuck: true,
      isOld: false,
    });
    expect(reasonsAt(reasons, sceneWith(pod("web")), undefined).get(key)?.isOld).toBe(true);
    expect(reasonsAt(reasons, sceneWith(pod("web")), 300).has(key)).toBe(false);
  });
});

describe("the time slider", () => {
  const failing = { ready: false, status: "CrashLoopBackOff" };
  it("marks where an object began to fail, in the visible namespaces", () => {
    const history = new ClusterHistory({
      at: 0,
      scene: [["Pod/default/old", pod("old", failing)]],
      changes: [
        at(1000, pod("old", { ...failing, restarts: 1 })),
        at(2000, pod("web", failing)),
        at(2500, pod("hidden", { ...failing, namespace: "other" })),
        at(3000, pod("web", { ...failing, restarts: 1 })),
        at(4000, pod("web")),
        at(5000, pod("web", failing)),
        at(6000, { kind: "Node", namespace: "", name: "node-0", ready: false }),
      ],
    });
    const isShown = (namespace: string) => namespace !== "other";
    const stops = timelineStops(history, isShown);
    const marks = buildMarks(stops.length, findFailures(history, stops, isShown));
    expect(marks.map(({ failedObjectName: failed = "" }) => failed)).toEqual(["", "web", "", "", "web", "node-0"]);
  });
  it("limits the number of marks, and keeps the exact position of a failure", () => {
    const marks = buildMarks(8000, new Map([[4321, "web"]]));
    expect(marks).toHaveLength(MAX_MARKS);
    expect(marks.filter(({ failedObjectName: failed }) => failed)).toEqual([
      { position: 4321, failedObjectName: "web" },
    ]);
  });
});
