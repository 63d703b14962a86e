import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { completeWords } from "../../../cli/commands/completion/candidates.js";
import { createProgram } from "../../../cli/program.js";
import { buildOnce } from "../mockube.js";

describe("completion", () => {
  it.each<[line: string, words: string[]]>([
    ["do", ["down"]],
    ["help do", ["down"]],
    ["help del", ["deleted-claim", "deleted-volume"]],
    ["snapshot re", ["restore", "remove"]],
    ["image ls --j", ["--json"]],
    ["down --de", ["--delete"]],
    ["up --prog", ["--program"]],
    ["up --ima", ["--images"]],
    ["up --no-", ["--no-anonymous-auth", "--no-page"]],
    ["up --pace ", ["instant", "brisk", "real"]],
    ["up --detach --pace=r", ["--pace=real"]],
    ["up --state --pace ", []],
    ["up --state ", []],
    ["completion ", ["bash", "zsh", "fish"]],
    ["completion bash ", []],
    ["exec -- kubectl --", []],
    ["nothing ", []],
  ])("completes '%s'", async (line, words) => {
    expect(completeWords(await createProgram(), line.split(" ")).map(({ word }) => word)).toEqual(words);
  });

  it.each<[words: string, completed: string]>([
    ["sta", "status"],
    ["up --pace ''", "instant brisk real"],
    ["up --pace =", "instant brisk real"],
    ["up --pace = r", "real"],
    ["up --pace=r", "real"],
    ["up --state ''", ""],
  ])("works in bash, which has split the line into %s", (words, completed) => {
    const script = `eval "$(mockube completion bash)"; COMP_WORDS=(mockube ${words})
      COMP_CWORD=$((\${#COMP_WORDS[@]} - 1)); _mockube; echo "\${COMPREPLY[*]}"`;
    const env = { ...process.env, PATH: `${buildOnce()}:${process.env.PATH}` };
    expect(execFileSync("bash", ["--norc", "-c", script], { env, encoding: "utf8" })).toBe(`${completed}\n`);
  });
});
