import { afterEach, describe, expect, it } from "vitest";
import { createMetrics } from "../../../dns/metrics.js";
import { ClusterZone } from "../../../dns/plugins/kubernetes/zone.js";
import type { DnsPlugin, SetupContext } from "../../../dns/plugins/plugin.js";
import { freePort } from "../../support/ports.js";
import { waitFor } from "../../support/wait-for.js";
import { buildPlugins, setupError } from "../corefile/support.js";

const running: DnsPlugin[] = [];
afterEach(async () => {
  for (const plugin of running.splice(0)) await plugin.stop?.();
});

async function start(lines: string, more: Partial<SetupContext> = {}): Promise<readonly DnsPlugin[]> {
  const plugins = await buildPlugins(`. {\n${lines}\n}`, more);
  for (const plugin of plugins) {
    await plugin.start?.();
    running.push(plugin);
  }
  return plugins;
}

async function get(port: number, path: string): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${port}${path}`, { headers: { connection: "close" } });
  return `${response.status} ${await response.text()}`;
}

describe("DNS: health, ready and prometheus", () => {
  it("serves OK at /health, and 404 elsewhere", async () => {
    const port = await freePort();
    await start(`health :${port} {\nlameduck 5s\n}`);
    expect(await get(port, "/health?verbose")).toBe("200 OK");
    expect(await get(port, "/healthz")).toBe("404 404 page not found\n");
  });

  it("serves 503 with the plugin's name at /ready until the zone has synced", async () => {
    const port = await freePort();
    const cluster = new ClusterZone(() => 0);
    cluster.synced = false;
    await start(`ready 127.0.0.1:${port}\nkubernetes cluster.local`, { clusterZone: cluster });
    expect(await get(port, "/ready")).toBe("503 kubernetes");
    cluster.synced = true;
    expect(await get(port, "/ready")).toBe("200 OK");
  });

  it("serves counters at /metrics", async () => {
    const port = await freePort();
    const metrics = createMetrics();
    metrics.countPanic();
    await start(`prometheus localhost:${port}`, { metrics });
    expect(await get(port, "/metrics")).toMatch(
      /^200 # HELP coredns_panics_total .*\n# TYPE coredns_panics_total counter\ncoredns_panics_total 1\n/,
    );
  });

  it("shares a port within one cluster only, and frees it when the last plugin stops", async () => {
    const port = await freePort();
    const cluster = new ClusterZone(() => 0);
    await start(`health :${port}\nready :${port}`, { clusterZone: cluster });
    expect([await get(port, "/health"), await get(port, "/ready")]).toEqual(["200 OK", "200 OK"]);
    await expect(start(`health :${port}`)).rejects.toMatchObject({ code: "EADDRINUSE" });
    for (const plugin of running.splice(0)) await plugin.stop?.();
    // a child forked by another thread holds our sockets until it calls exec
    await waitFor(() => start(`health :${port}`));
    expect(await get(port, "/health")).toBe("200 OK");
  });

  it.each([
    [
      "rejects a health address without a port",
      "health 8080",
      "1: plugin/health: address 8080: missing port in address",
    ],
    [
      "rejects a non-loopback health address",
      "health 0.0.0.0:8080",
      "1: plugin/health: address 0.0.0.0:8080: only loopback addresses are listened on here",
    ],
    [
      "rejects an IPv6 address without brackets",
      "health ::1:8080",
      "1: plugin/health: address ::1:8080: too many colons in address",
    ],
    ["rejects a named port", "health :http", "1: plugin/health: address :http: invalid port"],
    [
      "rejects an invalid lameduck duration",
      "health {\nlameduck long\n}",
      "2: plugin/health: unable to parse lameduck duration value: 'long' : time: invalid duration \"long\"",
    ],
    ["rejects an unknown health property", "health {\nfast\n}", "2: plugin/health: unknown property 'fast'"],
    ["accepts an IPv6 loopback address", "health [::1]:8080", "no error"],
    [
      "rejects an unknown ready monitor type",
      "ready :8181 {\nmonitor never\n}",
      "2: plugin/ready: monitor type 'never' not supported",
    ],
    [
      "rejects a repeated ready directive",
      "ready\nready",
      "2: plugin/ready: this plugin can only be used once per Server Block",
    ],
    [
      "rejects two prometheus addresses",
      "prometheus :9153 :9154",
      "1: plugin/prometheus: Wrong argument count or unexpected line ending after ':9154'",
    ],
    ["rejects tls for prometheus", "prometheus {\ntls a\n}", "2: plugin/prometheus: tls is not supported"],
    [
      "rejects a reload interval below 2s",
      "reload 1s",
      "1: plugin/reload: interval value must be greater or equal to 2s",
    ],
    [
      "rejects a reload jitter below 1s",
      "reload 2s 1ms",
      "1: plugin/reload: jitter value must be 0 or greater or equal to 1s",
    ],
    ["accepts a reload interval and jitter", "reload 30s 15s", "no error"],
    [
      "rejects an argument to loop",
      "loop 1",
      "1: plugin/loop: Wrong argument count or unexpected line ending after '1'",
    ],
    [
      "rejects an argument to debug",
      "debug on",
      "1: plugin/debug: Wrong argument count or unexpected line ending after 'on'",
    ],
    ["rejects bind without an address", "bind", "1: plugin/bind: at least one address or interface name is expected"],
    ["accepts bind to loopback", "bind 127.0.0.1 ::1 lo", "no error"],
    [
      "rejects bind to a non-loopback address",
      "bind 192.0.2.1",
      "1: plugin/bind: only loopback addresses are listened on here, not 192.0.2.1",
    ],
    [
      "rejects bind to an unknown interface",
      "bind nowhere",
      '1: plugin/bind: not a valid IP address or interface name: "nowhere"',
    ],
  ])("%s", async (_title, lines, message) => {
    expect(await setupError(lines)).toBe(message);
  });
});
