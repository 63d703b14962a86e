/**
 * Stores the containers' checkpoint in a saved snapshot. The file has the values of Secrets and what clients wrote, so only its
 * owner can read it. Format 2 has the parts of `containers-codec.ts`, one after the other. Format 1, which 1.11.0 wrote, is
 * the result of `v8.serialize`.
 */
import { createHash } from "node:crypto";
import { type FileHandle, open } from "node:fs/promises";
import path from "node:path";
import { deserialize } from "node:v8";
import { assertDiskRoom } from "../../../host/files/disk-headroom.js";
import { syncFile } from "../../../host/files/replace-file.js";
import type { ContainersCheckpoint } from "../../../kubelet/restore/checkpoint.js";
import { clusterFileLimits } from "../../../simulation/files/quota.js";
import { decodeStructure, encodeParts } from "./containers-codec.js";
import type { StoredContainers } from "./containers-format.js";

export const CONTAINERS_FILE = "containers.bin";
const FORMAT = 2;
const MIB = 1024 * 1024;

/** What `snapshot.json` says about the file. A snapshot of 1.10 or earlier has neither. */
interface FileStamp {
  readonly format: number;
  readonly sha256: string;
  /** From format 2 on. The structure has a hash of its own, because it says how much memory to allocate. */
  readonly structure?: { readonly bytes: number; readonly sha256: string };
  /** From format 2 on: the option of the cluster that saved the snapshot. */
  readonly programMemory?: number;
}

const hashOf = (bytes: Uint8Array): string => createHash("sha256").update(bytes).digest("hex");
const totalLength = (parts: Iterable<Uint8Array>): number => [...parts].reduce((sum, { length }) => sum + length, 0);

/** Other work can run between the chunks. */
function* chunksOf(parts: readonly Uint8Array[]): Generator<Uint8Array> {
  for (const part of parts)
    for (let start = 0; start < part.length; start += MIB) yield part.subarray(start, start + MIB);
}

/** Kubernetes keeps the names in its own objects, the evidence stays in memory, and the processes have their own check. */
type Unchecked =
  "spec" | "services" | "objects" | "metadata" | "allocatable" | "before" | "lastMounted" | "evidence" | "processes";

/** The paths of all fields, such as `pods.tokens.issuedAt`. */
type FieldPaths<T> = T extends Uint8Array | string | number | boolean | undefined
  ? never
  : T extends ReadonlyMap<unknown, infer Item> | readonly (infer Item)[]
    ? FieldPaths<Item>
    : {
        [Field in keyof T & string]: Field | (Field extends Unchecked ? never : `${Field}.${FieldPaths<T[Field]>}`);
      }[keyof T & string];

type Live = Exclude<FieldPaths<ContainersCheckpoint>, "pods.containers.evidence">;
// The file is read as the live type, so this fails to compile if even an optional field is renamed or added there.
({}) satisfies Record<Exclude<Live, FieldPaths<StoredContainers>> | Exclude<FieldPaths<StoredContainers>, Live>, never>;

function toStored({ pods, config }: ContainersCheckpoint): StoredContainers {
  const entries = [...pods].map(([uid, pod]) => {
    const containers = pod.containers.map(({ evidence: _, ...container }) => container);
    return [uid, { ...pod, containers }] as const;
  });
  return { pods: new Map(entries), config };
}

export async function writeContainersFile(
  folder: string,
  checkpoint: ContainersCheckpoint,
  programMemory: number,
): Promise<FileStamp> {
  const parts = encodeParts(toStored(checkpoint));
  assertDiskRoom(folder, totalLength(parts));
  const hash = createHash("sha256");
  const file = await open(path.join(folder, CONTAINERS_FILE), "wx", 0o600);
  try {
    for (const chunk of chunksOf(parts)) {
      hash.update(chunk);
      await file.writeFile(chunk);
    }
    await syncFile(file);
  } finally {
    await file.close();
  }
  const structure = { bytes: parts[0].length, sha256: hashOf(parts[0]) };
  return { format: FORMAT, sha256: hash.digest("hex"), structure, programMemory };
}

