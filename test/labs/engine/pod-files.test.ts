import { existsSync, mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { startCluster } from "../../../cluster/index.js";
import type { Lab } from "../../../labs/definition/format.js";
import { clusterOptionsOf } from "../../../labs/engine/cluster.js";

const PAGE = "/usr/share/nginx/html/index.html";
const HOOKED = { lifecycle: { postStart: { exec: { command: ["sh", "-c", `echo hook >${PAGE}`] } } } };

it("keeps what exec changes in a lab's pods until their containers restart", async () => {
  const state = mkdtempSync(path.join(os.tmpdir(), "pod-files-"));
  const options = { state, ...clusterOptionsOf({} as Lab), shortestStopMs: 0 };
  let cluster = await startCluster(options);
  onTestFinished(async () => {
    await cluster.stop();
    rmSync(state, { recursive: true, force: true });
  });
  const pods = { plain: {}, hooked: HOOKED };
  const inBoth = <T>(run: (pod: string) => Promise<T>) =>
    Promise.all(Object.keys(pods).map((name) => run(`pod/${name}`)));
  const write = (text: string) => inBoth((pod) => cluster.exec(pod, ["sh", "-c", `printf ${text} >${PAGE}`]));
  // An exec would itself restore the files.
  const pages = () =>
    inBoth(async (pod) => (await cluster.fetch(`http://${(await cluster.wait(pod, "ready")).status?.podIP}`)).text());
  for (const [name, fields] of Object.entries(pods)) {
    const containers = [{ name: "web", image: "nginx", ...fields }];
    await cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name }, spec: { containers } });
  }
  const [{ metadata }] = await inBoth((pod) => cluster.wait(pod, "ready"));

  await write("one");
  const snapshot = await cluster.snapshot();
  await write("two");
  await cluster.restore(snapshot);
  expect(await pages()).toEqual(["one", "one"]);

  await write("three");
  await cluster.stop();
  cluster = await startCluster(options);
  expect(await pages()).toEqual(["three", "three"]);

  await cluster.exec("pod/hooked", ["nginx", "-s", "stop"]).catch(() => {});
  await expect.poll(pages).toEqual(["three", "hook\n"]);
  await cluster.restore(await cluster.snapshot());
  expect(await pages()).toEqual(["three", "hook\n"]);

  const folder = path.join(state, "pods", metadata.uid ?? "");
  expect(existsSync(folder)).toBe(true);
  await cluster.delete("pod/plain");
  await expect.poll(() => existsSync(folder)).toBe(false);
});
