/** `mockube check PATH`: renders each unit, rehearses it in a temporary cluster, and judges the record. `format.ts` prints. */
import os from "node:os";
import { getRelease } from "../../api/kinds/releases/index.js";
import { getBuiltInKinds } from "../../api/kinds/releases/kinds.js";
import { assertDiskRoom } from "../../host/files/disk-headroom.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../host/temporary/index.js";
import { nameUnit } from "./format.js";
import { type CheckedUnit, judge } from "./judge.js";
import { mayHoldData, withMoves } from "./moves.js";
import { mapInParallel } from "./parallel.js";
import type { PathReport } from "./record.js";
import { rehearse } from "./rehearsal.js";
import { renderPath } from "./render.js";
import { NoVerdictError, type PathCheckOptions, type PathRun, type RenderedUnit } from "./types.js";

const POD_FILES_BYTES = 16 * 1024 * 1024;

function needsRehearsal({ current, old, reason, isRemoved, isUnchanged }: RenderedUnit): boolean {
  if (reason || !current || isUnchanged) return false;
  if (isRemoved) return old?.objects.some(mayHoldData) ?? false;
  return current.objects.length > 0 || old !== undefined;
}

async function rehearseUnit(run: PathRun, unit: RenderedUnit): Promise<CheckedUnit> {
  const { current } = unit;
  if (!current) return unit;
  try {
    return { ...unit, rehearsal: await rehearse(run, { ...unit, current }) };
  } catch (error) {
    if (!(error instanceof NoVerdictError)) throw error;
    return { ...unit, reason: error.message };
  }
}

async function rehearseAll(run: PathRun, units: readonly RenderedUnit[]): Promise<CheckedUnit[]> {
  const { onProgress, onRehearsed } = run.options;
  const selected = units.filter(needsRehearsal);
  const rehearsed = new Map<RenderedUnit, CheckedUnit>();
  const count = (): string => `${rehearsed.size} of ${selected.length}`;
  const counting = {
    ...run,
    options: { ...run.options, onProgress: (step: string) => onProgress(`[${count()}] ${step}`) },
  };
  await mapInParallel(selected, async (unit) => {
    rehearsed.set(unit, await rehearseUnit(selected.length > 1 ? counting : run, unit));
    if (selected.length > 1) onRehearsed?.(`checked ${count()}: ${nameUnit(unit)}`);
  });
  return units.map((unit) => rehearsed.get(unit) ?? unit);
}

/** The units are judged together, because objects move and acknowledgements apply across them. */
async function checkInTemporaryFolder(paths: readonly string[], options: PathCheckOptions): Promise<PathReport[]> {
  const { kubernetesVersion, featureGates } = options.cluster;
  const kinds = getBuiltInKinds(getRelease(kubernetesVersion, featureGates));
  const run = { scratch: createTemporaryFolder(), options };
  try {
    const rendered = await mapInParallel(paths, (given) => renderPath(run, given));
    const checked = await rehearseAll(run, withMoves(rendered.flatMap(({ units }) => units)));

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
