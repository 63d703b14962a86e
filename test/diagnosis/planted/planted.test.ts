/**
 * Changes one value of a working app at a time. If that breaks the app, the report must be short, and should lead to the
 * value. No finding may have a field without it, and no sign of trouble may be left out. After the mistake is repaired
 * and the app has recovered, no warning may remain.
 * MOCKUBE_SEED=7 chooses other values, and MOCKUBE_LONG=1 tries all of them.
 */

import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parseAllDocuments, visit } from "yaml";
import type { Cluster, Finding } from "../../../cluster/index.js";
import { seededRandom } from "../../../cluster/randomness/random.js";
import { longRunCount } from "../../support/long.js";
import { sampled } from "../../support/sampled.js";
import { start } from "../support.js";
import { compareWithApi } from "../symptoms/visible.js";
import { repair } from "./repair.js";

const SAMPLE_SIZE = longRunCount(1000) || 30;
const MAX_REPORT_LINES = 25;
const FIXED_KEYS = ["apiVersion", "kind", "image"];

interface Mistake {
  readonly right: string;
  readonly wrong: string;
  readonly manifests: string;
}

/** Lists the app with each name misspelt, and with each port moved. */
function listMistakes(app: string): Mistake[] {
  const mistakes: Mistake[] = [];
  for (const document of parseAllDocuments(app)) {
    visit(document, {
      Scalar(position, { value, range }, path) {
        const key = String((path.at(-1) as { key?: unknown }).key);
        if (position === "key" || FIXED_KEYS.includes(key) || !range) return;
        const isPort = typeof value === "number" && value >= 80;
        if (!isPort && !/^[\w/.-]*[a-z]$/i.test(String(value))) return;
        const wrong = isPort ? String(value + 2) : `${value}q`;
        mistakes.push({ right: String(value), wrong, manifests: app.slice(0, range[0]) + wrong + app.slice(range[1]) });
      },
    });
  }
  return mistakes;
}

type Tree = { readonly [key: string]: Tree | undefined };

const nameOf = (item: Tree | undefined): string => String(item?.name ?? item?.metadata?.name);

/** Returns the values at a finding's field. `[*]` stands for all items of a list. */
function valuesAt(root: Tree | undefined, field: string): unknown[] {
  let values = [root];
  for (const [, item, key] of field.matchAll(/\[([^\]]*)\]|([^.[]+)/g))
    values = values.flatMap((value) =>
      Array.isArray(value)
        ? value.filter((child, i) => ["*", String(i), nameOf(child)].includes(item))
        : [value?.[key ?? item]],
    );
  return values;
}

/** A claim that is not in the manifests is a copy of a template. */
function pointsAt({ wrong, manifests }: Mistake, { object, field }: Finding): boolean {
  const objects: Tree[] = parseAllDocuments(manifests).map((document) => document.toJS());
  const own = objects.find((other) => String(other.kind) === object.kind && nameOf(other) === object.name);
  const values = own
    ? valuesAt(own, field)
    : objects.map((set) => valuesAt(set, `spec.volumeClaimTemplates[*].${field}`));
  return JSON.stringify(values).includes(wrong);
}

/** Returns whether the app has recovered. It may not, because a database keeps the settings of its first start. */
async function expectQuietAfterRepair(cluster: Cluster, broken: string, app: string, timeoutMs: number) {
  await repair(cluster, broken, app);
  const { passed, findings, text } = await cluster.check({ timeoutMs });
  const warnings = findings.filter(({ severity }) => severity === "warning");
  if (passed) expect.soft(warnings, text).toEqual([]);
  return passed;
}

function shuffleMistakes(app: string): Mistake[] {
  const random = seededRandom(Number(process.env.MOCKUBE_SEED ?? 1));
  return listMistakes(app)
    .map((mistake) => ({ ...mistake, rank: random() }))
    .sort((a, b) => a.rank - b.rank);
}

/** Returns undefined if the API server rejects the manifests. */
async function checkInFork(base: Cluster, manifests: string, app: string) {
  const cluster = await base.fork();
  try {
    if (!(await cluster.apply(manifests).catch(() => undefined))) return undefined;
    const report = await cluster.check({ timeoutMs: 150_000 });
    expect.soft((await compareWithApi(cluster, report.findings)).missing, report.text).toEqual([]);
    const isQuiet = report.findings.every(({ severity }) => severity === "note");
    return { ...report, hasRecovered: isQuiet || (await expectQuietAfterRepair(cluster, manifests, app, 200_000)) };
  } finally {
    await cluster.stop();
  }
}

describe.each(sampled(["harbour", "workshop"], 1))("a mistake in the app %s", (name) => {
  it("gets a short report, which usually names the wrong or the right value", async () => {
    const app = readFileSync(new URL(`${name}.yaml`, import.meta.url), "utf8");
    const base = await start({ nodes: 2, dnsPort: 0 });
    expect(await checkInFork(base, app, app)).toMatchObject({ passed: true });

    const missed: string[] = [];
    let brokenCount = 0;
    let recoveredCount = 0;
    for (const mistake of shuffleMistakes(app).slice(0, SAMPLE_SIZE)) {
      const { right, wrong, manifests } = mistake;
      const report = await checkInFork(base, manifests, app);
      const located = report?.findings.filter(({ severity, field }) => severity !== "note" && field) ?? [];
      expect
        .soft(
          located.filter((finding) => !pointsAt(mistake, finding)),
          `${right} → ${wrong}`,
        )
        .toEqual([]);
      if (report?.passed !== false) continue;
      brokenCount++;
      if (report.hasRecovered) recoveredCount++;
      const { text } = report;
      expect(text.split("\n").length, text).toBeLessThanOrEqual(MAX_REPORT_LINES);
      expect(text).not.toMatch(/kubectl (describe|logs)|undefined|\[object/);
      const words = text.split(/[^\w/.-]+/).flatMap((word) => [word, ...word.split(/[/.]/)]);
      if (!words.includes(wrong) && !words.includes(right)) missed.push(`${right} → ${wrong}\n${text}`);
    }
    expect(brokenCount).toBeGreaterThanOrEqual(5);
    expect(recoveredCount / brokenCount).toBeGreaterThan(0.5);
    // A password must not be quoted, and a program's error may describe a mistake in other words.
    expect(missed.length / brokenCount, missed.join("\n\n")).toBeLessThanOrEqual(0.3);
  }, 600_000);
});
