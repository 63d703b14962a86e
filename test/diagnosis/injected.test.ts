import { describe, expect, it } from "vitest";
import { selectLines } from "../../diagnosis/evidence/log-excerpt.js";
import { deployment, manifest, pod, script, service, start } from "./support.js";

/** The lines of the first error, after a minute. */
async function errorIn(...batches: object[][]): Promise<string[]> {
  const cluster = await start({ dnsPort: 0 });
  for (const objects of batches) await cluster.apply(objects);
  await cluster.time?.advance(60_000);
  const { findings } = await cluster.check({ timeoutMs: 0 });
  return findings.find(({ severity }) => severity === "error")?.message.split("\n") ?? [];
}

describe("what the cluster has put into a failing pod", () => {
  it("names a reference to a variable that is defined later, or not at all", async () => {
    const env = [
      { name: "URL", value: "db://$(LOGIN)@$(HOSTT)/$$(KEPT)" },
      { name: "LOGIN", value: "me" },
      { name: "HOST", value: "$(LOGIN).$(KUBERNETES_SERVICE_HOST)" },
    ];
    const lines = await errorIn([pod("app", { ...script("echo $URL $(hostname) $(HOSST); exit 1"), env })]);
    expect(lines.filter((line) => line.includes("not expanded"))).toEqual([
      "$(LOGIN) in env[URL] of container main was not expanded: LOGIN is defined after it",
      "$(HOSTT) in env[URL] of container main was not expanded: there is no such variable",
      "$(HOSST) in command of container main was not expanded: there is no such variable, but there is HOST",
    ]);
  });

  it("names the variable that a short name nearly matches", async () => {
    const lines = await errorIn([pod("app", { ...script('test -n "$URL"'), env: [{ name: "URLS", value: "a" }] })]);
    expect(lines).toContain("it refers to the variable URL, but its spec defines URLS");
  });

  it.each([
    [{}, {}, true],
    [{}, { enableServiceLinks: false }, false],
    [{ env: [{ name: "SHOP_PORT", value: "1" }] }, {}, false],
  ])("names a service link that a script takes for a port: %j %j", async (container, spec, isNamed) => {
    const lines = await errorIn([service()], [pod("app", { ...script('test "$SHOP_PORT" = 80'), ...container }, spec)]);
    expect(lines[0]).toContain("exited with code 1");
    expect(lines.some((line) => /^SHOP_PORT is tcp:\/\/[\d.]+:80, not a number/.test(line))).toBe(isNamed);
  });

  it("names such a reference in the server that refuses a login", async () => {
    const server = deployment({ image: "redis", args: ["--requirepass", "$(SECRET)"] });
    const client = pod("app", { image: "redis", command: ["redis-cli", "-e", "-h", "shop", "-a", "right", "ping"] });
    expect(await errorIn([server, service({ port: 6379 })], [client])).toContain(
      "$(SECRET) in args of container main was not expanded: there is no such variable",
    );
  });

  it("names the LimitRange whose default request fits no node", async () => {
    const limits = [{ type: "Container", defaultRequest: { cpu: "250" } }];
    expect(await errorIn([manifest("v1", "LimitRange", "usual", { spec: { limits } }), deployment()])).toContain(
      "container main got its requests cpu=250 from the defaults of LimitRange usual",
    );
  });

  it("says where a server listened before its probe killed it", async () => {
    const livenessProbe = { tcpSocket: { port: 6379 }, periodSeconds: 1 };
    const lines = await errorIn([pod("cache", { image: "redis", args: ["--bind", "127.0.0.1"], livenessProbe })]);
    expect(lines.join("\n")).toContain("does not listen on port 6379, only on localhost:6379");
  });
});

it("quotes only the last attempt of a program that retries", () => {
  const log = ["connection refused", "login failed", "retrying", "login failed", "retrying"];
  expect(selectLines(log.join("\n"))).toEqual(["login failed", "retrying"]);
});
