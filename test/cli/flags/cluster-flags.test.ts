import { Command } from "commander";
import { describe, expect, it } from "vitest";
import { addClusterFlags, commandLineFlags } from "../../../cli/flags/cluster-flags.js";
import { FLAG_DEFAULTS } from "../../../cluster/options/flags/definitions.js";

function parse(line: string) {
  const up = new Command("up").exitOverride().configureOutput({ writeErr() {} });
  addClusterFlags(up, FLAG_DEFAULTS).action(() => {});
  return commandLineFlags(up.parse(line.split(" "), { from: "user" }));
}

describe("conflicting flags", () => {
  it("are refused only if both are turned on", () => {
    expect(() => parse("--detach --end-with-parent")).toThrow(
      "'--end-with-parent' cannot be used with option '-d, --detach'",
    );
    expect(parse("--detach --no-end-with-parent")).toEqual({ detach: true, endWithParent: false });
    expect(parse("--name a --no-memory")).toEqual({ name: "a", memory: false });
  });
});
