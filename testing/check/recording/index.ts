/** Takes the old revision from the recording of a cluster. The cluster itself is never contacted. */
import { existsSync } from "node:fs";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { groupOf } from "../../../api/kinds/kind.js";
import { parseKubernetesVersion } from "../../../api/kinds/releases/index.js";
import { isRecord } from "../../../api/machinery/exact.js";
import { isCrd } from "../../../cluster/manifests/order.js";
import type { ManifestObject } from "../../../cluster/manifests/read.js";
import { RECORDING_FILE, readRecordingFile } from "../../../cluster/manifests/recording-file.js";
import { formatList, formatTarget, keyOfObject } from "../../../diagnosis/findings/finding.js";
import { assertPodCount } from "../limits.js";
import { indexOf, isCustom, listNeeds, nameOf, typeOf } from "../needs.js";
import { fieldOf } from "../references.js";
import { openSources } from "../sources.js";
import {
  type DefinedObject,
  NoVerdictError,
  type PathRun,
  type RenderedRevision,
  type RenderedUnit,
} from "../types.js";
import { nameOfRecorded, type ObjectName, Recording } from "./folder.js";
import { assertRecorded, listOmissions } from "./gaps.js";
import { listOtherValues, type RecordedRelease, readGivenValues, readRelease } from "./release.js";
import { listPrivateValues } from "./report.js";
import { findCrd, listNamespaces, selectSurroundings } from "./selection.js";
import { adaptSurrounding, inventBackends, inventVolumes } from "./stand-ins.js";
import type { RecordedState } from "./state.js";

export function isRecording(against: string | undefined): boolean {
  return against !== undefined && existsSync(path.join(against, RECORDING_FILE));
}

/** Returns the version of the recorded cluster, if mockube has it. A damaged recording is reported with each path. */
export async function readRecordedVersion(against: string) {
  const recording = await readRecordingFile(against).catch(() => undefined);
  return parseKubernetesVersion(recording?.scope.kubernetesVersion ?? "");
}

const listNames = (revision: RenderedRevision): ObjectName[] =>
  revision.objects.map((item) => ({ ...nameOf(item, revision), apiVersion: item.object.apiVersion }));

/** The API server drops the empty values of a schema. */
function withoutEmptyValues(value: unknown): unknown {
  if (Array.isArray(value)) return value.length > 0 ? value.map(withoutEmptyValues) : undefined;
  if (!isRecord(value)) return value || undefined;
  const entries = Object.entries(value).map(([key, item]) => [key, withoutEmptyValues(item)]);
  const kept = entries.filter(([, item]) => item !== undefined);
  return kept.length > 0 ? Object.fromEntries(kept) : undefined;
}

/** A stored CRD has defaults that its file lacks, so it counts as that file if its versions are the same. */
function isSameCrd(recorded: DefinedObject["object"], defined: DefinedObject["object"]): boolean {
  const [a, b] = [recorded, defined].map(({ spec }) => withoutEmptyValues(fieldOf(spec, "versions")));
  return isCrd(recorded) && isDeepStrictEqual(a, b);
}

/** An object that only the recording has gets the unit's path as its file, so that no finding points into the recording. */
function toOldRevision(items: readonly ManifestObject[], current: RenderedRevision, file: string): RenderedRevision {
  const definitions = indexOf(current);
  const objects = items.map((item) => {
    const recorded = { object: item.object as DefinedObject["object"], file };
    const definition = definitions.get(keyOfObject(nameOf(recorded, current)));
    if (definition && isSameCrd(recorded.object, definition.object)) return definition;
    return { ...recorded, file: definition?.file ?? file };
  });
  return { ...current, objects };
}

