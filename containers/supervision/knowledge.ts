/** Whether a real container may have something that the simulated one lacks. */
import { posix } from "node:path";
import type { ContainerConfig, Mount } from "../container.js";
import type { ProcessFiles } from "../files/files.js";
import type { FileAccess } from "../files/observer.js";
import type { Image } from "../images/image.js";
import { INCOMPLETE, mayExist, PATH } from "../kernel/find.js";

/** Images ship nothing directly in these folders. */
const RUNTIME_FILE = /^\/(?:tmp|run|var\/run|var\/tmp)\/[^/]+$/;
/** Where packages put their files. */
const PACKAGE_FILE = /^\/(?:s?bin|etc|lib|opt|usr)\//;
const MAX_REMOVALS = 1000;

/**
 * Other top-level domains, such as `dev` and `app`, are also common names of namespaces. RFC 2606 reserves the example
 * domains.
 */
export const isInternetHost = (name: string): boolean =>
  /\.(?:com|org|net|io|co|sh|edu|gov)\.?$/.test(name) && !/(?:^|\.)example\.\w+\.?$/.test(name);

export class ContainerKnowledge {
  /** The user's program stands for the image from now on, so a file that it has not written is missing. */
  hasOwnProgram = false;
  private readonly removals = new Set<string>();

  constructor(
    private readonly image: Image,
    private readonly config: Pick<ContainerConfig, "mounts" | "isForeign">,
  ) {}

  get isUnknownImage(): boolean {
    return this.image.isUnknown === true && !this.hasOwnProgram;
  }

  noteRemoval(path: string): void {
    if (this.removals.size < MAX_REMOVALS) this.removals.add(path);
  }

  /** Whether the path is in a volume such as a ConfigMap, whose contents are always known. */
  isFromApi({ mount }: FileAccess): boolean {
    return mount?.source.kind === "files";
  }

  /** Whether the path is in a volume that a skipped program of another container could have written. */
  isForeign({ mount }: Pick<FileAccess, "mount">): boolean {
    return mount?.source.kind === "folder" && this.config.isForeign?.(mount.path) === true;
  }

  mayHaveFile(files: ProcessFiles, access: FileAccess): boolean {
    const { path, isInImage } = access;
    if (this.hasOwnProgram || this.removals.has(path)) return false;
    if (!isInImage) return this.isForeign(access);
    if (this.isUnknownImage) return !RUNTIME_FILE.test(path);
    return PACKAGE_FILE.test(path) && files.kind(INCOMPLETE) !== undefined;
  }

  /** `hasSkipped`: a program was skipped before, which could have created any file. */
  mayHaveProgram(files: ProcessFiles, env: ReadonlyMap<string, string>, name: string, hasSkipped = false): boolean {
    const { isWhole, hasBesides, layer } = this.image;
    // the runtime adds it to containers with GPUs, and to no others
    if (name === "" || posix.basename(name) === "nvidia-smi") return false;
    const folders = (env.get("PATH") ?? PATH).split(":");
    const isInImage = mayExist(files, name) || !(isWhole || hasBesides || layer.entries.usr);
    if (!name.includes("/")) return isInImage || folders.some((folder) => this.mayHoldPrograms(this.mountOf(folder)));
    // it is a script, and its interpreter is missing
    if (files.kind(name)) return isInImage;
    const mount = this.mountOf(posix.resolve(files.folder, name));
    if (mount) return mount.source.kind !== "files" && (hasSkipped || this.mayHoldPrograms(mount));
    // the real image can have mockube's programs in other folders
    const isElsewhere = !isWhole && folders.some((folder) => files.kind(`${folder}/${posix.basename(name)}`));
    return hasSkipped || isInImage || isElsewhere;
  }

  private mayHoldPrograms(mount: Mount | undefined): boolean {
    return mount !== undefined && mount.source.kind !== "files" && (!this.image.isWhole || this.isForeign({ mount }));
  }

  /** The innermost mount that covers an absolute path. */
  private mountOf(path: string): Mount | undefined {
    return this.config.mounts
      .filter((mount) => `${path}/`.startsWith(posix.join("/", mount.path, "/")))
      .sort((a, b) => b.path.length - a.path.length)[0];
  }
}
