import { describe, expect, it } from "vitest";
import { parseForwardOptions } from "../../../dns/plugins/forward/options.js";
import { firstDirective, setupError } from "../corefile/support.js";

const forward = (options: string): string => `forward . 127.0.0.1 {\n${options}\n}`;

describe("DNS plugin options", () => {
  it("parses the connection and health check options of forward", () => {
    const options =
      "max_connect_attempts 3\nexpire 5s\nmax_age 1m\nmax_idle_conns 2\nfailfast_all_unhealthy_upstreams\nhealth_check 2s no_rec domain example.org";
    expect(parseForwardOptions(firstDirective(`. {\n${forward(options)}\n}`), "/")).toMatchObject({
      maxAttempts: 3,
      expire: 5000,
      maxAge: 60_000,
      maxIdle: 2,
      failfast: true,
      health: { intervalMs: 2000, recursion: false, name: "example.org" },
    });
  });

  it.each([
    ["value out of range", forward("max_fails 4294967296")],
    ["max_idle_conns can't be negative: -1", forward("max_idle_conns -1")],
    ["health_check can't be negative: -1000000000", forward("health_check -1s")],
    ["Wrong argument count", forward("health_check 1s domain")],
    ["max_age must not be less than expire", forward("expire 1m\nmax_age 1s")],
    ['invalid address: "dns://"', "forward . dns://"],
    ["cache min TTL can not be negative: -1", "cache {\nsuccess 100 30 -1\n}"],
    ["prefetch amount should be positive: -1", "cache {\nprefetch -1\n}"],
    ["invalid negative duration for serve_stale", "cache {\nserve_stale -1m\n}"],
    ["serve_stale is supported with a duration and a mode", "cache {\nserve_stale 1m verify 1s\n}"],
    ["invalid negative ttl for servfail", "cache {\nservfail -1s\n}"],
    ['invalid option "only"', "bind 127.0.0.1 {\nonly lo\n}"],
    ["at least one address or interface must be given", "bind 127.0.0.1 {\nexcept\n}"],
    ["prefer is not supported", "loadbalance {\nprefer 10.0.0.0/8\n}"],
    ["unknown option: verbose", "prometheus {\nverbose\n}"],
    ["unknown property 'verbose'", "ready {\nverbose\n}"],
    [
      "ttl rule supports only exact, prefix, suffix, substring, and regex name matching",
      "rewrite ttl fuzzy example.org 5",
    ],
  ])("rejects an invalid option with: %s", async (message, lines) => {
    expect(await setupError(lines)).toContain(message);
  });
});
