/** Finds objects in a recording. It reads only the files that are asked for, because a cluster can have thousands. */
import path from "node:path";
import { groupOf } from "../../../api/kinds/kind.js";
import type { NamedObject } from "../../../client/explanations/phrase.js";
import { type ManifestObject, type ManifestReader, openManifests } from "../../../cluster/manifests/read.js";
import type {
  RecordedEntry,
  RecordedKind,
  RecordingFile,
  RecordingScope,
} from "../../../cluster/manifests/recording-file.js";
import { ignoreMissing } from "../../../host/files/missing.js";
import { NoVerdictError } from "../types.js";

/** Without an `apiVersion`, it means the first kind of that name, which is the built-in one if there is any. */
export interface ObjectName extends NamedObject {
  readonly apiVersion?: string | undefined;
}

/** Why a recording cannot say whether the cluster has an object. */
export type RecordingGap = "kind" | "namespace" | "cluster scope";

const typeKey = (apiVersion: string, kind: string): string => `${kind}.${groupOf(apiVersion)}`;

export class Recording {
  readonly scope: RecordingScope;
  readonly entries: readonly RecordedEntry[];
  private readonly byName: ReadonlyMap<string, RecordedEntry>;
  private readonly kinds: ReadonlyMap<string, readonly RecordedKind[]>;

  constructor(
    readonly folder: string,
    { scope, entries }: RecordingFile,
    private readonly readFile: ManifestReader["readFile"],
  ) {
    this.scope = scope;
    this.entries = entries;
    this.kinds = Map.groupBy(scope.kinds, ({ kind }) => kind);
    this.byName = new Map(entries.map((entry) => [this.keyOf(entry), entry]));
  }

  static async open(folder: string): Promise<Recording> {
    const { recording, readFile } = await openManifests(folder).catch(({ message }: Error) => {
      throw new NoVerdictError(message);
    });
    if (recording) return new Recording(folder, recording, readFile);
    throw new NoVerdictError(`${folder} lacks the list of its files\nRecord the cluster again, into an empty folder`);
  }

  /** Returns undefined if the cluster does not serve the kind. */
  findKind({ apiVersion, kind }: Pick<ObjectName, "apiVersion" | "kind">): RecordedKind | undefined {
    const candidates = this.kinds.get(kind) ?? [];
    return candidates.find((each) => !apiVersion || groupOf(each.apiVersion) === groupOf(apiVersion));
  }

  find(object: ObjectName): RecordedEntry | undefined {
    return this.byName.get(this.keyOf(object));
  }

  /** Lists the objects of built-in kinds. `namespaces` does not restrict those that have none. */
  list(kinds: readonly string[], namespaces?: ReadonlySet<string>): RecordedEntry[] {
    const types = new Set(kinds.map((kind) => typeKey(this.findKind({ kind })?.apiVersion ?? "", kind)));
    const ofKinds = this.entries.filter(({ apiVersion, kind }) => types.has(typeKey(apiVersion, kind)));
    return ofKinds.filter(({ namespace }) => !namespace || !namespaces || namespaces.has(namespace));
  }

  findGap(object: Omit<ObjectName, "name">): RecordingGap | undefined {
    const { namespaces, unreadApis } = this.scope;
    const kind = this.findKind(object);
    if (!kind) return unreadApis.includes(object.apiVersion ?? "v1") ? "kind" : undefined;
    if (kind.namespaced && namespaces && !namespaces.includes(object.namespace ?? "")) return "namespace";
    if (kind.wasRead) return undefined;
    return namespaces && !kind.namespaced && kind.kind !== "CustomResourceDefinition" ? "cluster scope" : "kind";
  }

  /** Leaves out the objects whose files the user has deleted. */
  async read(entries: Iterable<RecordedEntry | undefined>): Promise<ManifestObject[]> {
    const found: ManifestObject[] = [];
    for (const entry of new Set(entries)) {
      const items = entry && (await this.readEntry(entry));
      const item = items?.find(({ exported }) => exported?.details);
      if (item) found.push({ object: item.object, source: item.source, exported: item.exported });
    }
    return found;
  }

  /** The parser's error could quote a value. */
  private async readEntry({ file }: RecordedEntry): Promise<ManifestObject[] | undefined> {
    const fullPath = path.join(this.folder, file);
    try {
      return await this.readFile(fullPath).catch(ignoreMissing);
    } catch (error) {
      const { code = "it is no manifest" } = error as NodeJS.ErrnoException;
      throw new NoVerdictError(`${fullPath} cannot be read (${code})\nRepair it, or delete it and record again`);
    }
  }

  private keyOf(object: ObjectName): string {
    const kind = this.findKind(object);
    return `${typeKey(kind?.apiVersion ?? "", kind?.kind ?? "")}/${kind?.namespaced ? object.namespace : ""}/${object.name}`;
  }
}

export const nameOfRecorded = ({ object: { apiVersion, kind = "", metadata } }: ManifestObject): ObjectName => ({
  apiVersion,
  kind,
  namespace: metadata.namespace,
  name: metadata.name ?? "",
});
