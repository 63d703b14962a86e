import { describe, expect, it } from "vitest";
import { appliesTo } from "../../../../server/auth/rbac/resolver.js";

describe("the subjects of a binding", () => {
  const user = { name: "system:serviceaccount:shop:till", groups: ["staff"] };

  it.each([
    [{ kind: "User", name: user.name }, true],
    [{ kind: "User", name: "staff" }, false],
    [{ kind: "Group", name: "staff" }, true],
    [{ kind: "ServiceAccount", name: "till" }, true],
    [{ kind: "ServiceAccount", name: "till", namespace: "depot" }, false],
    [{ kind: "Robot", name: user.name }, false],
  ])("matches %j: %s", (subject, expected) => {
    expect(appliesTo(subject, user, "shop")).toBe(expected);
  });
});
