/** `mockube check PATH`: renders each unit, rehearses it in a temporary cluster, and judges the record. `format.ts` prints. */
import os from "node:os";
import { getRelease } from "../../api/kinds/releases/index.js";
import { getBuiltInKinds } from "../../api/kinds/releases/kinds.js";
import { assertDiskRoom } from "../../host/files/disk-headroom.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../host/temporary/index.js";
import { type CheckedUnit, judge } from "./judge.js";
import { mayHoldData, withMoves } from "./moves.js";
import type { PathReport } from "./record.js";
import { rehearse } from "./rehearsal.js";
import { type RenderedPath, renderPath } from "./render.js";
import { NoVerdictError, type PathCheckOptions, type PathRun, type RenderedUnit } from "./types.js";

const POD_FILES_BYTES = 16 * 1024 * 1024;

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

/** The units are judged together, because objects move and acknowledgements apply across them. */
async function checkInTemporaryFolder(paths: readonly string[], options: PathCheckOptions): Promise<PathReport[]> {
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
    const reports = judge(checked, { ...options, kinds, allowances });
    // Simulated programs keep their files on this disk, so it may be why they have failed.
    const hasFailure = reports.some(({ verdict, workloads }) => verdict === "failed" && workloads > 0);
    if (hasFailure) assertDiskRoom(run.scratch, POD_FILES_BYTES);
    return reports;
  } finally {
    await removeTemporaryFolder(run.scratch);
  }
}

const FULL_DISK_CODES = new Set<unknown>(["ENOSPC", "EDQUOT"]);

/** Returns a report for each unit. Throws a `NoVerdictError` if the disk is full. */
export async function checkPaths(paths: readonly string[], options: PathCheckOptions): Promise<PathReport[]> {
  try {
    return await checkInTemporaryFolder(paths, options);
  } catch (error) {
    if (!FULL_DISK_CODES.has((error as NodeJS.ErrnoException).code)) throw error;
    const variable = process.platform === "win32" ? "TEMP" : "TMPDIR";
    throw new NoVerdictError(
      `no space is left in ${os.tmpdir()}, which has the files of the check. Free some, or set ${variable} to another folder`,
    );
  }
}
