import { describe, expect, it } from "vitest";
import { validateContainerLogStatus } from "../../../server/streams/containers.js";
import { pollUntil } from "../../support/cluster.js";
import { heard, POD, served } from "./served.js";

const server = served();

const invalid = (why: string): string => `PodLogOptions "web" is invalid: ${why}`;

describe("log: over HTTP", () => {
  it.each([
    ["a missing pod", "none/log", 404, 'pods "none" not found'],
    ["an unknown container", "web/log?container=x", 400, "container x is not valid for pod web"],
    [
      "a multi-container pod without a container name",
      "several/log",
      400,
      "a container name must be specified for pod several, choose one of: [first a b]",
    ],
    ["a container without status", "several/log?container=a", 400, 'container "a" in pod "several" is not available'],
    [
      "a container that has not started",
      "new/log",
      400,
      'container "main" in pod "new" is waiting to start: ContainerCreating',
    ],
    [
      "previous=true without a previous container",
      "web/log?previous=true",
      400,
      'previous terminated container "main" in pod "web" not found',
    ],
    ["a pod on a missing node", "lost/log", 404, 'nodes "node-9" not found'],
    ["a non-numeric tailLines", "web/log?tailLines=x", 400, 'strconv.ParseInt: parsing "x": invalid syntax'],
    [
      "an invalid sinceTime",
      "web/log?sinceTime=x",
      400,
      'parsing time "x" as "2006-01-02T15:04:05Z07:00": cannot parse "x" as "2006"',
    ],
    [
      "a negative tailLines",
      "web/log?tailLines=-1",
      422,
      invalid("tailLines: Invalid value: -1: must be greater than or equal to 0"),
    ],
    ["limitBytes=0", "web/log?limitBytes=0", 422, invalid("limitBytes: Invalid value: 0: must be greater than 0")],
    [
      "sinceSeconds=0",
      "web/log?sinceSeconds=0",
      422,
      invalid("sinceSeconds: Invalid value: 0: must be greater than 0"),
    ],
    [
      "both sinceSeconds and sinceTime",
      "web/log?sinceSeconds=1&sinceTime=2026-01-01T00:00:00Z",
      422,
      invalid("[]: Forbidden: at most one of `sinceTime` or `sinceSeconds` may be specified"),
    ],
    ["the stream parameter", "web/log?stream=Stdout", 422, invalid("stream: Forbidden: may not be specified")],
    [
      "a 404 from the kubelet",
      "web/log?tailLines=404",
      404,
      "the server could not find the requested resource ( pods/log web)",
    ],
    ["a 500 from the kubelet", "web/log?tailLines=500", 500, "Internal error occurred: the log is gone"],
  ])("returns an error for %s", async (_what, path, code, message) => {
    const { body } = await server.get(`${POD}/${path}`);
    expect([body.code, body.message]).toEqual([code, message]);
  });

  it("returns the log, or 204 for an unscheduled pod", async () => {
    const answer = await server.get(
      `${POD}/web/log?tailLines=5&timestamps=1&follow=false&sinceTime=2026-01-01T01:00:00%2B01:00`,
    );
    expect([answer.code, answer.type, answer.text]).toEqual([200, "text/plain", "one\ntwo\n"]);
    expect(server.pods.asked.at(-1)).toMatchObject([
      "main",
      { container: "main", tailLines: 5, timestamps: true, follow: false, sinceTime: "2026-01-01T00:00:00Z" },
    ]);
    expect(await server.get(`${POD}/nowhere/log`)).toMatchObject({ code: 204, text: "" });
  });

  it.each([
    ["text/plain, application/json", 200],
    ["text/plain", 406],
    ["text/html", 406],
  ])("answers Accept: %s with %i", async (accept, code) => {
    expect((await server.get(`${POD}/web/log`, { accept })).code).toBe(code);
  });

  it("streams existing lines immediately with follow, and stops when the client disconnects", async () => {
    const away = new AbortController();
    const answer = await fetch(`${server.url}${POD}/web/log?follow=true`, { signal: away.signal });
    const first = await answer.body?.getReader().read();
    expect(Buffer.from(first?.value ?? []).toString()).toBe("one\n");
    const before = server.pods.left.length;
    away.abort();
    await pollUntil(
      () => server.pods.left.slice(before),
      (left) => left.includes("log"),
    );
  });
});

describe("log: over WebSocket", () => {
  it.each([
    ["no subprotocol", [], "", ["", "one\n", "two\n"]],
    ["binary.k8s.io", ["binary.k8s.io"], "binary.k8s.io", ["", "one\n", "two\n"]],
    ["base64.binary.k8s.io", ["x", "base64.binary.k8s.io"], "base64.binary.k8s.io", ["", "b25lCg==", "dHdvCg=="]],
  ])("streams the log with %s", async (_name, protocols, protocol, messages) => {
    const answer = await heard(server.socket(`${POD}/web/log`, protocols));
    expect([answer.protocol, answer.messages.map(String)]).toEqual([protocol, messages]);
  });

  it("refuses other protocols", async () => {
    expect((await heard(server.socket(`${POD}/web/log`, ["v4.channel.k8s.io"]))).refusal?.code).toBe(403);
  });
});

describe("validateContainerLogStatus", () => {
  const ended = { exitCode: 0, containerID: "containerd://1" };
  it.each([
    [
      "explains ErrImagePull",
      { state: { waiting: { reason: "ErrImagePull" } } },
      false,
      "is waiting to start: image can't be pulled",
    ],
    [
      "explains ImagePullBackOff",
      { state: { waiting: { reason: "ImagePullBackOff" } } },
      false,
      "is waiting to start: trying and failing to pull image",
    ],
    [
      "explains PodInitializing",
      { state: { waiting: { reason: "PodInitializing" } } },
      false,
      "is waiting to start: PodInitializing",
    ],
    ["explains an empty state", { state: {} }, false, "is waiting to start - no logs yet"],
    [
      "rejects a terminated container without an ID",
      { state: { terminated: { exitCode: 1 } } },
      false,
      "is terminated",
    ],
    ["accepts a terminated container", { state: { terminated: ended } }, false, undefined],
    [
      "accepts CrashLoopBackOff with a last state",
      { state: { waiting: { reason: "CrashLoopBackOff" } }, lastState: { terminated: ended } },
      false,
      undefined,
    ],
    [
      "accepts previous=true with a last state",
      { state: { running: {} }, lastState: { terminated: ended } },
      true,
      undefined,
    ],
  ])("%s", (_name, status, previous, text) => {
    const full = { name: "main", ready: false, restartCount: 0, image: "", imageID: "", ...status };
    const why = validateContainerLogStatus(
      { metadata: { name: "web" }, spec: { containers: [] }, status: { containerStatuses: [full] } },
      "main",
      previous,
    );
    expect(why).toBe(text && `container "main" in pod "web" ${text}`);
  });
});
