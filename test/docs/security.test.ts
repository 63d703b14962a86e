import { describe, expect, it } from "vitest";
import { upCommand } from "../../cli/commands/up/command.js";
import { read } from "../repository/files.js";
import { CORE_DEFAULT, JSON_PATCH, type Method, type RequestOptions, useTestServer } from "../server/http/support.js";

const text = read("SECURITY.md");

describe("SECURITY.md", () => {
  const server = useTestServer();

  it("names flags that exist", () => {
    const known = upCommand().options.flatMap(({ short, long }) => [short, long]);
    const flags = [...text.matchAll(/`(--[a-z-]+)/g)].map(([, flag]) => flag as string);
    expect(flags.length).toBeGreaterThan(10);
    expect(flags.filter((flag) => !known.includes(flag))).toEqual([]);
  });

  const nobody = { headers: { authorization: "" } };
  const object = (data: string): string =>
    `{"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"large"},"data":{"a":${data}}}`;
  const args = ["a".repeat(1_700_000)];
  const spec = {
    selector: { matchLabels: { a: "b" } },
    template: { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "a", image: "b", args }] } },
  };
  const rows: readonly [claim: string, code: number, method: Method, path: string, more: RequestOptions][] = [
    ["anonymous clients can read /version", 200, "get", "/version", nobody],
    ["anonymous clients cannot read /api", 403, "get", "/api", nobody],
    ["an unknown token gets 401", 401, "get", "/version", { headers: { authorization: "Bearer x" } }],
    [
      "413 `Request entity too large: limit is 3145728`",
      413,
      "post",
      `${CORE_DEFAULT}/configmaps`,
      { body: object(`"${"a".repeat(3_200_000)}"`) },
    ],
    [
      "500 `etcdserver: request is too large`",
      500,
      "post",
      "/apis/apps/v1/namespaces/default/replicasets",
      { body: { metadata: { name: "large" }, spec } },
    ],
    [
      "400 `exceeded max depth`",
      400,
      "post",
      `${CORE_DEFAULT}/configmaps`,
      { body: object("[".repeat(10_001) + "]".repeat(10_001)) },
    ],
    [
      "a JSON patch has at most 10,000 operations",
      413,
      "patch",
      CORE_DEFAULT,
      { type: JSON_PATCH, body: Array.from({ length: 10_001 }, () => ({ op: "test", path: "/kind", value: 1 })) },
    ],
  ];
  it.each(rows)("documents the real response: %s", async (claim, code, method, path, more) => {
    const answer = await server.request(method, path, more);
    expect(answer.code).toBe(code);
    const [, message] = /^\d+ `(.*)`$/.exec(claim) ?? [];
    if (message) expect(answer.body.message).toContain(message);
  });
});
