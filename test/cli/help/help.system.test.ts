import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync } from "node:fs";
import path from "node:path";
import { describe, expect, inject, it } from "vitest";
import { markdownLines, plainStyle } from "../../../labs/text/terminal-text.js";
import { findHelpTopic } from "../../../ui/help/topics.js";
import { buildOnce } from "../../support/build.js";
import { blocksOf } from "../../support/recipes.js";
import { hasTool } from "../../support/tools.js";
import { mockube } from "../mockube.js";

const TOPICS = [
  "protect-volumes",
  "immutable-field",
  "enlarge-volumes",
  "deleted-claim",
  "deleted-volume",
  "rebind-volume",
  "move-volume",
  "change-class",
];

describe("mockube help", () => {
  it.each(TOPICS)("prints the warning and the commands of %s, and no other recipe", async (topic) => {
    const { code, stdout } = await mockube(["help", topic]).ended;
    expect(code).toBe(0);
    expect(stdout).toMatch(/^\W*These commands act on kubectl's current cluster.*`kubectl config current-context`/);
    for (const block of blocksOf(topic)) expect(stdout).toContain(block);
    expect(stdout.split("\n").filter((line) => TOPICS.includes(line.slice(2)))).toEqual([`# ${topic}`]);
    expect(stdout).not.toMatch(/```|\*\*|\.md\b/);
  });

  it("lists the commands and the topics", async () => {
    const { code, stdout } = await mockube(["help"]).ended;
    expect(code).toBe(0);
    for (const name of ["up", ...TOPICS]) expect(stdout).toMatch(new RegExp(`^  ${name} `, "m"));
  });

  it("prints the help of a command", async () => {
    const [asked, flagged] = await Promise.all([mockube(["help", "why"]).ended, mockube(["why", "--help"]).ended]);
    expect(asked).toEqual(flagged);
    expect(asked.stdout).toContain("Usage: mockube why");
  });

  it.each([
    ["deleted-claims", "Did you mean deleted-claim?"],
    ["xyzzy", `The topics are ${TOPICS.join(", ")}`],
  ])("refuses the unknown topic %s", async (name, advice) => {
    expect(await mockube(["help", name]).ended).toEqual({
      code: 1,
      stdout: "",
      stderr: expect.stringContaining(`unknown command or help topic '${name}'. ${advice}`),
    });
  });

  it("wraps the prose for a narrow terminal, but no command", () => {
    const lines = markdownLines(findHelpTopic("rebind-volume")?.text ?? "", plainStyle(60));
    const blocks = blocksOf("rebind-volume");
    for (const block of blocks) expect(lines.join("\n")).toContain(block);
    const prose = lines.filter((line) => !blocks.some((block) => block.includes(line.trim())));
    expect(prose.filter((line) => line.length > 60)).toEqual([]);
  });

  it("styles a warning on each of its lines, instead of printing its asterisks", () => {
    const style = { ...plainStyle(16), strong: (text: string) => `<${text}>` };
    expect(markdownLines("- Wait. **Do not delete `a**b` yet.** Go on.", style)).toEqual([
      "- Wait. <Do not>",
      "  <delete `a**b`>",
      "  <yet.> Go on.",
    ]);
  });

  it.runIf(hasTool("kubectl"))("works in the shell of a lab", async () => {
    const HOME = mkdtempSync(path.join(inject("scratch"), "help-"));
    const start = ["lab", "start", "first-pod", "--state", path.join(HOME, "lab")];
    const { stdout } = await mockube([...start, "--", "mockube", "help", "deleted-volume"], { env: { HOME } }).ended;
    expect(stdout).toContain(blocksOf("deleted-volume")[0]);
  });

  it("needs only dist/, because the wheel and the Docker image have no documentation", () => {
    const dist = path.join(mkdtempSync(path.join(inject("scratch"), "help-")), "dist");
    cpSync(path.join(buildOnce(), "dist"), dist, { recursive: true });
    const args = [path.join(dist, "cli/main.js"), "help", "deleted-volume"];
    const env = { ...process.env, NO_COLOR: "1" };
    expect(execFileSync(process.execPath, args, { cwd: dist, env, encoding: "utf8" })).toContain(
      blocksOf("deleted-volume")[0],
    );
  });
});
