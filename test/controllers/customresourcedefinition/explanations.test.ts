import { describe, expect, it } from "vitest";
import { inEnglish } from "../../../client/explanations/phrase.js";
import {
  explainTerminatingDefinition,
  explainUnservedDefinition,
} from "../../../controllers/customresourcedefinition/explanations.js";
import type { Fixture } from "../../support/fixture.js";

const definition = (...conditions: object[]): Fixture => ({
  metadata: { name: "cars.example.com" },
  spec: { names: { plural: "cars", kind: "Car" } },
  status: { conditions },
});
const car = (name: string, namespace?: string): Fixture => ({ metadata: { name, namespace } });
const says = (statements: ReturnType<typeof explainTerminatingDefinition>) =>
  statements.map(({ about, state, because }) => `${about.name} ${inEnglish(state)}: ${inEnglish(because)}`);

describe("CRD explanations", () => {
  it.each<[string, Fixture[], string[]]>([
    ["no custom resources", [], []],
    [
      "one namespaced custom resource",
      [car("a", "shop")],
      ["cars.example.com is still being deleted: car a in namespace shop still exists"],
    ],
    [
      "two custom resources",
      [car("a"), car("b")],
      ["cars.example.com is still being deleted: car a, car b still exist"],
    ],
    [
      "more custom resources than it lists",
      [car("a"), car("b"), car("c"), car("d")],
      ["cars.example.com is still being deleted: car a, car b, car c and others still exist"],
    ],
  ])("explains a terminating CRD with %s", (_title, left, expected) =>
    expect(says(explainTerminatingDefinition(definition(), left))).toEqual(expected),
  );

  const taken = {
    type: "NamesAccepted",
    status: "False",
    reason: "ListKindConflict",
    message: '"CarList" is already in use',
  };
  it.each<[string, Fixture, string[]]>([
    ["reports nothing without conditions", definition(), []],
    ["reports nothing when the names are accepted", definition({ type: "NamesAccepted", status: "True" }), []],
    [
      "reports a name conflict of a new CRD",
      definition(taken),
      ['cars.example.com is not served: "CarList" is already in use'],
    ],
    [
      "reports a name conflict of an established CRD",
      definition(taken, { type: "Established", status: "True" }),
      ['cars.example.com is not served under its new names: "CarList" is already in use'],
    ],
  ])("%s", (_title, given, expected) => expect(says(explainUnservedDefinition(given))).toEqual(expected));
});
