/** `mockube check PATH`: renders each unit, rehearses it in a temporary cluster, and judges the record. `format.ts` prints. */
import { getRelease } from "../../api/kinds/releases/index.js";
import { getBuiltInKinds } from "../../api/kinds/releases/kinds.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../host/temporary/index.js";
import { type CheckedUnit, judge } from "./judge.js";
import { mayHoldData, withMoves } from "./moves.js";
import type { PathReport } from "./record.js";
import { rehearse } from "./rehearsal.js";
import { type RenderedPath, renderPath } from "./render.js";
import { NoVerdictError, type PathCheckOptions, type PathRun, type RenderedUnit } from "./types.js";

function needsRehearsal({ current, old, reason, deletedFolders }: RenderedUnit): boolean {
  if (reason || !current) return false;
  if (deletedFolders) return old?.objects.some(mayHoldData) ?? false;
  return current.objects.length > 0 || old !== undefined;
}

async function rehearseUnit(run: PathRun, unit: RenderedUnit): Promise<CheckedUnit> {
  const { current } = unit;
  if (!current || !needsRehearsal(unit)) return unit;
  try {
    return { ...unit, rehearsal: await rehearse(run, { ...unit, current }) };
  } catch (error) {
    if (!(error instanceof NoVerdictError)) throw error;
    return { ...unit, reason: error.message };
  }
}

/** Returns a report for each unit. They are judged together, because objects move and acknowledgements apply across them. */
export async function checkPaths(paths: readonly string[], options: PathCheckOptions): Promise<PathReport[]> {
  const { kubernetesVersion, featureGates } = options.cluster;
  const kinds = getBuiltInKinds(getRelease(kubernetesVersion, featureGates));
  const run = { scratch: createTemporaryFolder(), options };
  try {
    const rendered: RenderedPath[] = [];
    for (const given of paths) rendered.push(await renderPath(run, given));

    const checked: CheckedUnit[] = [];
    for (const unit of withMoves(rendered.flatMap(({ units }) => units))) checked.push(await rehearseUnit(run, unit));

    const flags = (options.allowRemoval ?? []).map((name) => ({ name, source: "flag", base: process.cwd() }) as const);
    const allowances = [...flags, ...rendered.flatMap(({ trailers }) => trailers)];
    return judge(checked, { ...options, kinds, allowances });
  } finally {
    await removeTemporaryFolder(run.scratch);
  }
}
