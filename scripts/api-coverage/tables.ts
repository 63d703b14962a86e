/**
 * Generates parts of docs/differences.md from the registry, the list of kube-apiserver's resources, and the notes.
 * Pure.
 */

import { ALL_VERBS, type Kind } from "../../api/kinds/kind.js";
import { DEFAULT_VERSION, getRelease, NEWEST_VERSION, servesResource } from "../../api/kinds/releases/index.js";
import { type UpstreamResource, upstreamResources } from "../../api/kinds/upstream.js";
import { LEFT_OUT } from "./notes.js";

/** A resource of kube-apiserver, and how much of it mockube has. */
export interface CoverageRow extends UpstreamResource {
  readonly groupVersion: string;
  /** For example, `v1 pods/log`. */
  readonly id: string;
  readonly served: boolean;
  /** Verbs that kube-apiserver has and mockube does not. */
  readonly lacking: readonly string[];
}

const VIEW_VERBS = ["get", "patch", "update"];

/** The verbs of a resource or subresource. Undefined if the registry does not have it. */
function servedVerbs(
  kinds: readonly Kind[],
  { group, version, name }: UpstreamResource,
): readonly string[] | undefined {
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
    const verbs = servedVerbs(kinds, upstream);
    const served = verbs !== undefined;
    return {
      ...upstream,
      groupVersion,
      id,
      served,
      lacking: upstream.verbs.filter((v) => !verbs?.includes(v)),
    };
  });
}

const summary = (rows: readonly CoverageRow[]): string =>
  [...new Set([DEFAULT_VERSION, NEWEST_VERSION])]
    .map((version) => {
      const upstream = rows.filter((row) => servesResource(getRelease(version), { ...row, resource: row.name }));
      return (
        `kube-apiserver ${version} serves ${upstream.length} resources and subresources by default. ` +
        `mockube serves ${upstream.filter((row) => row.served).length} of them.`
      );
    })
    .join("\n");

const omitted = (): string =>
  Object.entries(LEFT_OUT)
    .map(([group, note]) => `- \`${group}\`: ${note}`)
    .join("\n");

const PARTS: Readonly<Record<string, (rows: readonly CoverageRow[]) => string>> = {
  summary,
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
