import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parse } from "yaml";
import { ControlClient } from "../support/control.js";
import { buildOnce, mockube, type Started } from "./mockube.js";

let home: string;
let cluster: Started;
beforeAll(async () => {
  buildOnce();
  home = mkdtempSync(path.join(os.tmpdir(), "mockube-control-"));
  const flags = [
    "--memory",
    "--port",
    "0",
    "--dns-port",
    "0",
    "--control-port",
    "0",
    "--nodes",
    "0",
    "--kubeconfig",
    path.join(home, "config"),
  ];
  cluster = mockube(["up", ...flags], { env: { HOME: home } });
});
afterAll(async () => {
  cluster.kill("SIGKILL");
  await cluster.ended;
  rmSync(home, { recursive: true, force: true });
});

it("serves the gRPC control API on --control-port", async () => {
  const [, address] = await cluster.shows(/control +(\S+) \(gRPC\)[\s\S]*export KUBECONFIG=/);
  const { clusters, users } = parse(readFileSync(path.join(home, "config"), "utf8"));
  const ca = Buffer.from(clusters[0].cluster["certificate-authority-data"], "base64").toString();
  const control = new ControlClient(address, ca, users[0].user.token);
  const fork = await control.call("CreateFork");
  const inner = new ControlClient(fork.control, ca, fork.token);
  expect(
    (await inner.call("Load", { manifests: "{ apiVersion: v1, kind: Secret, metadata: { name: a } }" })).objects,
  ).toHaveLength(1);
  // a fork records the requests of its test from the beginning
  expect(await inner.call("ListRequests")).toEqual({});
  for (const client of [inner, control]) client.close();
});
