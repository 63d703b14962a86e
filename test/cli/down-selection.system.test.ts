/** `mockube down` without a flag that selects a cluster. The commands that it prints are pasted into a shell. */
import { execFile } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ClusterStatus } from "../../cli/selection/status.js";
import { connect, requireSuccess } from "../../client/remote/cluster-api.js";
import { startCluster } from "../../cluster/index.js";
import { buildOnce, type Ended } from "./mockube.js";

const UP = "mockube up --detach --port 0 --dns-port 0 --no-page";
const SCRATCH = "KUBECONFIG=.mockube/clusters/scratch/kubeconfig";

let home: string;
beforeEach(() => {
  home = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), "down ")));
});
afterEach(async () => {
  for (const { pid } of await list()) if (pid) process.kill(pid, "SIGKILL");
  fs.rmSync(home, { recursive: true, force: true, maxRetries: 3 });
});

function shell(line: string): Promise<Ended> {
  const PATH = `${buildOnce()}${path.delimiter}${process.env.PATH}`;
  const env = { ...process.env, PATH, HOME: home, TMPDIR: home, KUBECONFIG: undefined, NO_COLOR: "1" };
  return new Promise((resolve) =>
    execFile("sh", ["-c", line], { cwd: home, env }, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, stdout, stderr }),
    ),
  );
}

async function succeed(line: string): Promise<string> {
  const { code, stdout, stderr } = await shell(line);
  expect(code, `${line}\n${stderr}`).toBe(0);
  return stdout;
}

const list = async (): Promise<ClusterStatus[]> => JSON.parse(await succeed("mockube list --json"));
const statuses = async (): Promise<Record<string, string>> =>
  Object.fromEntries((await list()).map(({ name, state, status }) => [name ?? (state ? "default" : "memory"), status]));

/** Expects a refusal, and returns the commands in it. */
async function refusal(line: string): Promise<string[]> {
  const { code, stdout, stderr } = await shell(line);
  expect({ code, stdout }, stderr).toEqual({ code: 1, stdout: "" });
  expect(stderr).toContain("nothing was stopped or deleted");
  return stderr.match(/mockube down .*/g) ?? [];
}

describe("mockube down, while kubectl uses another mockube", () => {
  it("touches neither cluster, and prints a command for each with the same flags", async () => {
    await succeed(`${UP} && ${UP} --name scratch`);
    const [stopScratch, stopDefault] = await refusal(`${SCRATCH} mockube down`);
    const [deleteScratch, deleteDefault] = await refusal(`${SCRATCH} mockube down --delete --force --yes`);
    expect(await statuses()).toEqual({ default: "running", scratch: "running" });
    expect(deleteScratch).toBe("mockube down --name scratch --delete --force --yes");

    await succeed(`${SCRATCH} ${stopScratch}`);
    expect(await statuses()).toEqual({ default: "running", scratch: "stopped" });
    expect(await refusal(`${SCRATCH} mockube down`)).toEqual([stopScratch, stopDefault]);
    await succeed(`${SCRATCH} ${stopDefault}`);
    expect(await statuses()).toEqual({ default: "stopped", scratch: "stopped" });
    await succeed(`${SCRATCH} ${deleteDefault}`);
    expect(await statuses()).toEqual({ scratch: "stopped" });

    expect(await refusal(`${SCRATCH} mockube down`)).toEqual([stopScratch]);
    await succeed(`${SCRATCH} ${deleteScratch}`);
    expect(await statuses()).toEqual({});
  });

  it("names the kubeconfig of a cluster in memory, but only while that cluster runs", async () => {
    await succeed(`${UP} && ${UP} --memory --kubeconfig .kube/config`);
    const [memory, saved] = await refusal("mockube down --delete --yes");
    await succeed(memory);
    expect(await statuses()).toEqual({ default: "running" });
    expect(await refusal("mockube down --delete --yes")).toEqual([saved]);
  });

  it("tells the clusters of added users apart", async () => {
    await succeed(`${UP} && ${UP} --name scratch && mockube user add ann && mockube user add bob --name scratch`);
    const [scratch] = await refusal("KUBECONFIG=bob.kubeconfig mockube down");
    expect(scratch).toBe("mockube down --name scratch");
    await succeed("KUBECONFIG=ann.kubeconfig mockube down");
    expect(await statuses()).toEqual({ default: "stopped", scratch: "running" });
  });

  it("does not take a fork for its origin", async () => {
    await succeed(UP);
    const api = await connect(path.join(home, ".mockube/kubeconfig"), true);
    const { kubeconfig } = await requireSuccess(api.request("POST", "/mockube/forks"));
    fs.writeFileSync(path.join(home, "fork"), kubeconfig);
    expect(await refusal("KUBECONFIG=fork mockube down --delete --yes")).toHaveLength(1);
  });

  it.each([undefined, "library"])("offers no command for a program's cluster (state: %s)", async (folder) => {
    await succeed(UP);
    const kubeconfig = path.join(home, "own");
    await using _cluster = await startCluster({ kubeconfig, state: folder && path.join(home, folder), nodes: 0 });
    expect(await refusal("KUBECONFIG=own mockube down")).toEqual([`mockube down --state '${home}/.mockube'`]);
  });

  it("accepts the command that `up` advises", async () => {
    await succeed(`${UP} --name scratch`);
    const [advice = ""] = /mockube down.*/.exec(await succeed(`${SCRATCH} ${UP}`)) ?? [];
    await succeed(`${SCRATCH} ${advice}`);
    expect(await statuses()).toEqual({ default: "stopped", scratch: "running" });
  });
});

describe("mockube down", () => {
  it("stops the default cluster while kubectl uses it, or uses no mockube", async () => {
    const work = {
      clusters: [{ name: "work", cluster: { server: "https://work.example" } }],
      contexts: [{ name: "work", context: { cluster: "work" } }],
      "current-context": "work",
    };
    fs.writeFileSync(path.join(home, "work"), JSON.stringify(work));
    for (const file of ["work", ".mockube/kubeconfig"]) {
      await succeed(UP);
      expect(await shell(`KUBECONFIG=${file} mockube down`)).toEqual({
        code: 0,
        stdout: "mockube has stopped\n",
        stderr: "",
      });
    }
  });

  it("reports the folder of named clusters as kept only if it has more than the registry", async () => {
    const deleteDefault = `${UP} >/dev/null && mockube down --delete --yes`;
    await succeed(`${UP} --state elsewhere`);
    expect(await succeed(deleteDefault)).not.toContain("kept other files");
    expect(await list()).toMatchObject([{ state: path.join(home, "elsewhere") }]);
    await succeed(`${UP} --name scratch`);
    expect(await succeed(deleteDefault)).toContain("kept other files there: clusters\n");
  });
});
