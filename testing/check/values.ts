/** Checks a chart with each of its `ci/*-values.yaml`, as chart-testing does, and with its default values. */
import path from "node:path";
import type { RevisionTree } from "./trees.js";
import type { PathRun, RenderedUnit } from "./types.js";

/** Lists the files relative to the chart. `undefined` stands for the default values, or for those of `-f`. */
export async function listValuesFiles(
  { options, isAgainstRecording }: PathRun,
  tree: RevisionTree,
  chart: string,
): Promise<(string | undefined)[]> {
  if (options.valuesFiles.length > 0 || isAgainstRecording) return [undefined];
  const isOther = (file: string, isFolder: boolean): boolean => isFolder || !file.endsWith("-values.yaml");
  const folder = path.join(chart, "ci");
  const files = (await tree.typeOf(folder)) === "folder" ? await tree.listFiles(folder, isOther) : [];
  return [undefined, ...files.map((file) => `ci/${path.basename(file)}`)];
}

export const withValuesFile = (run: PathRun, chart: string, valuesFile: string | undefined): PathRun =>
  valuesFile === undefined ? run : { ...run, options: { ...run.options, valuesFiles: [path.join(chart, valuesFile)] } };

const hasObjects = ({ current }: RenderedUnit): boolean => Boolean(current?.objects.length);

/** A mistake in the chart itself is the same with all values. */
function withoutRepeatedFailures(variants: readonly RenderedUnit[]): RenderedUnit[] {
  const failureOf = (unit: RenderedUnit): unknown =>
    unit.current && !unit.reason ? unit : JSON.stringify([unit.reason, unit.findings]);
  return [...Map.groupBy(variants, failureOf).values()].map(([first]) => first);
}

/** Nobody has installed the old revision with values that it rejects. Others must show that the chart itself renders. */
function withoutRejectedOld(variants: readonly RenderedUnit[], against: string): RenderedUnit[] {
  if (!variants.some(({ old }) => old)) return [...variants];
  return variants.map((unit) => {
    if (!unit.current || !unit.reason || unit.hadValuesFile) return unit;
    return {
      ...unit,
      reason: undefined,
      remark: `${against} does not render with these values, so no upgrade was checked`,
    };
  });
}

/** Decides which renderings of one chart are checked. The first has the default values. Pure. */
export function selectVariants(all: readonly RenderedUnit[], against = ""): RenderedUnit[] {
  if (all.length === 1) return [...all];
  const [defaults, ...others] = withoutRejectedOld(all, against);
  if (hasObjects(defaults)) return withoutRepeatedFailures([defaults, ...others]);
  if (defaults.old) {
    const remark = `the default values rendered in ${against}`;
    return withoutRepeatedFailures([{ ...defaults, remark }, ...others]);
  }
  const skipped = {
    what: defaults.current ? "the default values, which give no objects" : "the default values, which do not render",
  };
  return withoutRepeatedFailures(others).map((unit) => ({ ...unit, notChecked: [...unit.notChecked, skipped] }));
}