/** The containers' files must fit into the quota that they share, which a smaller heap lowers. */
function assertFilesFit({ pods }: StoredContainers, programMemory: number): void {
  const files = [...pods.values()].flatMap(({ containers }) =>
    containers.flatMap(({ simulation }) => simulation?.memory?.files ?? []),
  );
  const bytes = totalLength(files.flatMap(({ contents }) => [...contents.values()]));
  const paths = files.flatMap(({ entries }) => entries).filter(({ node, isNew }) => node && isNew).length;
  const limits = clusterFileLimits(programMemory);
  if (bytes <= limits.bytes && paths <= limits.entries) return;
  const [needed, room] =
    bytes > limits.bytes
      ? [`${Math.ceil(bytes / MIB)} MiB of`, `${Math.floor(limits.bytes / MIB)} MiB`]
      : [paths, limits.entries];
  throw new Error(
    `its containers have ${needed} files outside volumes, but this cluster has room for ${room}. To make room, raise the library option programMemory, whose default follows --max-old-space-size in NODE_OPTIONS`,
  );
}

const damagedError = (): Error => new Error(`its ${CONTAINERS_FILE} is damaged`);

/** Fills `parts` with the next bytes of the file. */
async function fill(
  file: FileHandle,
  parts: readonly Uint8Array[],
  onChunk: (chunk: Uint8Array) => void,
): Promise<void> {
  for (const chunk of chunksOf(parts)) {
    for (let filled = 0; filled < chunk.length;) {
      const { bytesRead } = await file.read(chunk, filled, chunk.length - filled, null);
      if (bytesRead === 0) throw damagedError();
      filled += bytesRead;
    }
    onChunk(chunk);
  }
}

async function readFormat1(file: FileHandle, stamp: FileStamp, programMemory: number): Promise<StoredContainers> {
  const bytes = await file.readFile();
  if (hashOf(bytes) !== stamp.sha256) throw damagedError();
  const stored = deserialize(bytes) as StoredContainers;
  assertFilesFit(stored, programMemory);
  return stored;
}

async function readFormat2(file: FileHandle, stamp: FileStamp, programMemory: number): Promise<StoredContainers> {
  const { size } = await file.stat();
  const { bytes = 0, sha256 } = stamp.structure ?? {};
  if (!Number.isInteger(bytes) || bytes <= 0 || bytes > size) throw damagedError();
  const hash = createHash("sha256");
  const structure = new Uint8Array(bytes);
  await fill(file, [structure], (chunk) => hash.update(chunk));
  if (hash.copy().digest("hex") !== sha256) throw damagedError();

  const { value, contents } = decodeStructure(structure);
  const stored = value as StoredContainers;
  if (bytes + totalLength(contents) !== size) throw damagedError();
  // The files did fit into a quota of the earlier size, and the check may count a few bytes more than the quota does.
  if (programMemory < (stamp.programMemory ?? Number.POSITIVE_INFINITY)) assertFilesFit(stored, programMemory);
  await fill(file, contents, (chunk) => hash.update(chunk));
  if (hash.digest("hex") !== stamp.sha256) throw damagedError();
  return stored;
}

/** Throws, with the reason, unless a cluster with this `programMemory` can restore all of the file. */
export async function readContainersFile(
  folder: string,
  record: object,
  programMemory: number,
): Promise<ContainersCheckpoint> {
  const stamp = record as FileStamp;
  if (stamp.format !== 1 && stamp.format !== FORMAT)
    throw new Error(`its ${CONTAINERS_FILE} has the format ${stamp.format}, which this release of mockube cannot read`);
  const file = await open(path.join(folder, CONTAINERS_FILE)).catch((error: NodeJS.ErrnoException) => {
    throw error.code === "ENOENT" ? new Error(`its ${CONTAINERS_FILE} is missing`) : error;
  });
  try {
    return await (stamp.format === 1 ? readFormat1 : readFormat2)(file, stamp, programMemory);
  } finally {
    await file.close();
  }
}
