import { describe, expect, it } from "vitest";
import { check, job, manifest, pod, script, secretVariable, start } from "./support.js";

const secret = (value: string) =>
  manifest("v1", "Secret", "token", { stringData: { value, word: "container", short: "in" } });
const TOKEN = secretVariable("token", "value");
const READ = { command: ["sh", "-ec", "cat $TOKEN"] };

describe("Secret values in findings", () => {
  it.each<[string, object, string, string?]>([
    ["a log", script("echo login $TOKEN failed; exit 1"), "login *** failed"],
    ["a log with part of a value", script('echo "$TOKEN" | tail -2; exit 1'), '["***"]', "first\nhunter2\n"],
    ["a note", READ, "/*** in container main"],
    ["a truncated note", READ, "/*** in container main", "hunter2/x".repeat(50)],
    [
      "a truncated note that also has the start of the value elsewhere",
      { command: ["sh", "-ec", "cat a-prefix-of-all-tokens-$TOKEN"] },
      "tokens-*** in container main",
      `a-prefix-of-all-tokens/${"hunter2/x".repeat(50)}`,
    ],
    ["an overridden failure", { command: ["sh", "-c", `tool; : \${URL:?not $TOKEN}`] }, "URL: not ***"],
    ["a start error", { image: "busybox", command: ["$(TOKEN)"] }, "***"],
    [
      "a probe's output",
      {
        ...script("sleep 999"),
        livenessProbe: { periodSeconds: 1, exec: { command: ["sh", "-c", "echo $TOKEN; false"] } },
      },
      "): ***",
    ],
  ])("masks them in %s", async (_, container, expected, value = "hunter2") => {
    const cluster = await start();
    await cluster.apply([secret(value), pod("app", { ...container, ...TOKEN })]);
    const output = JSON.stringify([await check(cluster, "within=5s"), await cluster.why("pod/app")]);
    expect(output).toContain(expected);
    expect(output).not.toContain("hunter2");
  });

  it("masks them after a Helm hook and its Secret are deleted", async () => {
    const cluster = await start();
    const metadata = { name: "hook", annotations: { "helm.sh/hook": "pre-install" } };
    await cluster.apply([secret("hunter2"), { ...job("hook", { ...READ, ...TOKEN }), metadata }]);
    await check(cluster);
    for (const object of ["job/hook", "secret/token"]) await cluster.delete(object);
    const output = JSON.stringify(await check(cluster));
    expect(output).toContain("/*** in container main");
    expect(output).not.toContain("hunter2");
  });
});