/** An export leaves a Service's address to the new cluster, but a path that names one must not seem to change it. */
function withNamedAddress(item: ManifestObject, definitions: ReadonlyMap<string, DefinedObject>): ManifestObject {
  const clusterIP = item.exported?.details?.clusterIP;
  const definition = definitions.get(keyOfObject(nameOfRecorded(item)));
  if (!clusterIP || !fieldOf(definition?.object.spec, "clusterIP")) return item;
  const object = item.object as DefinedObject["object"];
  return { ...item, object: Object.assign({ ...object }, { spec: { ...object.spec, clusterIP } }) };
}

/** Without managers, Helm's server-side apply would meet a conflict at each change, or miss the real ones. */
function assertManagers({ folder }: Recording, items: readonly ManifestObject[]): void {
  if (items.length === 0 || items.some(({ exported }) => exported?.details?.managedFields.length)) return;
  throw new NoVerdictError(
    `${folder} has no field managers for the objects of this release\nRecord the cluster again, through a connection that does not remove managedFields`,
  );
}

function assertInstalled(recording: Recording, current: RenderedRevision, own: readonly ManifestObject[]): void {
  const isShared = ({ object }: Pick<ManifestObject, "object">): boolean => object.kind === "Namespace";
  if (!own.every(isShared) || current.objects.every(isShared)) return;
  const others = listNames(current).filter(({ kind }) => kind !== "Namespace");
  if (others.every((name) => name.kind === "Secret" && recording.findGap(name) === "kind"))
    throw new NoVerdictError(
      `${recording.folder} has no Secrets, and the path has nothing else\nRecord again with --secrets`,
    );
  const recorded = formatList(recording.entries.flatMap(({ namespace }) => namespace ?? []).sort());
  throw new NoVerdictError(
    `${recording.folder} has none of its objects in namespace ${formatList([...listNamespaces([current])])}. It has the namespaces: ${recorded || "none"}\nName yours with -n. If the path is new, leave --against out`,
  );
}

/** A bound claim works without its class, so only the rehearsal can tell whether the absence of these matters. */
const STORAGE_NEEDS = new Set(["StorageClass", "PersistentVolume"]);

function classifyNeeds(
  recording: Recording,
  revisions: readonly RenderedRevision[],
  loaded: readonly ManifestObject[],
) {
  const withoutStandIn = new Set(loaded.map((item) => keyOfObject(nameOfRecorded(item))));
  const metNeeds = new Set<string>();
  const missingNeeds = new Set<string>();
  for (const need of revisions.flatMap(listNeeds)) {
    const key = keyOfObject(need);
    const isInEveryNamespace = need.kind === "ServiceAccount" && need.name === "default";
    const isInhabited = need.kind === "Namespace" && recording.entries.some(({ namespace }) => namespace === need.name);
    if (recording.find(need) || isInEveryNamespace || isInhabited) metNeeds.add(key);
    else if (!recording.findKind(need) || recording.findGap(need)) continue;
    else if (STORAGE_NEEDS.has(need.kind)) withoutStandIn.add(key);
    else missingNeeds.add(key);
  }
  return { withoutStandIn, metNeeds, missingNeeds };
}

function describeApis(recording: Recording, revisions: readonly RenderedRevision[]) {
  const { kinds, unreadApis } = recording.scope;
  const custom = revisions.flatMap(({ objects }) => objects.filter(isCustom));
  const mayBeServed = custom.filter(
    ({ object }) => recording.findKind(object) || unreadApis.includes(object.apiVersion),
  );
  return {
    groups: new Set([...kinds.map(({ apiVersion }) => apiVersion), ...unreadApis].map(groupOf)),
    typesWithoutCrd: new Set(mayBeServed.filter(({ object }) => !findCrd(recording, object)).map(typeOf)),
  };
}

