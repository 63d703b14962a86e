/**
 * Generates parts of docs/API_COVERAGE.md from the registry, the list of kube-apiserver's resources, and the notes.
 * Pure.
 */

import { ALL_VERBS, type Kind } from "../../api/kinds/kind.js";
import { NEWEST } from "../../api/kinds/releases/index.js";
import { type UpstreamResource, upstreamResources } from "../../api/kinds/upstream.js";
import { type CoverageNote, LEFT_OUT, NOTES } from "./notes.js";

/** A resource of kube-apiserver, and how much of it mockube has. */
export interface CoverageRow extends UpstreamResource {
  readonly groupVersion: string;
  /** `v1 pods/log`: its key in the notes. */
  readonly id: string;
  readonly served: boolean;
  /** Verbs that kube-apiserver has and mockube does not. */
  readonly lacking: readonly string[];
  readonly note: CoverageNote | undefined;
}

const VIEW_VERBS = ["get", "patch", "update"];

/** The verbs of a resource or subresource. Undefined if the registry does not have it. */
function verbsHere(kinds: readonly Kind[], { group, version, name }: UpstreamResource): readonly string[] | undefined {
  const [resource, sub] = name.split("/");
  const kind = kinds.find((k) => k.group === group && k.version === version && k.resource === resource);
  if (!kind || !sub) return kind && (kind.verbs ?? ALL_VERBS);
  if (sub === "scale") return kind.scale && VIEW_VERBS;
  if (sub === "status" && kind.status) return kind.status === true ? VIEW_VERBS : kind.status.verbs;
  return (kind.views?.find((v) => v.name === sub) ?? kind.connect?.find((c) => c.name === sub))?.verbs;
}

/** One row for each resource and subresource of kube-apiserver, in the order of discovery. */
export function rowsOf(kinds: readonly Kind[]): CoverageRow[] {
  return upstreamResources().map((upstream) => {
    const groupVersion = upstream.group ? `${upstream.group}/${upstream.version}` : upstream.version;
    const id = `${groupVersion} ${upstream.name}`;
    const verbs = verbsHere(kinds, upstream);
    const served = verbs !== undefined;
    return {
      ...upstream,
      groupVersion,
      id,
      served,
      lacking: upstream.verbs.filter((v) => !verbs?.includes(v)),
      note: served ? NOTES[id] : undefined,
    };
  });
}

/** The text of the last column. */
function verdict(row: CoverageRow): string {
  if (!row.served) return "no";
  if (row.note) return { absent: "refused", inert: "stored only" }[row.note.state];
  return row.lacking.length ? `without ${row.lacking.join(", ")}` : "yes";
}

/** A table whose columns are as wide as their widest cell, so that its source is easy to read. */
function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = head.map((cell, i) => Math.max(cell.length, ...rows.map((row) => row[i].length)));
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell, i) => cell.padEnd(widths[i])).join(" | ")} |`;
  return [line(head), `| ${widths.map((w) => "-".repeat(w)).join(" | ")} |`, ...rows.map(line)].join("\n");
}

const verbsText = (verbs: readonly string[]): string => (verbs.length === ALL_VERBS.length ? "all" : verbs.join(", "));

/** Every resource, by group version. */
function resources(rows: readonly CoverageRow[]): string {
  return [...new Set(rows.map((r) => r.groupVersion))]
    .map((groupVersion) => {
      const cells = rows
        .filter((r) => r.groupVersion === groupVersion)
        .map((r) => [r.name, r.kind, r.namespaced ? "namespace" : "cluster", verbsText(r.verbs), verdict(r)]);
      return `### ${groupVersion}\n\n${table(["resource", "kind", "scope", "verbs", "in mockube"], cells)}`;
    })
    .join("\n\n");
}

function summary(rows: readonly CoverageRow[]): string {
  const count = (of: (row: CoverageRow) => boolean): number => rows.filter(of).length;
  const [named, kept] = [
    count((r) => r.note !== undefined && r.note.state !== "inert"),
    count((r) => r.note?.state === "inert"),
  ];
  const no = count((r) => !r.served);
  const groups: [number, string][] = [
    [rows.length - named - kept - no, "work as in kube-apiserver (`yes`)"],
    [kept, "can be read and written, with all their rules, but have no effect or only a part of it (`stored only`)"],
    [named, "are in discovery, but requests get an error that names the resource (`refused`)"],
    [no, "are missing (`no`)"],
  ];
  const lines = groups
    .filter(([size]) => size > 0)
    .map(([size, what], i, all) => `- ${size} ${what}${i < all.length - 1 ? "," : "."}`);
  return [
    `kube-apiserver ${NEWEST.version} serves ${rows.length} resources and subresources by default. In mockube:`,
    "",
    ...lines,
  ].join("\n");
}

/** The error for every request on a resource that mockube does not support. Undefined if it does. */
export function answerTo(row: CoverageRow): { readonly code: number; readonly message: string } | undefined {
  const full = row.group ? `${row.name}.${row.group}` : row.name;
  if (!row.served)
    return { code: 404, message: `the server could not find the requested resource: mockube does not serve ${full}` };
  return row.note?.state === "absent" ? { code: 501, message: `mockube does not support ${row.name}` } : undefined;
}

const NONE = "None.";

function kept(rows: readonly CoverageRow[]): string {
  const cells = rows
    .filter((r) => r.note?.state === "inert")
    .map((r) => [`${r.name}, ${r.groupVersion}`, r.note?.text ?? ""]);
  return cells.length > 0 ? table(["resource", "what is missing, and why"], cells) : NONE;
}

function refused(rows: readonly CoverageRow[]): string {
  const cells = rows.flatMap((r) => {
    const answer = answerTo(r);
    return answer ? [[`${r.name}, ${r.groupVersion}`, `${answer.code} \`${answer.message}\``, r.note?.text ?? ""]] : [];
  });
  return cells.length > 0 ? table(["resource", "answer", "why"], cells) : NONE;
}

const omitted = (): string => table(["resources", "why"], Object.entries(LEFT_OUT));

const PARTS: Readonly<Record<string, (rows: readonly CoverageRow[]) => string>> = {
  summary,
  resources,
  kept,
  refused,
  omitted,
};
const marks = (part: string): { readonly start: string; readonly end: string } => ({
  start: `<!-- generated: ${part} -->`,
  end: `<!-- end of ${part} -->`,
});

/** Returns the document with new generated parts. The text around them stays as it is. */
export function regenerate(document: string, kinds: readonly Kind[]): string {
  const rows = rowsOf(kinds);
  let text = document;
  for (const [part, render] of Object.entries(PARTS)) {
    const { start, end } = marks(part);
    const [from, to] = [text.indexOf(start), text.indexOf(end)];
    if (from < 0 || to < from) throw new Error(`no place for "${part}" in the document`);
    text = `${text.slice(0, from + start.length)}\n\n${render(rows)}\n\n${text.slice(to)}`;
  }
  return text;
}
