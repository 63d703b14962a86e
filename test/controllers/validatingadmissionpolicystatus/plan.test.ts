import { describe, expect, it } from "vitest";
import { KindCatalogue } from "../../../api/kinds/catalogue.js";
import { planStatus } from "../../../controllers/validatingadmissionpolicystatus/plan.js";
import type { Fixture } from "../../support/fixture.js";

describe("the status of validating admission policies", () => {
  it.each([
    [1, undefined, { observedGeneration: 1, typeChecking: {} }],
    [2, 1, { observedGeneration: 2, typeChecking: {} }],
    [2, 2, undefined],
    [1, 2, undefined],
  ])("generation %d, observed %s", (generation, observedGeneration, status) => {
    expect(
      planStatus({ metadata: { generation }, status: { observedGeneration } } as Fixture, new KindCatalogue()),
    ).toEqual(status);
  });

  it("says what does not fit the objects that a policy is about", () => {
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
