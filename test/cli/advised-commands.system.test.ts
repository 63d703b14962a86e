/** Pastes advised commands into a shell, in the situation that has printed them. */
import { execFile } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { buildOnce, mockube } from "./mockube.js";

const FREE_PORTS = "--port 0 --dns-port 0 --no-page";

let home: string;
beforeEach(() => {
  home = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), "advised ")));
});
afterEach(async () => {
  for (const { pid } of JSON.parse(await paste("mockube list --json"))) if (pid) process.kill(pid, "SIGKILL");
  fs.rmSync(home, { recursive: true, force: true, maxRetries: 3 });
});

function shell(line: string): Promise<{ isSuccess: boolean; output: string }> {
  const PATH = `${buildOnce()}${path.delimiter}${process.env.PATH}`;
  const env = { ...process.env, PATH, HOME: home, TMPDIR: home, KUBECONFIG: undefined, NO_COLOR: "1" };
  return new Promise((resolve) =>
    execFile("sh", ["-c", line], { cwd: home, env }, (error, stdout, stderr) =>
      resolve({ isSuccess: !error, output: stdout + stderr }),
    ),
  );
}

async function paste(line: string): Promise<string> {
  const { isSuccess, output } = await shell(line);
  expect(isSuccess, `${line}\n${output}`).toBe(true);
  return output;
}

function findAdvice(output: string, words: string): string {
  const [advice] = new RegExp(`mockube ${words}(?:(?!\\. )[^\`\\n])*`).exec(output) ?? [];
  expect(advice, output).toBeDefined();
  return advice ?? "";
}
const adviceOf = async (line: string, words: string): Promise<string> => findAdvice((await shell(line)).output, words);

it("starts, stops, resumes and deletes the cluster in another folder", async () => {
  const state = "--state 'my state'";
  const start = await adviceOf(`mockube why web ${state}`, "up");
  expect(await adviceOf(`mockube kubeconfig ${state}`, "up")).toBe(start);
  const summary = await paste(`${start} -d ${FREE_PORTS} --clock manual`);
  await paste(await adviceOf(`mockube up ${state} ${FREE_PORTS}`, "down"));
  await paste(`${await adviceOf("KUBECONFIG='my state/kubeconfig' mockube why web", "up")} -d`);
  await paste(`mockube clock advance 1s ${state}`);
  await paste(findAdvice(summary, "down"));
  await paste(`${await adviceOf("mockube kubeconfig --remove --kubeconfig 'my state/kubeconfig'", "down")} --yes`);
  expect(fs.existsSync(path.join(home, "my state"))).toBe(false);
});

it("reaches, resumes and recreates a named cluster", async () => {
  const spec = { type: "NodePort", ports: [{ port: 80 }] };
  fs.writeFileSync(
    path.join(home, "web.json"),
    JSON.stringify({ apiVersion: "v1", kind: "Service", metadata: { name: "web" }, spec }),
  );
  const summary = await paste("mockube up -d --name shop --environment local --publish-ingress 0 --from web.json");
  expect(await paste(findAdvice(summary, "url").replace("NAME", "web"))).toContain("http://127.0.0.1:");
  await paste(findAdvice(summary, "down"));
  const resume = await adviceOf("mockube url web --name shop", "up");
  await paste(`${await adviceOf(`${resume} -d --nodes 2`, "down --delete")} --yes`);
  expect(JSON.parse(await paste("mockube list --json"))).toEqual([]);
});

it("replaces the commands of kind and minikube", async () => {
  await paste(`${await adviceOf("mockube start", "up")} ${FREE_PORTS}`);
  expect(await paste(await adviceOf("mockube get clusters", "list"))).toContain("running");
  expect(await paste(await adviceOf("mockube get kubeconfig", "kubeconfig"))).toContain("current-context");
  await paste(await adviceOf("mockube stop", "down"));
  await paste(`${await adviceOf("mockube delete", "down")} --yes`);
  expect(JSON.parse(await paste("mockube list --json"))).toEqual([]);
});

it("opens a kept cluster with its options, and removes the nodes that have joined it", async () => {
  const open = await adviceOf("mockube exec --keep-on-failure --environment gke --clock skipping -- false", "up");
  expect(open).toContain("--environment gke");
  const { kubeconfig } = JSON.parse(await paste(`${open} -d --json 2>/dev/null`));
  const nodes = mockube(["nodes", "--count", "1", "--yes", "--kubeconfig", kubeconfig], { env: { HOME: home } });
  await nodes.shows(/kubelets/);
  nodes.kill("SIGINT");
  await paste(`${findAdvice((await nodes.ended).stderr, "nodes")} --yes`);
});

it("starts a new lab whose folder needs quotes", async () => {
  await paste(`${await adviceOf("mkdir 'my labs' && mockube lab new 'my labs/first'", "lab start")} -- true`);
});
