import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { createSizeCheck } from "../../../testing/check/commands/copy-entries.js";
import { withoutCredentials } from "../../../testing/check/commands/copy-repository.js";
import { type CommandFailure, describeFailure } from "../../../testing/check/commands/failure.js";

describe("the origin of a copy", () => {
  it.each([
    ["https://user:p@ss@example.com/a/b.git", "https://example.com/a/b.git"],
    ["https://token@example.com/a@b.git", "https://example.com/a@b.git"],
    ["https://example.com/a.git?token=x", "https://example.com/a.git"],
    ["ssh://git:pass@example.com:22/a.git", "ssh://git@example.com:22/a.git"],
    ["ssh://git@example.com:22/a.git", "ssh://git@example.com:22/a.git"],
    ["git@example.com:a/b.git", "git@example.com:a/b.git"],
  ])("has no credentials of %s", (url, expected) => {
    expect(withoutCredentials(url)).toBe(expected);
  });
});

describe("the size of a copy", () => {
  it("is limited by the number of files", () => {
    const check = createSizeCheck("shop");
    for (let i = 0; i < 200_000; i++) check("small", 0);
    expect(() => check("last", 0)).toThrow(/more than 200000 files.* at last\n/);
  });
});

describe("a command's failure", () => {
  const failure: CommandFailure = {
    flag: "--render",
    end: { type: "exit", code: 1 },
    error: "",
    folder: "app",
    top: "/shop",
    isCommit: false,
    withheld: [],
  };

  it("quotes the end of the standard error, without colours", () => {
    const lines = Array.from({ length: 30 }, (_, i) => `\x1b[31mline ${i}\x1b[0m`);
    const quoted = describeFailure({ ...failure, error: lines.join("\n") }).match(/^ .*/gm);
    expect(quoted).toEqual(Array.from({ length: 15 }, (_, i) => `  line ${i + 15}`));
  });

  it.each(["kind: Secret\ndata:\n  key: hunter2", '{"data":{"key":"hunter2"},"kind":"Secret"}', "stringData: hunter2"])(
    "does not quote the Secret in %j",
    (error) => {
      expect(describeFailure({ ...failure, error })).not.toContain("hunter2");
    },
  );
});

describe.skipIf(process.platform === "win32")("the action's input check", () => {
  const { runs } = parse(readFileSync(new URL("../../../action.yml", import.meta.url), "utf8"));
  const step = runs.steps.find(({ name }: { name: string }) => name === "Check");

  it.each([
    ["charts --prepare 'helm dependency build'", ["charts", "--prepare", "helm dependency build"]],
    [`.\n--render "cd $PWD && cat 'a b'/* | tr -d '\\r'"\n`, [".", "--render", "cd $PWD && cat 'a b'/* | tr -d '\\r'"]],
  ])("passes the command in %j as one word", (ARGS, words) => {
    const script = `mockube() { printf '%s\\n' "$@"; }\n${step.run}`;
    const env = { ARGS, PATH: process.env.PATH };
    const { stdout } = spawnSync("bash", ["-eo", "pipefail", "-c", script], { env, encoding: "utf8" });
    expect(stdout.trim().split("\n")).toEqual(["check", ...words]);
  });
});
