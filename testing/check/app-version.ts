/** Raises a chart's `appVersion` for its upgrade to itself, if a selector or a claim template carries it. */
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { parseDocument } from "yaml";
import type { DefinedObject, RenderedChart } from "./types.js";

const LAST_NUMBER = /\d+(?=\D*$)/;

function listTexts(value: unknown): string[] {
  if (typeof value === "string") return [value];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(listTexts) : [];
}

const SELECTING_KINDS = new Set(["Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Service"]);

/** Lists the values that cannot change from one release to the next without a refusal or an outage. */
function listLastingValues({ object }: DefinedObject): string[] {
  if (!SELECTING_KINDS.has(object.kind)) return [];
  const { selector, volumeClaimTemplates }: Record<string, unknown> = { ...object.spec };
  const templates: { metadata?: unknown }[] = Array.isArray(volumeClaimTemplates) ? volumeClaimTemplates : [];
  return listTexts([selector, templates.map(({ metadata }) => metadata)]);
}

/** A version without a dot, such as `1`, is part of too many other values. */
const carries = (value: string, version: string): boolean =>
  version.includes(".") ? value.includes(version) : value === version;

/**
 * Returns the new `appVersion`, if any. Other charts keep theirs, because it usually is the tag of an image too: an
 * invented tag could stop a database, and the new pods would hide a password that has changed.
 */
export async function raiseAppVersion(
  chart: RenderedChart,
  objects: readonly DefinedObject[],
): Promise<string | undefined> {
  const file = path.join(chart.folder, "Chart.yaml");
  const text = await readFile(file, "utf8");
  // This schema leaves `1.10` a string.
  const old = parseDocument(text, { schema: "failsafe" }).get("appVersion");
  if (typeof old !== "string" || !LAST_NUMBER.test(old)) return undefined;
  if (!objects.flatMap(listLastingValues).some((value) => carries(value, old))) return undefined;

  const raised = old.replace(LAST_NUMBER, (number) => String(Number(number) + 1));
  const line = /^(["']?appVersion["']?\s*:).*/m;
  await writeFile(
    file,
    text.replace(line, (_, key) => `${key} ${JSON.stringify(raised)}`),
  );
  return raised;
}
