import { describe, expect, it } from "vitest";
import { formatReports } from "../../../testing/check/format.js";
import { formatMarkdown } from "../../../testing/check/markdown.js";
import type { PathReport } from "../../../testing/check/record.js";
import { seen } from "./records.js";

const STYLE = { platform: "here" };
const EMPTY = {
  steps: [],
  objects: 1,
  workloads: 0,
  findings: [],
  needs: [],
  notChecked: [],
  changes: [],
  allowedRemovals: [],
};
const passed: PathReport = { ...EMPTY, path: "blog", verdict: "passed" };
const failed: PathReport = { ...EMPTY, path: "shop", verdict: "failed", findings: [seen("error", "NotReady").finding] };

describe("the text of a report", () => {
  it("prints a finding once for all values of a chart, but again for another path", () => {
    const lines = formatReports(
      [failed, { ...failed, valuesFile: "ci/a-values.yaml" }, { ...failed, path: "blog" }],
      STYLE,
    );
    expect(lines.filter((line) => line.endsWith("[NotReady]"))).toHaveLength(2);
    expect(lines).toContain("1 finding as for shop");
  });

  it("begins with the verdict, its remark and the changes", () => {
    const changes = [
      { kind: "Service", name: "kept", fate: "changed" },
      { kind: "Job", name: "migrate", fate: "replaced", images: [{ container: "init", to: "busybox" }] },
    ] as const;
    expect(formatReports([{ ...failed, changes, remark: "main has moved on" }], STYLE).slice(0, 6)).toEqual([
      "failed: shop: 1 object, 1 error, 0 warnings (here)",
      "  main has moved on",
      "replaces: job/migrate",
      "changes images:",
      "  job/migrate, container init: <none> → busybox",
      "error: app.yaml: deployment/shop: the cause [NotReady]",
    ]);
  });

  it("begins with a total for several paths", () => {
    expect(formatReports([passed, failed], STYLE)[0]).toBe("failed: 2 paths (1 passed, 1 failed, 0 without a verdict)");
  });
});

describe("the Markdown of a report", () => {
  it("keeps names inside a code block", () => {
    const path = "a\n````\n@team <img src=x> [link](b)";
    expect(formatMarkdown([{ ...passed, path }], STYLE).split("\n")).toEqual([
      "### passed: 1 path (1 passed, 0 failed, 0 without a verdict)",
      "",
      "`````text",
      expect.stringContaining("@team <img src=x> [link](b)"),
      "`````",
      "",
    ]);
  });

  it("fits into a comment, and puts failures first", () => {
    const markdown = formatMarkdown([...Array(3000).fill(passed), failed], STYLE);
    expect(markdown.length).toBeLessThan(65_536);
    expect(markdown).toMatch(/^### .*\n\n```text\nfailed: shop.*```\n\nThe report is too long/s);
  });
});