/** Returns the objects that the path has in the cluster, and those of the old revision among them. */
async function readOwnObjects(recording: Recording, current: RenderedRevision, release: RecordedRelease | undefined) {
  const released = listNames({ ...current, objects: release?.objects.map((object) => ({ object, file: "" })) ?? [] });
  const defined = listNames(current);
  const unknown = assertRecorded(recording, defined, released);
  const definitions = indexOf(current);
  const found = await recording.read([...released, ...defined].map((name) => recording.find(name)));
  const own = found.map((item) => withNamedAddress(item, definitions));
  if (!release) {
    assertInstalled(recording, current, own);
    return { own, former: own, unknown };
  }
  const releasedEntries = new Set(released.map((name) => recording.find(name)));
  const ofRelease = own.filter(({ exported }) => releasedEntries.has(exported?.details));
  assertManagers(recording, ofRelease);
  // Helm's record lacks the folder crds.
  const former = own.filter((item) => ofRelease.includes(item) || isCrd(item.object));
  return { own: [...own, ...release.records], former, unknown };
}

function describeOldRevision({ folder }: Recording, { chart, namespace }: RenderedRevision): string {
  return chart
    ? `the old revision is only release ${chart.release} in namespace ${namespace} of ${folder}, so nothing else there counts as removed`
    : `the old revision is only the objects of ${folder} that this path defines, so nothing counts as removed`;
}

async function addRecordedRevision(
  { scratch }: PathRun,
  recording: Recording,
  unit: RenderedUnit,
  current: RenderedRevision,
): Promise<RenderedUnit> {
  const { chart } = current;
  const release = chart && (await readRelease(recording, chart.release, current.namespace));
  const { own, former, unknown } = await readOwnObjects(recording, current, release);
  const old = toOldRevision(former, current, unit.path);
  assertPodCount(old.objects);

  const recorded = await selectSurroundings(recording, current, old, own);
  const invented = inventVolumes([...own, ...recorded]);
  const surroundings = [...recorded.map(adaptSurrounding), ...invented, ...inventBackends(recorded, own)];
  const loaded = [...own, ...surroundings];
  const state: RecordedState = {
    own,
    surroundings,
    hasClasses: !recording.findGap({ kind: "StorageClass" }),
    ...describeApis(recording, [current, old]),
    ...classifyNeeds(recording, [current, old], loaded),
    otherValues: chart ? listOtherValues(release?.values[0], await readGivenValues(scratch, chart)) : [],
    privateValues: listPrivateValues(release?.values ?? [], loaded, current),
  };
  const omissions = listOmissions(recording, listNamespaces([current, old]), loaded, invented.length > 0);
  if (own.some(({ object }) => object.kind === "ResourceQuota"))
    omissions.push("how much other workloads use of the quotas that this path defines");
  if (unknown.length > 0) {
    const flag = unknown.some(({ kind }) => kind === "Secret") ? " without record --secrets" : "";
    omissions.push(`any change of ${formatList(unknown.map(formatTarget))}, which ${recording.folder} lacks${flag}`);
  }
  return {
    ...unit,
    // Without any values in its flags, Helm would take those of the release.
    current: { ...current, chart: chart && { ...chart, flags: [...chart.flags, "--reset-values"] } },
    old: { ...old, recording: state },
    remark: describeOldRevision(recording, current),
    notChecked: [...unit.notChecked, ...omissions.map((what) => ({ what }))],
  };
}

/** `units` have their new revision. */
export async function addRecordedRevisions(run: PathRun, units: readonly RenderedUnit[]): Promise<RenderedUnit[]> {
  // This refuses a name that is a revision too, so that a pull request cannot bring a recording named origin/main.
  await openSources(run, units.find(({ absolutePath }) => existsSync(absolutePath))?.absolutePath ?? process.cwd());
  const recording = await Recording.open(run.options.against ?? "");
  const paired: RenderedUnit[] = [];
  for (const unit of units) {
    const { current } = unit;
    const isComparable = current !== undefined && (current.chart !== undefined || current.objects.length > 0);
    try {
      paired.push(isComparable ? await addRecordedRevision(run, recording, unit, current) : unit);
    } catch (error) {
      if (!(error instanceof NoVerdictError)) throw error;
      paired.push({ ...unit, reason: error.message });
    }
  }
  return paired;
}
