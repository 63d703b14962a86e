import { EventEmitter } from "node:events";
import type { IncomingMessage } from "node:http";
import { describe, expect, it } from "vitest";
import { OutsideClients } from "../../../client/component/outside-clients.js";
import type { CallContext } from "../../../cluster/methods/context/call-context.js";
import { WaitClock } from "../../../cluster/methods/wait/clock.js";

const PODS = "/api/v1/namespaces/default/pods";

function setUp() {
  let now = 0;
  const clients = new OutsideClients(() => now);
  const open = (method: string, url: string, agent = "operator") => {
    const [socket, response] = [{ bytesWritten: 0 }, new EventEmitter()];
    clients.observe(
      {
        method,
        url,
        socket,
        headers: { "user-agent": agent, ...(agent.startsWith("kubectl") && { "kubectl-command": agent }) },
      } as IncomingMessage,
      response,
    );
    return {
      sendEvent: () => socket.bytesWritten++,
      close: (statusCode = 200) => Object.assign(response, { statusCode }).emit("close"),
    };
  };
  /** Repeats an action with pauses, and returns after how many of the pauses the clock was held. */
  const countHolds = (rounds: number, act: (round: number) => unknown, pauseMs = 100): number =>
    Array.from({ length: rounds }, (_, round) => {
      act(round);
      clients.isReacting();
      now += pauseMs;
      return clients.isReacting();
    }).filter(Boolean).length;
  const pass = (ms: number): number => (now += ms);
  return { clients, open, countHolds, pass };
}

