import { describe, expect, it } from "vitest";
import { boot } from "../boot.js";

const PODS =
  '{"items":[{"metadata":{"name":"web-0"},"status":{"phase":"Running"}},{"metadata":{"name":"web-1"},"status":{"phase":"Pending"}}]}\n';

describe("jq", () => {
  it.each<[string, string[], string]>([
    [
      "string interpolation",
      ["-r", '.items[] | "\\(.metadata.name) \\(.status.phase)"'],
      "web-0 Running\nweb-1 Pending\n",
    ],
    ["select", ["-c", '[.items[] | select(.status.phase != "Running") | .metadata]'], '[{"name":"web-1"}]\n'],
    ["map and join", ["-r", '.items | map(.metadata.name) | join(",")'], "web-0,web-1\n"],
    [
      "--arg and object construction",
      ["-n", "--arg", "x", "1", "{x: $x, y: ([1, 2] | add)}"],
      '{\n  "x": "1",\n  "y": 3\n}\n',
    ],
    ["NUL in a JSON string", ["-nc", "--argjson", "x", '"a\\u0000"', "$x | explode"], "[97,0]\n"],
    ["key order in tojson and tostring", ["-nr", "{b: 1, a: 2} | tojson, tostring"], '{"b":1,"a":2}\n{"b":1,"a":2}\n'],
    ["to_entries", ["-c", ".items[0] | to_entries | map(.key)"], '["metadata","status"]\n'],
  ])("supports %s", async (_name, args, out) => {
    expect(await boot().run(["jq", ...args], PODS)).toEqual({ code: 0, out, error: "" });
  });
  it("exits with 1 for a null result with -e", async () => {
    expect((await boot().run(["jq", "-e", ".items[5].metadata"], PODS)).code).toBe(1);
  });
  it("reports a runtime error with exit code 5", async () => {
    expect(await boot().run(["jq", ".items.name"], PODS)).toEqual({
      code: 5,
      out: "",
      error: 'jq: error (at <stdin>:1): Cannot index array with string "name"\n',
    });
  });
});
