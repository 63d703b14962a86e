import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, existsSync } from "node:fs";
import net from "node:net";
import { afterEach, describe, expect, it, vi } from "vitest";
import { runHostScript } from "../../../labs/commands/run.js";
import { guardForkingEnvironment } from "../../../testing/guard/wrapped-command.js";
import { kubeconfigFor, OWN_SERVER, scratchHome } from "./scratch-home.js";

afterEach(() => void vi.unstubAllEnvs());

/** Makes this process that of a user with these servers, whose kubectl succeeds at once. */
function becomeUser(...servers: string[]) {
  const { home, write, read } = scratchHome({ ".kube/config": servers.map(kubeconfigFor).join("") });
  chmodSync(write("bin/kubectl", "#!/bin/sh"), 0o755);
  vi.stubEnv("HOME", home).stubEnv("MOCKUBE_OWN_CLUSTER", undefined);
  const env = { HOME: home, PATH: `${home}/bin:/usr/bin:/bin`, KUBECONFIG: write("lab", kubeconfigFor("https://lab")) };
  return { home, write, read, env };
}

describe("a wrapped command", () =>
  it("can use a fork that has the port of a dead cluster, and leaves no scripts behind", async () => {
    const gone = net.createServer().listen(0, "127.0.0.1");
    await once(gone, "listening");
    const url = `https://127.0.0.1:${(gone.address() as net.AddressInfo).port}`;
    await once(gone.close(), "close");
    const user = becomeUser(OWN_SERVER, url);
    const { env, release } = await guardForkingEnvironment(user.env, { command: [] });
    const exitCodeFor = (server: string) =>
      spawnSync("kubectl", ["--kubeconfig", user.write("file", kubeconfigFor(server)), "get", "pods"], { env }).status;
    expect([url, OWN_SERVER].map(exitCodeFor)).toEqual([0, 1]);
    await release();
    expect(existsSync(String(env.MOCKUBE_GUARD_FOLDER))).toBe(false);
  }));

describe("a lab's script", () => {
  it("is refused if it would overwrite the user's kubeconfig", async () => {
    const { home, env, read } = becomeUser(OWN_SERVER);
    await expect(runHostScript('cp "$KUBECONFIG" ~/.kube/config', { folder: home, env })).rejects.toThrow(
      "because it names your own kubeconfig",
    );
    expect(read(".kube/config")).toBe(kubeconfigFor(OWN_SERVER));
  });

  it("reaches the lab's cluster even if the user's kubeconfig lists it", async () => {
    const { home, env } = becomeUser(OWN_SERVER, "https://lab");
    expect(await runHostScript("kubectl get pods", { folder: home, env })).toMatchObject({ exitCode: 0 });
  });
});
