import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type ClusterApi, connect } from "../../../client/remote/cluster-api.js";
import { pollUntil } from "../../support/cluster.js";
import { buildOnce, type Ended, mockube, run, type Started } from "../mockube.js";

let home: string;
let cluster: Started;
let api: ClusterApi;
beforeAll(async () => {
  buildOnce();
  home = mkdtempSync(path.join(os.tmpdir(), "mockube-image-"));
  const own = ["--port", "0", "--dns-port", "0", "--pace", "instant", "--nodes", "2"];
  cluster = mockube(["up", "--state", path.join(home, "state"), ...own], { env: { HOME: home } });
  await cluster.shows(/export KUBECONFIG=/);
  api = await connect(path.join(home, "state/kubeconfig"));
});
afterAll(async () => {
  cluster.kill("SIGKILL");
  await cluster.ended;
  rmSync(home, { recursive: true, force: true });
});

const image = (...args: string[]): Promise<Ended> =>
  run(["image", ...args], { env: { HOME: home, KUBECONFIG: path.join(home, "state/kubeconfig") } });
/** Creates a pod that does not pull its image, and returns why it waits. */
async function waits(name: string, nodeName: string, of: string): Promise<string | undefined> {
  const spec = { nodeName, containers: [{ name: "c", image: of, imagePullPolicy: "Never" }] };
  await api.request("POST", "/api/v1/namespaces/default/pods", {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name },
    spec,
  });
  const state = async () =>
    (await api.request("GET", `/api/v1/namespaces/default/pods/${name}`)).body.status?.containerStatuses?.[0].state ??
    {};
  const { waiting } = await pollUntil(state, (now) => now.running !== undefined || /^Err/.test(now.waiting?.reason));
  return waiting && `${waiting.reason}: ${waiting.message}`;
}

describe("mockube image", () => {
  it("loads images, which pods then find on their nodes", async () => {
    const missing = 'ErrImageNeverPull: Container image "my-app:1" is not present with pull policy of Never';
    expect(await waits("early", "node-0", "my-app:1")).toBe(missing);
    expect(await image("load", "my-app:1", "--nodes", "node-1")).toEqual({
      code: 0,
      stdout: "image docker.io/library/my-app:1 loaded on node node-1\n",
      stderr: "",
    });
    expect([await waits("other", "node-0", "my-app:1"), await waits("there", "node-1", "my-app:1")]).toEqual([
      missing,
      undefined,
    ]);
    expect((await image("load", "my-app:1", "example.com/worker")).stdout).toBe(
      "image docker.io/library/my-app:1 loaded on 2 nodes\nimage example.com/worker:latest loaded on 2 nodes\n",
    );
    expect(await waits("late", "node-0", "docker.io/library/my-app:1")).toBeUndefined();
    expect((await image("list")).stdout).toBe(
      "docker.io/library/my-app:1  2 nodes\nexample.com/worker:latest   2 nodes\n",
    );
    expect(JSON.parse((await image("list", "--json")).stdout)).toEqual([
      { name: "docker.io/library/my-app:1", nodes: ["node-0", "node-1"] },
      { name: "example.com/worker:latest", nodes: ["node-0", "node-1"] },
    ]);
    const { images } = (await api.request("GET", "/api/v1/nodes/node-1")).body.status;
    expect(images).toHaveLength(2);
    expect(images[0]).toEqual({
      names: [expect.stringMatching(/^docker\.io\/library\/my-app@sha256:/), "docker.io/library/my-app:1"],
      sizeBytes: expect.any(Number),
    });
  });
  it.each([
    ["an invalid image name", ["load", "My App"], "My App is not a valid image name: invalid reference format"],
    ["an unknown node", ["load", "a", "--nodes", "node-0,nope"], "no simulated node nope"],
    ["a missing image name", ["load"], "missing required argument 'name'"],
  ])("rejects %s", async (_name, args, text) => {
    const { code, stdout, stderr } = await image(...args);
    expect([code, stdout]).toEqual([1, ""]);
    expect(stderr).toContain(text);
  });
  it.each([
    ["image", ["--help"]],
    ["image load", ["load", "--help"]],
    ["image list", ["list", "--help"]],
  ])("shows examples in the help of %s", async (_name, args) =>
    expect((await image(...args)).stdout).toContain("$ mockube image load my-app:1.0\n"),
  );
});
