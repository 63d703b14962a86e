import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parseTargetArguments } from "../../../cluster/arguments/target-arguments.js";
import type { Explanation } from "../../../cluster/index.js";
import { simulateAnnotation, workload } from "../../diagnosis/why/support.js";
import { HttpClient } from "../../support/http.js";
import { buildOnce, type Ended, mockube, run, type Started } from "../mockube.js";

let home: string;
let cluster: Started;
const why = (...args: string[]): Promise<Ended> =>
  run(["why", ...args, "--state", path.join(home, "state")], { env: { HOME: home } });
const mockubeClock = (...args: string[]): Promise<Ended> =>
  run(["clock", ...args, "--state", path.join(home, "state")], { env: { HOME: home } });

beforeAll(async () => {
  buildOnce();
  home = mkdtempSync(path.join(os.tmpdir(), "mockube-why-"));
  cluster = mockube(
    [
      "up",
      "--state",
      path.join(home, "state"),
      "--port",
      "0",
      "--dns-port",
      "0",
      "--clock",
      "manual",
      "--pace",
      "instant",
    ],
    {
      env: { HOME: home },
    },
  );
  await cluster.shows(/export KUBECONFIG=/);
  const { readKubeconfig } = await import("../../../client/kubeconfig/server-access.js");
  const { url, ca, token } = await readKubeconfig(path.join(home, "state/kubeconfig"));
  const api = new HttpClient(url, { ca: String(ca), token: token ?? "" });
  const created = await api.request("POST", "/apis/apps/v1/namespaces/default/statefulsets", {
    body: workload("StatefulSet", "web", { annotations: simulateAnnotation("exit", "1") }),
  });
  await api.request("POST", "/api/v1/namespaces/default/services", {
    body: { metadata: { name: "web" }, spec: { clusterIP: "None", selector: created.body.spec.selector.matchLabels } },
  });
  const pod = {
    metadata: { name: "forged" },
    spec: { containers: [{ name: "a", image: "\x1b[2Jno\nweb-0 is ready" }] },
  };
  await api.request("POST", "/api/v1/namespaces/default/pods", { body: pod });
  api.close();
  expect(created.code).toBe(201);
  await mockubeClock("advance", "5s");
});
afterAll(async () => {
  cluster.kill("SIGKILL");
  await cluster.ended;
  rmSync(home, { recursive: true, force: true });
});

const SENTENCE =
  "web-1 is not created: web-0 is not Ready (OrderedReady). web-0's container is in CrashLoopBackOff, next try in 5 s";

