/** `mockube check PATH`: renders each unit, rehearses it in a temporary cluster, and judges the record. `format.ts` prints. */
import { getRelease } from "../../api/kinds/releases/index.js";
import { getBuiltInKinds } from "../../api/kinds/releases/kinds.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../host/temporary/index.js";
import { type CheckedUnit, judge } from "./judge.js";
import { rehearse } from "./rehearsal.js";
import { renderPath } from "./render.js";
import { NoVerdictError, type PathCheckOptions, type PathReport, type PathRun, type RenderedUnit } from "./types.js";

async function rehearseUnit(run: PathRun, unit: RenderedUnit): Promise<CheckedUnit> {
  const { current, reason } = unit;
  if (reason || !current?.objects.length) return unit;
  try {
    return { ...unit, rehearsal: await rehearse(run, { ...unit, current }) };
  } catch (error) {
    if (!(error instanceof NoVerdictError)) throw error;
    return { ...unit, reason: error.message };
  }
}

/** Yields the report of each unit when it is done. */
export async function* checkPaths(paths: readonly string[], options: PathCheckOptions): AsyncGenerator<PathReport> {
  const { kubernetesVersion, featureGates } = options.cluster;
  const policy = { ...options, kinds: getBuiltInKinds(getRelease(kubernetesVersion, featureGates)) };
  const run = { scratch: createTemporaryFolder(), options };
  try {
    for (const given of paths) {
      for (const unit of await renderPath(run, given)) yield judge(await rehearseUnit(run, unit), policy);
    }
  } finally {
    await removeTemporaryFolder(run.scratch);
  }
}
