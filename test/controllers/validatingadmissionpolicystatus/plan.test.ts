import { describe, expect, it } from "vitest";
import { KindCatalogue } from "../../../api/kinds/catalogue.js";
import { planStatus } from "../../../controllers/validatingadmissionpolicystatus/plan.js";
import type { Fixture } from "../../support/fixture.js";

describe("ValidatingAdmissionPolicy status", () => {
  it.each([
    ["is set for a new policy", 1, undefined, { observedGeneration: 1, typeChecking: {} }],
    ["is updated for a new generation", 2, 1, { observedGeneration: 2, typeChecking: {} }],
    ["is kept for an observed generation", 2, 2, undefined],
    ["is kept if observedGeneration is ahead", 1, 2, undefined],
  ])("%s", (_title, generation, observedGeneration, status) => {
    expect(
      planStatus({ metadata: { generation }, status: { observedGeneration } } as Fixture, new KindCatalogue()),
    ).toEqual(status);
  });

  it("has a type-checking warning for an undefined field", () => {
    const resourceRules = [
      { apiGroups: ["apps"], apiVersions: ["v1"], resources: ["deployments"], operations: ["CREATE"] },
    ];
    const policy = {
      metadata: { generation: 1 },
      spec: { matchConstraints: { resourceRules }, validations: [{ expression: "object.spec.replica > 1" }] },
    };
    const warning =
      "apps/v1, Kind=Deployment: ERROR: <input>:1:12: undefined field 'replica'\n | object.spec.replica > 1\n | ...........^\n";
    const expressionWarnings = [{ fieldRef: "spec.validations[0].expression", warning }];
    expect(planStatus(policy, new KindCatalogue())).toEqual({
      observedGeneration: 1,
      typeChecking: { expressionWarnings },
    });
  });
});
