import { describe, expect, it } from "vitest";
import type { Kind } from "../../../api/kinds/kind.js";
import type { KubeObject } from "../../../api/kinds/object.js";
import { KINDS } from "../../../api/kinds/registry.js";
import { DEFAULT_RELEASE } from "../../../api/kinds/releases/index.js";
import { DecodeError } from "../../../api/machinery/decode-error.js";
import { seededRandom } from "../../../cluster/randomness/random.js";
import { validateCreate } from "../../../server/pipeline/write/strategy.js";
import { decodeJson } from "../../server/codec/decode-json.js";
import { filled } from "../../server/codec/filled.js";

const ctx = { release: DEFAULT_RELEASE, now: 0, user: "test" };
const ODD: readonly unknown[] = [null, {}, [], "", 0, -1, true, "x", [null], { "": null }];
const ROUNDS = 12;

/** Replaces or removes each part of the value with this probability. */
function twisted(value: unknown, chance: number, random: () => number): unknown {
  if (random() < chance) return ODD[Math.floor(random() * ODD.length)];
  if (Array.isArray(value)) return value.map((item) => twisted(item, chance, random));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([key, item]) => (random() < 0.1 ? [] : [[key, twisted(item, chance, random)]])),
  );
}

/** A random object, or undefined if it does not decode. */
function drawn(kind: Kind, random: () => number): KubeObject | undefined {
  const count = { n: 0 };
  const full = Object.entries(filled(kind.schema.name, count));
  // About one unexpected value per object: with several, it would rarely decode.
  const raw = full.map(([key, value]) => [key, twisted(value, 1 / count.n, random)]);
  const metadata = { name: "a", ...(kind.namespaced ? { namespace: "b" } : {}), resourceVersion: "1" };
  try {
    return decodeJson(JSON.stringify({ ...Object.fromEntries(raw), metadata }), kind.schema).object as KubeObject;
  } catch (error) {
    expect(error).toBeInstanceOf(DecodeError);
    return undefined;
  }
}

/** Every hook of a kind, as the pipeline calls them; only what is thrown counts. */
function run(kind: Kind, object: KubeObject, old: KubeObject): void {
  kind.defaults?.(object, DEFAULT_RELEASE);
  kind.defaults?.(old, DEFAULT_RELEASE);
  const created = structuredClone(object);
  kind.prepareForCreate?.(created, ctx);
  validateCreate(kind, created, DEFAULT_RELEASE);
  kind.warnings?.(created);
  const updated = structuredClone(object);
  kind.prepareForUpdate?.(updated, old, ctx);
  kind.validateUpdate?.(updated, old, DEFAULT_RELEASE);
  kind.warnings?.(updated, old);
  if (typeof kind.generation === "function") kind.generation(updated, old);
  for (const view of [...(typeof kind.status === "object" ? [kind.status] : []), ...(kind.views ?? [])]) {
    const viewed = structuredClone(object);
    view.prepareForUpdate(viewed, old, ctx);
    view.validateUpdate(viewed, old, DEFAULT_RELEASE);
  }
  kind.printer?.row(object, ctx);
  for (const field of Object.values(kind.selectable ?? {})) field(object);
}

describe("fuzzing the strategies of all kinds", () => {
  it.each(KINDS.map((kind, i) => [`${kind.group || "core"}/${kind.version} ${kind.kind}`, kind, i] as const))(
    "throws no exception for malformed %s objects",
    (_, kind, seed) => {
      const random = seededRandom(seed + 1);
      let ran = 0;
      for (let round = 0; round < ROUNDS; round++) {
        const [object, old] = [drawn(kind, random), drawn(kind, random)];
        if (!object || !old) continue;
        ran++;
        run(kind, object, old);
      }
      expect(ran).toBeGreaterThan(0);
    },
  );
});
