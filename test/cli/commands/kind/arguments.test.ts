import { describe, expect, it } from "vitest";
import { normalizeKindArguments } from "../../../../cli/commands/kind/arguments.js";

describe("kind's command line", () => {
  it.each([
    ["load --name shop docker-image a b", "load docker-image --name shop a b"],
    ["--name cluster -q delete cluster", "delete cluster --name cluster -q"],
    ["-v=3 create --config - cluster --retain=1 --quiet=False", "create cluster -v 3 --config - --retain"],
    ["-qn get get nodes", "get nodes -qn get"],
    ["export --name=e2e logs -- -n=x", "export logs --name=e2e -- -n=x"],
    ["help create cluster", "create cluster --help"],
  ])("reads %s", (line, expected) => {
    expect(normalizeKindArguments(line.split(" "))).toEqual(expected.split(" "));
  });
});
