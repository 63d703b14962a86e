/** Finds the changes of a HelmRelease for which Flux uninstalls its release. Source: helm-controller's `ReleaseTargetChanged`. Pure. */

import type { Application } from "../types.js";
import { textOf } from "./owners.js";

export interface ReleaseChange {
  readonly field: string;
  readonly from: string;
  readonly to: string;
}

function targetOf({ owner, definition }: Application): Record<string, string> {
  const { spec } = definition?.object ?? {};
  const target = textOf(spec, "targetNamespace");
  return {
    "release name": textOf(spec, "releaseName") ?? (target ? `${target}-${owner.name}` : owner.name),
    "target namespace": target ?? owner.namespace ?? "",
    "storage namespace": textOf(spec, "storageNamespace") ?? owner.namespace ?? "",
  };
}

/** For a chart in a Git repository, this is only the name of its folder. */
function referenceOf({ definition }: Application): string | undefined {
  const { spec } = definition?.object ?? {};
  const reference = textOf(spec, "chart", "spec", "chart") ?? textOf(spec, "chartRef", "name");
  return reference?.split("/").findLast(Boolean);
}

/** Subcharts have labels too, so there can be several candidates. */
function listLabelledCharts(application: Application): string[] {
  const labels = application.objects.flatMap(({ object }) => textOf(object.metadata.labels, "helm.sh/chart") ?? []);
  const names = new Set(labels.map((label) => label.replace(/-v?\d+(\.\d+)+([-_+].*)?$/, "")));
  const reference = referenceOf(application);
  return reference && names.has(reference) ? [reference] : [...names];
}

function compareCharts(before: Application, after: Application): ReleaseChange | undefined {
  if (textOf(after.definition?.object.spec, "upgrade", "chartNameChangeStrategy") === "InPlaceUpdate") return undefined;
  const labelled = [before, after].map(listLabelledCharts);
  const referenced = [before, after].map((each) => [referenceOf(each) ?? []].flat());
  const [from, to] = labelled.every((names) => names.length > 0) ? labelled : referenced;
  if (from.length === 0 || to.length === 0 || from.some((name) => to.includes(name))) return undefined;
  return { field: "chart name", from: from.join(", "), to: to.join(", ") };
}

export function findReleaseChange(before: Application, after: Application): ReleaseChange | undefined {
  if (before.owner.kind !== "HelmRelease") return undefined;
  const [from, to] = [before, after].map(targetOf);
  const field = before.definition && after.definition && Object.keys(from).find((name) => from[name] !== to[name]);
  return field ? { field, from: from[field], to: to[field] } : compareCharts(before, after);
}