describe("outside clients", () => {
  it("hold the clock from an event until their requests end", () => {
    const { open, countHolds } = setUp();
    expect(countHolds(1, open("GET", `${PODS}?watch=true`).sendEvent)).toBe(1);
    expect(countHolds(12, () => open("GET", `${PODS}/a`).close())).toBe(12);
    expect(countHolds(50, (round) => open("PUT", `${PODS}/${round}`).close())).toBe(50);
    expect(countHolds(1, () => {}, 250)).toBe(0);
  });

  it("hold the clock while they create many objects of one kind", () => {
    const { open, countHolds } = setUp();
    expect(countHolds(50, () => open("POST", PODS).close())).toBe(50);
  });

  it.each([
    ["POST", () => PODS],
    ["PUT", (round: number) => `${PODS}/${round % 150}`],
    ["DELETE", (round: number) => `${PODS}/${round}`],
    ["GET", (round: number) => `${PODS}/${round}`],
  ])("hold the clock for a minute of steady progress with %s", (method, urlOf) => {
    const { clients, open, countHolds } = setUp();
    open("GET", `${PODS}?watch=1`).sendEvent();
    expect(countHolds(600, (round) => open(method, urlOf(round)).close())).toBe(600);
    const wait = new WaitClock({ clock: { now: () => 0 }, outsideClients: clients, manualTime: {} } as CallContext);
    expect(wait.describeHold()).toEqual([expect.stringContaining("kept making progress")]);
    expect([countHolds(1, () => {}, 250), wait.describeHold()]).toEqual([0, []]);
  });

  it.each<[string, (round: number) => [method: string, url: string, code?: number]]>([
    ["a creation that is refused", () => ["POST", PODS, 409]],
    ["access reviews", () => ["POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"]],
    ["Events", () => ["POST", "/api/v1/namespaces/default/events"]],
    ["dry runs", () => ["POST", `${PODS}?dryRun=All`]],
    ["reads of the same objects", (round) => ["GET", `${PODS}/${round % 20}`]],
    ["reads of missing objects", (round) => ["GET", `${PODS}/${round}`, 404]],
    ["writes to the same objects", (round) => ["PUT", `${PODS}/${round % 4}`]],
    ["replacing one object", (round) => (round % 2 ? ["DELETE", `${PODS}/a`] : ["POST", PODS])],
  ])("release the clock after ten seconds of %s", (_, requestOf) => {
    const { open, countHolds } = setUp();
    open("GET", `${PODS}?watch=1`).sendEvent();
    const act = (round: number): unknown => {
      const [method, url, code] = requestOf(round);
      return open(method, url).close(code);
    };
    expect(countHolds(300, act)).toBeLessThanOrEqual(120);
    // The loop goes on, so another client's step does not begin a new reaction.
    open("POST", "/api/v1/namespaces/default/secrets", "test").close();
    expect(countHolds(50, act)).toBe(0);
  });

  it("hold the clock from kubectl's deletion of a pod until its watch", () => {
    const { open, countHolds } = setUp();
    const requests = [
      ["DELETE", `${PODS}/a`],
      ["GET", `${PODS}/a`],
      ["GET", `${PODS}?fieldSelector=metadata.name%3Da`],
    ];
    expect(countHolds(3, (round) => open(requests[round][0], requests[round][1], "kubectl delete").close(), 200)).toBe(
      3,
    );
  });

  it.each([
    ["PUT", "/apis/coordination.k8s.io/v1/namespaces/default/leases/a"],
    ["POST", "/mockube/wait"],
    ["POST", `${PODS}/a/exec?command=ls`],
    ["GET", PODS],
  ])("begin no reaction with %s %s", (method, url) => {
    const { open, countHolds } = setUp();
    expect(countHolds(5, () => open(method, url))).toBe(0);
  });

  it.each([
    ["GET", 15, 4],
    ["PUT", 99, 2],
  ])("release the clock if they only repeat a %s, after about %i requests", (method, count, countAfterEvent) => {
    const { open, countHolds } = setUp();
    const watch = open("GET", `${PODS}?watch=1`);
    const poll = (): void => {
      const request = open(method, `${PODS}/a`);
      if (method === "PUT") watch.sendEvent();
      request.close();
    };
    watch.sendEvent();
    expect(countHolds(200, poll)).toBeCloseTo(count, -1);
    watch.sendEvent();
    expect(countHolds(100, poll)).toBe(countAfterEvent);
  });

  it.each(["a write", "an event"])("hold the clock while they read the same objects again after %s", (trigger) => {
    const { open, countHolds } = setUp();
    const watch = open("GET", `${PODS}?watch=1`);
    const write = (): unknown => open("POST", PODS).close();
    write();
    const reconcile = (step: number): void => {
      if (step % 9 > 0) open("GET", `${PODS}/${step % 9}`).close();
      else if (trigger === "a write") write();
      else watch.sendEvent();
    };
    expect(countHolds(180, reconcile, 40)).toBe(180);
  });

  it.each([
    ["another client's writes", "operator", PODS, 2],
    ["its own lease renewals", "test", "/apis/coordination.k8s.io/v1/namespaces/default/leases/a", 0],
  ])("do not hold the clock for a polling client because of %s", (_, writer, url, holds) => {
    const { open, countHolds } = setUp();
    open("GET", `${PODS}?watch=1`, "test").sendEvent();
    const poll = (): unknown => open("GET", `${PODS}/a`, "test").close();
    countHolds(30, poll);
    open("PUT", url, writer).close();
    expect(countHolds(30, poll)).toBe(holds);
  });

  it.each([
    ["operator", 20],
    ["test", 5],
  ])("hold the clock for a watcher's events after a write by the %s: %i of 20", (writer, holds) => {
    const { clients, open, countHolds, pass } = setUp();
    const watch = open("GET", `${PODS}?watch=1`);
    open("POST", PODS, writer).close();
    expect(countHolds(20, () => [pass(300), watch.sendEvent()])).toBe(holds);
    expect(clients.ignoredEventCount).toBe(20 - holds);
  });

  it("are mentioned by a wait whose manual clock has stopped waiting for a watcher, but not by a later wait", () => {
    const { clients, open, countHolds, pass } = setUp();
    const beginWait = (manualTime?: object) =>
      new WaitClock({ clock: { now: () => 0 }, outsideClients: clients, manualTime } as CallContext);
    const [manual, other] = [beginWait({}), beginWait()];
    const watch = open("GET", `${PODS}?watch=1`);
    const sendEvent = () => [pass(300), watch.sendEvent()];
    expect([countHolds(5, sendEvent), manual.describeOvertaking()]).toEqual([5, []]);
    expect(countHolds(1, sendEvent)).toBe(0);
    expect(manual.describeOvertaking()).toEqual([expect.stringContaining("watched, but had never written")]);
    expect([other.describeOvertaking(), beginWait({}).describeOvertaking()]).toEqual([[], []]);
  });

  it("hold the clock for kubectl only if it may be part of a controller", () => {
    const { open, countHolds } = setUp();
    const apply = (): unknown => open("POST", PODS, "kubectl apply").close();
    expect(countHolds(3, open("GET", `${PODS}?watch=true`, "kubectl wait").sendEvent)).toBe(0);
    expect(countHolds(3, apply)).toBe(0);
    open("GET", `${PODS}?watch=true`, "kubectl get");
    expect(countHolds(3, apply)).toBe(3);
  });

  it("release the clock in the end if a request hangs", () => {
    const { open, countHolds } = setUp();
    open("POST", PODS);
    expect(countHolds(20, () => {}, 1000)).toBe(10);
  });
});
