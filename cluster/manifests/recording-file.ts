/**
 * The file that makes an export a recording. It has what a manifest must not have, such as field managers, and says what
 * was not recorded. Its first line is the scope, and each further line describes one object, all in JSON.
 */
import path from "node:path";
import type { ManagedFieldsEntry } from "../../api/kinds/object.js";
import type { ResourceList } from "../../api/kinds/resource-list.js";
import { isRecord } from "../../api/machinery/exact.js";
import { ignoreMissing } from "../../host/files/missing.js";
import { readTextFile } from "./text-file.js";

/** Without an extension, kubectl does not take it for a manifest. */
export const RECORDING_FILE = ".mockube-recording";
export const RECORDING_FORMAT = 1;

export const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

/** A kind that the recorded cluster serves. */
export interface RecordedKind {
  readonly apiVersion: string;
  readonly kind: string;
  /** The plural name, with its group. */
  readonly resource: string;
  readonly namespaced: boolean;
  /** False if it was left out, or if the server refused to list it. */
  readonly wasRead: boolean;
}

export interface RecordingScope {
  readonly format: number;
  /** Such as `1.34`. Absent if the server hides it. */
  readonly kubernetesVersion?: string | undefined;
  /** Absent if all were recorded. */
  readonly namespaces?: readonly string[] | undefined;
  readonly kinds: readonly RecordedKind[];
  /** The group versions whose kinds the server did not list. */
  readonly unreadApis: readonly string[];
}

export interface RecordedEntry {
  /** The object's file, relative to the folder. */
  readonly file: string;
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace?: string | undefined;
  readonly name: string;
  readonly managedFields: readonly ManagedFieldsEntry[];
  readonly lastApplied?: string | undefined;
  /** Set for a ResourceQuota. */
  readonly used?: ResourceList | undefined;
  /** Set for a Service. */
  readonly clusterIP?: string | undefined;
}

export interface RecordingFile {
  readonly scope: RecordingScope;
  readonly entries: readonly RecordedEntry[];
}

export const formatRecordingFile = ({ scope, entries }: RecordingFile): string =>
  [scope, ...entries].map((line) => `${JSON.stringify(line)}\n`).join("");

const isScope = (value: unknown): value is RecordingScope =>
  isRecord(value) && value.format === RECORDING_FORMAT && [value.kinds, value.unreadApis].every(Array.isArray);

const isEntry = (value: unknown): value is RecordedEntry =>
  isRecord(value) &&
  Array.isArray(value.managedFields) &&
  [value.file, value.apiVersion, value.kind, value.name].every((field) => typeof field === "string");

/** The parser's error would quote the line, which may have the values of a Secret. */
function parseLine(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}

/** Returns undefined if the folder has no such file. */
export async function readRecordingFile(folder: string): Promise<RecordingFile | undefined> {
  const file = path.join(folder, RECORDING_FILE);
  const text = await readTextFile(file).catch(ignoreMissing);
  if (text === undefined) return undefined;
  const [scope, ...entries] = text.trim().split("\n").map(parseLine);
  if (isScope(scope) && entries.every(isEntry)) return { scope, entries };
  throw new Error(`${file} is damaged, or from a newer mockube: delete it, and record again`);
}
