import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, describe, expect, it, vi } from "vitest";
import { startDns } from "../../dns/index.js";
import { request, setupContext } from "./corefile/support.js";
import { FakeInformers } from "./support.js";

const ends: (() => unknown)[] = [];
afterEach(async () => {
  vi.unstubAllEnvs();
  for (const end of ends.splice(0).reverse()) await end();
});

/** Resolves names with a Corefile from the ConfigMap. */
async function addresses(corefile: string, outside: boolean, names: readonly string[]): Promise<unknown[]> {
  const informers = new FakeInformers();
  informers.put("configmaps", {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { namespace: "kube-system", name: "coredns" },
    data: { Corefile: corefile },
  });
  const dns = await startDns({ ...setupContext(), informers, host: "127.0.0.1", port: 0, allowsHostAccess: outside });
  ends.push(() => dns.stop());
  const answers = await Promise.all(names.map(async (name) => dns.resolve(request(`${name} A`))));
  return answers.map(
    (answer) => (answer.answers[0]?.data as { address?: { text: string } } | undefined)?.address?.text,
  );
}

describe("a Corefile in the ConfigMap", () => {
  it.each([
    [
      "can read host files and environment variables when host access is allowed",
      true,
      ["10.0.0.1", "10.0.0.2", "10.0.0.3"],
    ],
    ["cannot read host files or environment variables without host access", false, [undefined, undefined, "10.0.0.3"]],
  ])("%s", async (_title, outside, found) => {
    const folder = mkdtempSync(path.join(os.tmpdir(), "mockube-closed-"));
    ends.push(() => rmSync(folder, { recursive: true }));
    const file = path.join(folder, "hosts");
    writeFileSync(file, "10.0.0.1 file.example\n");
    vi.stubEnv("MOCKUBE_TEST_NAME", "variable");
    const corefile = `example {\nhosts ${file} {\n10.0.0.2 {$MOCKUBE_TEST_NAME}.example\n10.0.0.3 own.example\n}\n}`;
    expect(await addresses(corefile, outside, ["file.example", "variable.example", "own.example"])).toEqual(found);
  });
  it("cannot forward to other servers without host access", async () => {
    const server = createSocket("udp4").bind(0, "127.0.0.1");
    ends.push(() => server.close());
    await once(server, "listening");
    let asked = 0;
    server.on("message", () => asked++);
    expect(await addresses(`example {\nforward . 127.0.0.1:${server.address().port}\n}`, false, ["a.example"])).toEqual(
      [undefined],
    );
    expect(asked).toBe(0);
  });
});
