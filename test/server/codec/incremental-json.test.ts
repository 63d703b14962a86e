import { describe, expect, it } from "vitest";
import { seededRandom } from "../../../cluster/randomness/random.js";
import { IncrementalJsonParser } from "../../../server/codec/incremental-json.js";

const pod = (i: number) => ({
  metadata: { name: `web-${10 ** i}`, labels: { app: "web" } },
  spec: {
    volumes: [{ name: `token-${i}`, projected: { sources: [{ path: "token" }] } }],
    tolerations: [{ key: "a" }],
    priority: 10 ** i,
  },
});

/** The result as JSON, which shows key order, or the error. */
function outcome(run: () => unknown): string {
  try {
    return JSON.stringify(run());
  } catch (error) {
    return String(error);
  }
}

describe("IncrementalJsonParser", () => {
  it("reuses unchanged subtrees of the previous document, even at shifted offsets", () => {
    const texts = new IncrementalJsonParser();
    const pods = [0, 1, 2].map((i) => texts.parse(Buffer.from(JSON.stringify(pod(i)))) as ReturnType<typeof pod>);
    expect(pods).toEqual([pod(0), pod(1), pod(2)]);
    expect(pods[2].metadata.labels).toBe(pods[0].metadata.labels);
    expect(pods[2].spec.tolerations).toBe(pods[0].spec.tolerations);
    expect(pods[2].spec.volumes[0].projected).toBe(pods[0].spec.volumes[0].projected);
  });

  it.each([
    ["a number with an added digit", '{"a":1}', '{"a":12}'],
    ["a duplicate key", '{"a":1,"a":2}', '{"a":3,"a":2}'],
    ["a __proto__ key", '{"__proto__":{"a":1},"b":1}', '{"__proto__":{"a":2},"b":1}'],
    ["escapes", '{"a":"x"}', '{"a":"\\"\\\\\\u00e9\\n","é😀":"é"}'],
    ["a list that replaces a map", '{"a":{"b":"c"}}', '{"a":["b","c"]}'],
    ["white space", '{"a":1}', '{ "a": [1, {"b": 2} ] }\n'],
    ["a trailing comma", "[1,2]", "[1,2,]"],
    ["a key without a value", '{"a":1}', '{"a"}'],
    ["truncated input", '{"a":"b"}', '{"a":"b'],
    ["trailing data", "{}", "{}{}"],
    ["empty input", "{}", ""],
  ])("matches JSON.parse for %s", (_, ...given) => {
    const texts = new IncrementalJsonParser();
    for (const text of [...given, ...given])
      expect(outcome(() => texts.parse(Buffer.from(text)))).toBe(outcome(() => JSON.parse(text)));
  });

  it.each(["a", "app.kubernetes.io/name", "__proto__", "7", 'k:{"ip":"1"}', 'a":globalThis.wrong=1,"b', "a\n", "é"])(
    "matches JSON.parse when the key %o repeats in many documents and then disappears",
    (key) => {
      const texts = new IncrementalJsonParser();
      const given = Array.from(
        { length: 40 },
        (_, i) => `{${JSON.stringify(i < 38 ? key : "other")}:${i},"z":"${i % 3}","z":["${i}"]}`,
      );
      const read = given.map((text) => texts.parse(Buffer.from(text)));
      expect(read.map((value) => JSON.stringify(value))).toEqual(given.map((text) => JSON.stringify(JSON.parse(text))));
      expect(read.every((value) => Object.getPrototypeOf(value) === Object.prototype)).toBe(true);
      expect(globalThis).not.toHaveProperty("wrong");
    },
  );

  it("matches JSON.parse after random small edits", () => {
    const random = seededRandom(7);
    const below = (limit: number): number => Math.floor(random() * limit);
    const pieces = ['"', "\\", ",", ":", "[", "]", "{", "}", "1", "a", "é", '"a":', "null,", '"b":[],', ""];
    const texts = new IncrementalJsonParser();
    const wrong: string[] = [];
    let valid = 0;
    for (let round = 0, text = ""; round < 5000; round++) {
      if (round % 50 === 0) text = JSON.stringify(pod(round % 3));
      const at = below(text.length);
      const changed = text.slice(0, at) + pieces[below(pieces.length)] + text.slice(at + below(3));
      const expected = outcome(() => JSON.parse(changed));
      if (outcome(() => texts.parse(Buffer.from(changed))) !== expected) wrong.push(changed);
      if (expected.startsWith("SyntaxError")) continue;
      text = changed;
      valid++;
    }
    expect(wrong).toEqual([]);
    expect(valid).toBeGreaterThan(500);
  });
});
