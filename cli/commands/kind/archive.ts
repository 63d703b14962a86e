/** Reads the image names in an archive of `docker save`, or in an OCI layout, and copies the latter for one image. */
import { createReadStream, createWriteStream } from "node:fs";
import { open } from "node:fs/promises";
import { Readable } from "node:stream";
import { json } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { createTarDecoder, createTarPacker } from "modern-tar";
import { describeError, UserError } from "../../../host/user-error.js";

const MAX_INDEX_BYTES = 16 * 1024 * 1024;
const GZIP_MAGIC = 0x1f8b;

interface IndexEntry {
  readonly annotations?: Record<string, string>;
}

interface ArchiveIndexes {
  readonly "manifest.json"?: readonly { readonly RepoTags?: readonly string[] | null }[];
  readonly "index.json"?: { readonly manifests: readonly IndexEntry[] };
}

const nameOf = ({ annotations }: IndexEntry): string =>
  annotations?.["io.containerd.image.name"] ?? annotations?.["org.opencontainers.image.ref.name"] ?? "";

async function openArchive(file: string): Promise<ReadableStream> {
  const handle = await open(file);
  const { buffer } = await handle.read(Buffer.alloc(2), 0, 2).finally(() => handle.close());
  const bytes = Readable.toWeb(createReadStream(file), { strategy: { highWaterMark: 1 } }) as ReadableStream;
  return buffer.readUInt16BE() === GZIP_MAGIC ? bytes.pipeThrough(new DecompressionStream("gzip")) : bytes;
}

async function readIndexes(file: string): Promise<ArchiveIndexes> {
  const indexes: Record<string, unknown> = {};
  const entries = (await openArchive(file)).pipeThrough(createTarDecoder({ strict: true }));
  for await (const { header, body } of entries) {
    const name = header.name.replace(/^\.\//, "");
    if (name !== "manifest.json" && name !== "index.json") await body.cancel();
    else if (header.size > MAX_INDEX_BYTES) throw new Error(`its ${name} exceeds 16 MiB`);
    else indexes[name] = await json(body);
  }
  return indexes;
}

export interface ArchiveContents {
  readonly names: readonly string[];
  /** Which index has the names. Since version 25, Docker writes both. */
  readonly format: "docker" | "oci";
  /** Whether an OCI index lists more than one image or name, which `podman load` refuses. */
  readonly hasSeveralEntries?: boolean;
}

function describeContents({ "manifest.json": manifest, "index.json": index }: ArchiveIndexes): ArchiveContents {
  if (!manifest && !index) throw new Error("it has neither manifest.json nor index.json");
  const tags = manifest?.flatMap((image) => image.RepoTags ?? []) ?? [];
  if (tags.length > 0 || !index) return { names: tags, format: "docker" };
  // The OCI annotation may be only a tag.
  const names = index.manifests.map(nameOf).filter((name) => /[:/]/.test(name));
  return { names, format: "oci", hasSeveralEntries: index.manifests.length > 1 };
}

/** `source` is the name by which the user knows the file. */
export async function readArchive(file: string, source = file): Promise<ArchiveContents> {
  try {
    const contents = describeContents(await readIndexes(file));
    return { ...contents, names: [...new Set(contents.names.map(String))] };
  } catch (error) {
    throw new UserError(`cannot read ${source} as an image archive: ${describeError(error)}`);
  }
}

/** Copies an OCI archive to `target`, with an index that lists only `image`. */
export async function copyForImage(file: string, image: string, target: string): Promise<void> {
  const { readable, controller } = createTarPacker();
  async function copyEntries(): Promise<void> {
    for await (const { header, body } of (await openArchive(file)).pipeThrough(createTarDecoder({ strict: true }))) {
      if (header.name.replace(/^\.\//, "") !== "index.json") {
        await body.pipeTo(controller.add(header));
        continue;
      }
      const index = (await json(body)) as NonNullable<ArchiveIndexes["index.json"]>;
      // As with containerd, the last entry of a name counts.
      const manifests = [index.manifests.findLast((entry) => nameOf(entry) === image)];
      const narrowed = new Blob([JSON.stringify({ ...index, manifests })]);
      await narrowed.stream().pipeTo(controller.add({ name: header.name, size: narrowed.size }));
    }
    controller.finalize();
  }
  await Promise.all([copyEntries(), pipeline(readable, createWriteStream(target))]);
}
