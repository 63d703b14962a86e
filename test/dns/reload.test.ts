import { mkdtemp, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { afterEach, describe, expect, it, vi } from "vitest";
import { type DnsResponder, startDns } from "../../dns/index.js";
import { request, setupContext } from "./corefile/support.js";
import { FakeInformers } from "./support.js";

const ends: (() => unknown)[] = [];
afterEach(async () => {
  vi.useRealTimers();
  for (const end of ends.splice(0).reverse()) await end();
});

const hosts = (address: string, more = ""): string => `. {\nhosts /dev/null {\n${address} a.example.org\n}\n${more}\n}`;

describe("DNS reload plugin", () => {
  it("applies a changed Corefile at the next interval, and logs and ignores an invalid one", async () => {
    const folder = await mkdtemp(path.join(os.tmpdir(), "mockube-reload-"));
    ends.push(() => rm(folder, { recursive: true }));
    const file = path.join(folder, "Corefile");
    await writeFile(file, hosts("10.0.0.1", "reload 10s 5s"));
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const messages: string[] = [];
    const dns: DnsResponder = await startDns({
      ...setupContext(),
      informers: new FakeInformers(),
      host: "127.0.0.1",
      port: 0,
      corefile: file,
      print: (level, line) => messages.push(`${level} ${line.replace(file, "Corefile")}`),
    });
    ends.push(() => dns.stop());
    const address = async (): Promise<unknown> => (await dns.resolve(request("a.example.org A"))).answers[0].data;
    /** Advances by one reload interval, and returns the resulting log line. */
    const look = async (): Promise<string | undefined> => {
      const before = messages.length;
      await vi.advanceTimersByTimeAsync(10_000);
      await vi.waitUntil(() => messages.length > before && vi.getTimerCount() > 0, { interval: 1 });
      return messages.at(-1);
    };
    expect(await address()).toMatchObject({ address: { text: "10.0.0.1" } });
    await writeFile(file, hosts("10.0.0.2", "reload 10s\nnonsense"));
    expect(await look()).toMatch(/^error Corefile is not used: .*Corefile:6: Unknown directive 'nonsense'/);
    expect(await address()).toMatchObject({ address: { text: "10.0.0.1" } });
    await writeFile(file, hosts("10.0.0.3", "reload 10s"));
    expect(await look()).toBe("info Corefile is used anew");
    expect(await address()).toMatchObject({ address: { text: "10.0.0.3" } });
  });
});