describe("mockube why", () => {
  it.each([
    ["pod/NAME", ["pod/web-1"]],
    ["pods/NAME", ["pods/web-1"]],
    ["po NAME", ["po", "web-1"]],
    ["sts/NAME", ["sts/web"]],
    ["statefulset NAME", ["statefulset", "web"]],
    ["a fully qualified kind", ["StatefulSets.v1.apps", "web"]],
    ["a group and namespace", ["statefulsets.apps/web", "-n", "default"]],
  ])("explains a blocked StatefulSet given %s", async (_name, args) => {
    const { code, stdout, stderr } = await why(...args);
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    expect(stdout.split("\n")).toEqual([
      "container nginx of web-0 exited with code 1 (Error)",
      "  fix:",
      "    1. remove the annotation that simulates this: simulate.mockube.dev/exit",
      "    2. delete the pod, which may block its own update:",
      expect.stringMatching(/^ +kubectl --kubeconfig \S+ delete pod\/web-0 -n default$/),
      "  effect: web-1 is not created: web-0 is not Ready (OrderedReady)",
      "  effect: web-0 is not Ready: its container is in CrashLoopBackOff, next try in 5 s (restartPolicy Always)",
      `  time is paused in this cluster: mockube clock advance --kubeconfig ${path.join(home, "state/kubeconfig")} 5s`,
      "",
    ]);
  });
  it("follows a Korean locale for text, but needs --language for JSON", async () => {
    const env = { HOME: home, LC_ALL: "ko_KR.UTF-8" };
    const runCommand = (...args: string[]) =>
      run(["why", "pod/web-1", ...args, "--state", path.join(home, "state")], { env });
    expect((await runCommand()).stdout).toContain(
      "web-0의 컨테이너 nginx가 코드 1로 종료되었습니다 (Error)\n  해결:\n",
    );
    expect(JSON.parse((await runCommand("-o", "json")).stdout)).toMatchObject({
      reasons: [{ state: "is not created" }],
    });
    expect(JSON.parse((await runCommand("-o", "json", "--language", "ko")).stdout)).toMatchObject({
      reasons: [{ state: "생성되지 않았습니다" }],
    });
  });
  it("escapes control characters in an image name", async () => {
    const { stdout } = await why("pod/forged");
    expect(stdout).toContain("\\x1b[2Jno\\nweb-0 is ready");
    expect(stdout).not.toMatch(/[^\P{Cc}\n]|^web-0/mu);
  });
  it("escapes control characters in invalid arguments", async () => {
    expect((await run(["up", "--\x1b[2J\nx"])).stderr).toBe("error: unknown option '--\\x1b[2J\\nx'\n(try --help)\n");
    expect((await run(["snapshots"])).stderr).toBe(
      "error: unknown command 'snapshots'\n(Did you mean snapshot?)\n(try --help)\n",
    );
    expect((await why("pod/a\x1b[2J")).stderr).toMatch(/^mockube: \P{Cc}*\\x1b\[2J\P{Cc}*\n$/u);
  });
  it("prints the full explanation as JSON", async () => {
    const explanation = JSON.parse((await why("pod/web-1", "-o", "json")).stdout) as Explanation;
    expect(explanation).toMatchObject({
      apiVersion: "mockube.dev/v1",
      kind: "Explanation",
      object: { apiVersion: "v1", kind: "Pod", namespace: "default", name: "web-1", exists: false },
      reasons: [
        {
          by: "statefulset-controller",
          about: { kind: "Pod", name: "web-1" },
          state: "is not created",
          because: "web-0 is not Ready",
          rule: "OrderedReady",
          waitsFor: [{ kind: "Pod", namespace: "default", name: "web-0" }],
          unblocks: "web-0 is Ready",
          sentence: SENTENCE,
          below: [
            { by: "kubelet", because: "container is in CrashLoopBackOff", next: { what: "next try" }, below: [] },
          ],
        },
      ],
    });
    const [{ since, below }] = explanation.reasons;
    expect(Date.parse(below[0].next?.at ?? "") - Date.parse(since ?? "")).toBe(10_000);
  });
  it("explains several objects, as a List in JSON", async () => {
    expect((await why("node", "node-0", "node-1")).stdout).toBe("node node-0 is ready\nnode node-1 is ready\n");
    expect(JSON.parse((await why("node/node-0", "sts/web", "-o", "json")).stdout)).toMatchObject({
      kind: "List",
      items: [{ reasons: [] }, { object: { kind: "StatefulSet" } }],
    });
  });
  it.each([
    ["a missing pod", ["pod/web-9"], 'pods "web-9" not found'],
    ["the wrong namespace", ["sts/web", "-n", "kube-system"], 'statefulsets.apps "web" not found'],
    ["an unknown resource type", ["foo/bar"], 'the server doesn\'t have a resource type "foo"'],
    ["two slashes", ["a/b/c"], "arguments in resource/name form may not have more than one slash"],
    ["an empty name", ["pod/"], "arguments in resource/name form must have a single resource and name"],
    [
      "a name that two objects have",
      ["web"],
      "several objects are named web: choose one of service/web, statefulset/web",
    ],
    ["a type without a name", ["pod"], "specify the object as TYPE/NAME, such as pod/web-0"],
  ])("rejects %s in one line", async (_name, args, text) => {
    expect(await why(...args)).toMatchObject({ code: 1, stdout: "", stderr: `mockube: ${text}\n` });
  });
  it.each(["pod/web-0", "node/node-0"])("accepts the name alone of %s", async (object) => {
    expect(await why(object.split("/")[1])).toEqual(await why(object));
  });
  it("parses TYPE NAME and TYPE/NAME as kubectl does", () => {
    expect(parseTargetArguments(["pod", "a", "b"])).toEqual(["pod/a", "pod/b"]);
    expect(parseTargetArguments(["pod/a", "sts/b"])).toEqual(["pod/a", "sts/b"]);
    expect(() => parseTargetArguments(["pod", "pod/a"])).toThrow(
      "there is no need to specify a resource type as a separate argument when passing arguments in resource/name form",
    );
  });
});
