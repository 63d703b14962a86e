import { describe, expect, it } from "vitest";
import { podDisruptionBudget } from "../../../../api/kinds/policy/poddisruptionbudget/index.js";
import { DEFAULT_RELEASE } from "../../../../api/kinds/releases/index.js";
import type { Fixture } from "../../../support/fixture.js";

const CTX = { release: DEFAULT_RELEASE, now: Date.parse("2026-03-01T12:00:00Z"), user: "tester" };
function created(spec: object): Fixture {
  const object: Fixture = { metadata: { name: "b", namespace: "shop" }, spec, status: { disruptionsAllowed: 7 } };
  podDisruptionBudget.prepareForCreate?.(object, CTX);
  return object;
}
const texts = (errors: readonly { field: string; message: string }[] = []): string[] =>
  errors.map((e) => `${e.field}: ${e.message}`);
const moved = (spec: object, old: object): boolean =>
  typeof podDisruptionBudget.generation === "function" && podDisruptionBudget.generation(created(spec), created(old));

describe("PodDisruptionBudget", () => {
  it.each<[string, object, string[]]>([
    ["accepts an empty spec", {}, []],
    ["accepts a percentage", { minAvailable: "50%", selector: {} }, []],
    [
      "rejects both minAvailable and maxUnavailable",
      { minAvailable: "1%", maxUnavailable: 2, selector: { matchLabels: { a: "b" } } },
      [
        'spec: Invalid value: {"MinAvailable":"1%","Selector":{"matchLabels":{"a":"b"}},"MaxUnavailable":2,"UnhealthyPodEvictionPolicy":null}: minAvailable and maxUnavailable cannot be both set',
      ],
    ],
    [
      "rejects a negative value",
      { maxUnavailable: -1 },
      ["spec.maxUnavailable: Invalid value: -1: must be greater than or equal to 0"],
    ],
    [
      "rejects more than 100 percent",
      { minAvailable: "101%" },
      ['spec.minAvailable: Invalid value: "101%": must not be greater than 100%'],
    ],
    [
      "rejects an unknown unhealthyPodEvictionPolicy",
      { unhealthyPodEvictionPolicy: "Never" },
      [
        'spec.unhealthyPodEvictionPolicy: Unsupported value: "Never": supported values: "AlwaysAllow", "IfHealthyBudget"',
      ],
    ],
  ])("%s", (_, spec, want) =>
    expect(texts(podDisruptionBudget.validate?.(created(spec), DEFAULT_RELEASE))).toEqual(want),
  );

  it("allows invalid selector values that were already stored", () => {
    const odd = { selector: { matchExpressions: [{ key: "a", operator: "In", values: ["not ok"] }] } };
    expect(texts(podDisruptionBudget.validate?.(created(odd), DEFAULT_RELEASE))).toHaveLength(1);
    expect(texts(podDisruptionBudget.validateUpdate?.(created(odd), created(odd), DEFAULT_RELEASE))).toEqual([]);
  });

  it.each<[string, object, object, boolean]>([
    ["keeps the generation for an equal spec", { minAvailable: 1 }, { minAvailable: 1 }, false],
    ["increments the generation when minAvailable changes type", { minAvailable: 1 }, { minAvailable: "1" }, true],
    ["increments the generation when minAvailable is set to 0", { minAvailable: 0 }, {}, true],
    ["increments the generation when an empty selector is added", { selector: {} }, {}, true],
    [
      "keeps the generation when empty matchLabels are added",
      { selector: { matchLabels: {} } },
      { selector: {} },
      false,
    ],
  ])("%s", (_title, spec, old, want) => expect(moved(spec, old)).toBe(want));

  it("validates status updates, and ignores their spec changes", () => {
    expect(created({}).status).toEqual({});
    const view = podDisruptionBudget.status;
    if (!view || view === true) throw new Error("no status view");
    const object: Fixture = {
      ...created({ minAvailable: 9 }),
      status: { currentHealthy: -1, conditions: [{ type: "DisruptionAllowed", status: "True", reason: "" }] },
    };
    const old = created({ minAvailable: 1 });
    view.prepareForUpdate(object, old, CTX);
    expect(object.spec).toEqual({ minAvailable: 1 });
    expect(texts(view.validateUpdate(object, old, DEFAULT_RELEASE))).toEqual([
      "status.conditions[0].lastTransitionTime: Required value",
      "status.conditions[0].reason: Required value",
      "status.currentHealthy: Invalid value: -1: must be greater than or equal to 0",
    ]);
  });

  it("prints its columns, and forbids unconditional updates", () => {
    expect(podDisruptionBudget.printer?.row(created({ minAvailable: "50%" }), CTX).cells).toEqual([
      "b",
      "50%",
      "N/A",
      0,
      "<unknown>",
    ]);
    expect(podDisruptionBudget.allowUnconditionalUpdate).toBe(false);
  });
});
