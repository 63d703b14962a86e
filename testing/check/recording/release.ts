/** Reads a Helm release from a recording, and compares its values with those of the flags. */
import { mkdir, mkdtemp, writeFile } from "node:fs/promises";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { isRecord } from "../../../api/machinery/exact.js";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import type { ManifestObject } from "../../../cluster/manifests/read.js";
import type { RecordedEntry } from "../../../cluster/manifests/recording-file.js";
import { formatList } from "../../../diagnosis/findings/finding.js";
import { unpackRelease } from "../../../diagnosis/objects/helm-records.js";
import type { ConfigObject } from "../../../kubelet/pod/start-inputs.js";
import { readRendered } from "../manifests.js";
import { runProgram } from "../programs.js";
import { type DefinedObject, NoVerdictError, type RenderedChart } from "../types.js";
import type { Recording } from "./folder.js";

export interface RecordedRelease {
  /** The Secrets of the revisions that an upgrade reads. */
  readonly records: readonly ManifestObject[];
  /** The objects of the revision that an upgrade starts from, as Helm has rendered them. */
  readonly objects: readonly DefinedObject["object"][];
  /** What the user has passed for each of `records`, the latest first. */
  readonly values: readonly unknown[];
}

/** Source: Helm's pkg/storage. */
const RECORD_NAME = /^sh\.helm\.release\.v1\.(?<release>.+)\.v(?<revision>\d+)$/;

export const isReleaseRecord = ({ kind, name }: RecordedEntry): boolean => kind === "Secret" && RECORD_NAME.test(name);

/** The latest come first. */
function listRecords(recording: Recording) {
  const records = recording.entries.filter(isReleaseRecord).map((entry) => {
    const { release = "", revision } = RECORD_NAME.exec(entry.name)?.groups ?? {};
    return { entry, release, revision: Number(revision) };
  });
  return records.sort((a, b) => b.revision - a.revision);
}

function explainAbsence(recording: Recording, release: string, namespace: string): NoVerdictError {
  const { folder } = recording;
  if (!recording.findKind({ kind: "Secret" })?.wasRead)
    return new NoVerdictError(
      `${folder} has no Secrets, in which Helm keeps its releases\nRecord again with --secrets, as a user who may list them. Such a folder is sensitive: it has every password of the recorded namespaces, so do not commit or share it`,
    );
  const others = listRecords(recording).map((each) => `${each.release} -n ${each.entry.namespace}`);
  const isNear = (other: string): number => Number(other.startsWith(`${release} `) || other.endsWith(` ${namespace}`));
  const known = formatList(others.sort().sort((a, b) => isNear(b) - isNear(a)));
  return new NoVerdictError(
    `${folder} has no release ${release} in namespace ${namespace}. ${known ? `It has: ${known}` : "It has none at all"}\nName yours with --release and -n. If it is new, leave --against out`,
  );
}

const statusOf = ({ object }: ManifestObject): string | undefined => object.metadata.labels?.status;

/** Helm upgrades from the last revision that was deployed, or else from the latest. Source: its pkg/action/upgrade.go. */
export async function readRelease(recording: Recording, release: string, namespace: string): Promise<RecordedRelease> {
  const history = listRecords(recording).filter(
    (each) => each.release === release && each.entry.namespace === namespace,
  );
  const all = await recording.read(history.map(({ entry }) => entry));
  const [latest] = all;
  if (!latest) throw explainAbsence(recording, release, namespace);
  if (statusOf(latest) === "uninstalled")
    throw new NoVerdictError(
      `release ${release} is uninstalled in ${recording.folder}, so there is nothing to upgrade\nLeave --against out`,
    );

  const base = all.find((record) => statusOf(record) === "deployed") ?? latest;
  const records = [...new Set([latest, base])];
  const contents = records.map(({ object, source }) => {
    const content = unlessThrows(() => unpackRelease("Secret", object as ConfigObject));
    if (!content) throw new NoVerdictError(`${source} is no readable release of Helm\nRecord the cluster again`);
    return content;
  });
  const objects = await readRendered(contents.at(-1)?.manifest ?? "");
  return { records, objects, values: contents.map(({ config }) => config ?? {}) };
}

/** Only Helm knows how its flags combine, so it renders a chart that has no values of its own. */
export async function readGivenValues(scratch: string, { flags }: RenderedChart): Promise<unknown> {
  const folder = await mkdtemp(path.join(scratch, "values-"));
  await mkdir(path.join(folder, "templates"));
  await writeFile(path.join(folder, "Chart.yaml"), "{apiVersion: v2, name: values, version: 1.0.0}");
  await writeFile(path.join(folder, "templates/values.yaml"), "encoded: {{ toJson .Values | b64enc }}");
  const command = ["helm", "template", ...flags, "--", "values", folder];
  const { output, error } = await runProgram(scratch, command);
  const encoded = /^encoded: (\S+)/m.exec(output.toString())?.[1];
  if (!encoded) throw new NoVerdictError(`Helm cannot read the values: ${error}`);
  return JSON.parse(Buffer.from(encoded, "base64").toString());
}

/** Names the values of `recorded` that `given` changes or lacks. */
export function listOtherValues(recorded: unknown, given: unknown, parents: readonly string[] = []): string[] {
  if (isRecord(recorded))
    return Object.entries(recorded).flatMap(([key, value]) =>
      listOtherValues(value, isRecord(given) ? given[key] : undefined, [...parents, key]),
    );
  return isDeepStrictEqual(recorded ?? undefined, given ?? undefined) ? [] : [parents.join(".")];
}
