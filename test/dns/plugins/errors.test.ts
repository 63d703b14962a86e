import { describe, expect, it } from "vitest";
import { RCODE } from "../../../api/dns-wire/records.js";
import { errors } from "../../../dns/plugins/errors/serve.js";
import { buildPlugin, dnsAnswer, request, setupError } from "../corefile/support.js";

const failed = (error: string) => dnsAnswer({ rcode: RCODE.SERVFAIL, error, isCacheable: true });

describe("DNS errors plugin", () => {
  it("logs each failed query with its error, and passes other answers through", async () => {
    const printed: string[] = [];
    const plugin = await buildPlugin("errors", { print: (level, line) => printed.push(`${level} ${line}`) });
    expect(await plugin.serve(request("A.example.org SRV"), () => failed("i/o timeout"))).toMatchObject({
      isCacheable: false,
    });
    const fine = dnsAnswer({ isCacheable: true });
    expect(await plugin.serve(request("a.example.org"), () => fine)).toBe(fine);
    expect(printed).toEqual(["error plugin/errors: 2 a.example.org. SRV: i/o timeout"]);
  });

  it.each([
    [false, ["warning plugin/errors: 3 errors like 'timeout$' occurred in last 5m"]],
    [
      true,
      [
        "warning plugin/errors: 2 a.example.org. A: i/o timeout",
        "warning plugin/errors: 3 errors like 'timeout$' occurred in last 5m",
      ],
    ],
  ])("consolidates matching errors (show_first: %s)", async (showFirst, expected) => {
    const printed: string[] = [];
    const waiting: (() => void)[] = [];
    const plugin = errors(
      [
        {
          pattern: /timeout$/,
          patternText: "timeout$",
          period: { ms: 300_000, text: "5m" },
          level: "warning",
          showFirst,
        },
      ],
      (level, line) => printed.push(`${level} ${line}`),
      (run, ms) => {
        expect(ms).toBe(300_000);
        waiting.push(run);
        return run;
      },
    );
    for (let i = 0; i < 3; i++) await plugin.serve(request("a.example.org"), () => failed("i/o timeout"));
    expect(waiting).toHaveLength(1);
    waiting[0]();
    expect(printed).toEqual(expected);
    await plugin.serve(request("b.example.org"), () => failed("no route"));
    expect(printed.at(-1)).toBe("error plugin/errors: 2 b.example.org. A: no route");
    await plugin.serve(request("a.example.org"), () => failed("i/o timeout"));
    const before = printed.length;
    await plugin.stop?.();
    expect(printed.slice(before)).toEqual(
      showFirst ? [] : ["warning plugin/errors: 1 errors like 'timeout$' occurred in last 5m"],
    );
  });

  it.each([
    ["rejects a log file", "errors file", "1: plugin/errors: invalid log file: file"],
    [
      "rejects consolidate without a pattern",
      "errors {\nconsolidate 5m\n}",
      "2: plugin/errors: Wrong argument count or unexpected line ending after '5m'",
    ],
    [
      "rejects a malformed pattern",
      "errors {\nconsolidate 5m ( \n}",
      "2: plugin/errors: error parsing regexp: /(/: Unterminated group: `(`",
    ],
    [
      "rejects a pattern with lookahead",
      "errors {\nconsolidate 5m a(?=b) \n}",
      "2: plugin/errors: error parsing regexp: invalid or unsupported Perl syntax: `a(?=b)`",
    ],
    [
      "rejects an unknown consolidate option",
      "errors {\nconsolidate 5m a loud\n}",
      "2: plugin/errors: unknown option in consolidate: loud",
    ],
    [
      "rejects two log levels",
      "errors {\nconsolidate 5m a info debug\n}",
      "2: plugin/errors: multiple log levels specified in consolidate",
    ],
    [
      "rejects a log level after show_first",
      "errors {\nconsolidate 5m a show_first info\n}",
      "2: plugin/errors: log level must come before show_first in consolidate",
    ],
    [
      "rejects an unknown property",
      "errors {\nquiet\n}",
      "2: plugin/errors: Syntax error: Unexpected token 'quiet', expecting 'Unknown field quiet'",
    ],
    [
      "accepts stacktrace and a full consolidate line",
      "errors {\nstacktrace\nconsolidate 5m ^a$ info show_first\n}",
      "no error",
    ],
  ])("%s", async (_title, lines, message) => {
    expect(await setupError(lines)).toBe(message);
  });
});
