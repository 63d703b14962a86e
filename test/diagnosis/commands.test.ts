/** The advice suite pastes each fix. These tests cover the other ways in which a command reaches its reader. */
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { command, kubectlCreate } from "../../client/explanations/commands.js";
import { inEnglish, say } from "../../client/explanations/phrase.js";
import { translatorFor } from "../../client/explanations/usage.js";
import type { Cluster, ClusterOptions } from "../../cluster/index.js";
import { inKorean } from "../../diagnosis/korean/index.js";
import { HELP_TOPICS, topicTextFor } from "../../ui/help/topics.js";
import { HttpClient } from "../support/http.js";
import { check, deployment, startWithFullCommands } from "./support.js";

describe("a command in a phrase", () => {
  const reader = { caller: "cli", kubeconfig: () => "/a b/$& {0}" } as const;

  it.each([inEnglish, inKorean])("gets the flag, and the text around it does not", (language) => {
    const quoted = `\`kubectl get pods\` ${inEnglish(command("kubectl", "get", "pods"))}`;
    const phrase = say`${quoted} ${kubectlCreate({ a: "| kubectl get" })} ${command("mockube", "node", "add")}`;
    const flag = "--kubeconfig '/a b/$& {0}'";
    expect(translatorFor(reader, language)(phrase)).toBe(
      `${quoted} \`echo '{"a":"| kubectl get"}' | kubectl ${flag} create -f -\` \`mockube node add ${flag}\``,
    );
  });

  it("reaches no cluster if it is rendered without a reader", () => {
    expect(inEnglish(command("helm", "list"))).toBe("`helm --kubeconfig CLUSTER_KUBECONFIG list`");
  });
});

describe("the commands in a cluster's reports", () => {
  async function startBlocked(options?: ClusterOptions): Promise<Cluster> {
    const cluster = await startWithFullCommands(options);
    const labels = { "pod-security.kubernetes.io/enforce": "baseline" };
    await cluster.patch("namespace/default", { metadata: { labels } });
    await cluster.apply(deployment({}, { hostNetwork: true }));
    await cluster.settle();
    return cluster;
  }

  it("name its kubeconfig in the library, in a failed test and in the web UI", async () => {
    const cluster = await startBlocked();
    const api = new HttpClient(cluster.url, cluster);
    onTestFinished(() => api.close());
    const get = async (route: string) => (await api.request("GET", `/mockube/${route}`)).body;
    const reports = [
      (await cluster.why("deployment/shop")).text,
      (await cluster.why("deployment/shop", { language: "ko" })).text,
      (await cluster.check({ timeoutMs: 0 })).text,
      await cluster.diagnose(),
      await cluster.wait("deployment/shop", "ready", { timeoutMs: 1 }).catch((error) => error.message),
      (await get("why?object=deployment/shop")).text,
    ];
    const flag = ` --kubeconfig ${cluster.kubeconfigFile}`;
    for (const report of reports) expect(report).toContain(`kubectl${flag} label namespace default`);
    expect(await get("problems/kubeconfig-flag")).toEqual({ flag });
    expect(JSON.stringify(await cluster.events("deployment/shop"))).not.toContain("kubeconfig");
  });

  it("name the client's file, or none", async () => {
    const cluster = await startBlocked();
    const report = async (file: string) => JSON.stringify(await check(cluster, `within=0&kubeconfig=${file}`));
    expect(await report("/mine")).toContain("`kubectl --kubeconfig /mine label ");
    expect(await report("")).toContain("`kubectl label ");
  });

  it("do not name a shared kubeconfig, whose current context changes when the cluster stops", async () => {
    const folder = fs.mkdtempSync(path.join(os.tmpdir(), "mockube-commands-"));
    onTestFinished(() => fs.rmSync(folder, { recursive: true }));
    const cluster = await startBlocked({ kubeconfig: path.join(folder, "config") });
    const [, file] = /--kubeconfig (\S+)/.exec((await cluster.why("deployment/shop")).text) ?? [];
    expect(file).not.toContain(folder);
    expect(fs.readFileSync(file, "utf8")).toBe(cluster.kubeconfig);
  });
});

describe("a recipe for one cluster", () => {
  it.each(HELP_TOPICS)("selects it in each command of $name", (topic) => {
    const text = topicTextFor(topic, " --kubeconfig /a");
    expect(text).not.toContain("current cluster");
    const code = text.match(/```.*?```|`[^`]+`/gs)?.join("\n");
    expect(code).toContain("kubectl --kubeconfig /a ");
    expect(code).not.toMatch(/(kubectl|helm|mockube \S+ [\w-]+(?![\w-]))(?! --kubeconfig \/a)/);
  });
});
