/**
 * Decides whether a real container may have a file or program that the simulated container lacks. A "skipped" program
 * is one that mockube cannot simulate, and did not run. A mount of kind `files` is projected from API objects, such as
 * a ConfigMap.
 */

import { posix } from "node:path";
import type { Mount } from "../../../containers/contract/index.js";
import type { ProcessFiles } from "../../files/files.js";
import { isHostSocket } from "../../files/host-sockets.js";
import type { FolderEntry } from "../../files/layer.js";
import type { FileAccess } from "../../files/observer.js";
import { InputRecord } from "./inputs.js";
import {
  DEFAULT_PATH,
  INCOMPLETE_MARKER,
  isInServerFolder,
  mayExistInRealImage,
  PACKAGE_FOLDER,
} from "./real-image.js";
import { ServerReports } from "./servers.js";

/** Matches temporary folders and their direct children, where images ship no files. */
const RUNTIME_FILE = /^\/(?:tmp|run|var\/run|var\/tmp)(?:\/[^/]+)?$/;
/** Matches paths in the folders that packages install into. */
const PACKAGE_FILE = /^\/(?:s?bin|etc|lib|opt|usr)\//;
/** Matches library files. A real image has many that the simulated image lacks. */
const LIBRARY_FILE = /^\/usr\/(?:local\/)?(?:lib|share)\/(?!nginx\/html)/;
/** Match what distributions ship in /etc/ssl and /etc/pki. Any other certificate must come from the pod. */
const TRUST_STORE_FILES = [
  /^\/etc\/(?:ssl|pki\/tls)(?:\/(?:certs|private|cert\.pem|misc(?:\/.*)?|[^/]+\.cnf(?:\.dist)?))?$/,
  // Bundles, links named after a hash, and files named after a certificate authority, such as ISRG_Root_X1.pem.
  /^\/etc\/(?:ssl|pki\/tls)\/certs\/(?:ca-(?:cert|bundle)|java(?:\/|$)|[\da-f]{8}\.\d|(?=.*[A-Z]).*_.*\.pem$)/,
  // Debian's sample certificate, and shell patterns that matched nothing.
  /^\/etc\/(?:ssl|pki)\/.*(?:snakeoil|\*)/,
  /^\/etc\/pki(?:$|\/(?:ca-trust|java|nssdb|rpm-gpg)(?:\/|$))/,
];
const ENTRYPOINT_FILE = /^\/(?:docker-)?entrypoint\.(?:sh$|d\/)/;
/** Paths in /sys and /proc, of which mockube simulates only the most common. */
const KERNEL_FILE = /^\/(?:sys|proc)\/\D/;
/** Programs of built-in images that can install any other program. */
const INSTALLER = /^(?:cpan|dnf|dpkg|microdnf|python3?|rpm|yum)$/;
/** The commands that list processes or sockets. */
const INSPECTS_PROCESSES = /^(?:killall|netstat|pgrep|pidof|pkill|ps|ss|top)$/;
const MAX_CHANGED_PATHS = 1000;

/**
 * Whether a name is on the public internet. Top-level domains such as `dev` and `app` are excluded, because they are
 * also common namespace names. RFC 2606 reserves the example domains.
 */
export const isInternetHost = (name: string): boolean =>
  /\.(?:com|org|net|io|co|sh|edu|gov)\.?$/.test(name) && !/(?:^|\.)example\.\w+\.?$/.test(name);

export interface SavedKnowledge {
  readonly hasInstalledPackages: boolean;
  readonly hasSkippedInstaller: boolean;
  readonly changedPaths: readonly string[];
  readonly variables: ReadonlyMap<string, boolean>;
  readonly missingPaths: readonly string[];
}

/** These two are the parts of `Image` and `ContainerConfig` that matter here. Those document the fields. */
interface SupervisedImage {
  readonly isUnknown?: boolean;
  readonly isComplete?: boolean;
  readonly hasUnsimulated?: (program: string) => boolean;
  readonly layer: FolderEntry;
  readonly entrypoint?: readonly string[];
  readonly omittedEnv?: readonly string[];
}

interface SupervisedContainer {
  readonly uid?: number;
  readonly env: ReadonlyMap<string, string>;
  readonly externalProgram?: { readonly isMappedImage?: boolean; mayListen?(): boolean } | undefined;
  readonly isRootReadOnly?: boolean;
  readonly mounts: readonly Mount[];
  isForeign?(mountPath: string): boolean;
  hasUnknownSecret?(mountPath: string): boolean;
  readonly onIgnored?: (names: string) => void;
  readonly onPlaceholderReached?: ((port: string) => void) | undefined;
}

export class ContainerKnowledge {
  /** Set when the user's program has replaced the image. A file that it has not written is then certainly missing. */
  hasOwnProgram = false;
  /**
   * Set after apt or apk has installed packages. mockube knows only each package's main programs, so any other program
   * may now exist.
   */
  hasInstalledPackages = false;
  readonly servers: ServerReports;
  readonly inputs = new InputRecord();
  private hasSkippedInstaller = false;
  private readonly changedPaths = new Set<string>();

  constructor(
    private readonly image: SupervisedImage,
    private readonly config: SupervisedContainer,
  ) {
    this.servers = new ServerReports((path) => this.overlapsForeignVolume(path), config.onIgnored);
  }

  /** Servers start again in a copy, and report again. */
  save(): SavedKnowledge {
    const { hasInstalledPackages, hasSkippedInstaller, changedPaths, inputs } = this;
    return {
      hasInstalledPackages,
      hasSkippedInstaller,
      changedPaths: [...changedPaths],
      variables: new Map(inputs.variables),
      missingPaths: [...(inputs.missingPaths ?? [])],
    };
  }

  restore(saved: SavedKnowledge): void {
    this.hasInstalledPackages = saved.hasInstalledPackages;
    this.hasSkippedInstaller = saved.hasSkippedInstaller;
    for (const path of saved.changedPaths) this.noteChange(path);
    for (const [name, isSet] of saved.variables) this.inputs.addVariable(name, isSet);
    for (const path of saved.missingPaths) this.inputs.addMissingPath(path);
  }

  notePlaceholder(port: number): void {
    this.config.onPlaceholderReached?.(`${port}`);
  }

  /** Whether the container's command runs on the user's machine, where only its volumes and TCP ports are visible. */
  get hasLocalProcess(): boolean {
    return this.config.externalProgram?.isMappedImage === true;
  }

  /** Whether the local process has opened a TCP port, or may have one that mockube does not see. */
  get hasLocalPort(): boolean {
    return this.config.externalProgram?.mayListen?.() !== false;
  }

  get mounts(): readonly Mount[] {
    return this.config.mounts;
  }

  /** Whether a command, or a file in /proc, would show the local process in the real container. */
  missesLocalProcess(path: string): boolean {
    return this.hasLocalProcess && (path.startsWith("/proc/") || INSPECTS_PROCESSES.test(posix.basename(path)));
  }

  get isUnknownImage(): boolean {
    return this.image.isUnknown === true && !this.hasOwnProgram;
  }

  /** Whether the container's user comes from an image that mockube does not know. */
  get isUnknownUser(): boolean {
    return this.isUnknownImage && this.config.uid === undefined;
  }

  /** Whether the real image may define an environment variable that the simulated image lacks. */
  mayHaveVariable(name: string): boolean {
    return !this.image.isComplete && !this.hasOwnProgram && (this.image.omittedEnv?.includes(name) ?? true);
  }

  /** Returns the value that the pod's spec gives a variable. */
  specValueOf(name: string): string | undefined {
    return this.config.env.get(name);
  }

  get isRootReadOnly(): boolean {
    return this.config.isRootReadOnly === true;
  }

  get hasWritableVolume(): boolean {
    return this.config.mounts.some(({ source, readOnly }) => source.kind === "folder" && !readOnly);
  }

  /**
   * Records that the container wrote or removed a file. From then on, it does not matter what the real image has at
   * that path.
   */
  noteChange(path: string): void {
    if (this.changedPaths.size < MAX_CHANGED_PATHS) this.changedPaths.add(path);
  }

  noteSkippedProgram(name: string): void {
    this.hasSkippedInstaller ||= INSTALLER.test(posix.basename(name));
  }

  /**
   * Whether the path is in a volume that is projected from API objects, such as a ConfigMap, and whose contents are
   * fully known.
   */
  isFromApi({ mount }: FileAccess): boolean {
    return mount?.source.kind === "files" && !this.isForeign({ mount });
  }

  /** Whether the path is in a volume that a skipped program of another container could have written. */
  isForeign({ mount }: Pick<FileAccess, "mount">): boolean {
    if (mount?.source.kind === "files") return this.config.hasUnknownSecret?.(mount.path) === true;
    return mount?.source.kind === "folder" && this.config.isForeign?.(mount.path) === true;
  }

  /**
   * Whether the command is a file in a volume that another container's skipped program could have written. Such a file
   * may be incomplete.
   */
  isForeignProgram(files: ProcessFiles, name: string): boolean {
    return name.includes("/") && this.isInForeignVolume(posix.resolve(files.folder, name));
  }

  isInForeignVolume(absolutePath: string): boolean {
    return this.isForeign({ mount: this.findMount(absolutePath) });
  }

  private overlapsForeignVolume(absolutePath: string): boolean {
    const mountsBelow = this.config.mounts.filter(({ path }) => path.startsWith(`${absolutePath}/`));
    return this.isInForeignVolume(absolutePath) || mountsBelow.some((mount) => this.isForeign({ mount }));
  }

  /** Whether a file that was not found may exist in the real container. */
  mayHaveFile(files: ProcessFiles, access: FileAccess): boolean {
    const { path, isInImage } = access;
    if (this.hasOwnProgram || this.changedPaths.has(path)) return false;
    if (this.hasLocalProcess && !access.mount) return true;
    if (!isInImage)
      return access.mount ? this.isForeign(access) || isHostSocket(files, access) : KERNEL_FILE.test(path);
    if (this.isUnknownImage) return !RUNTIME_FILE.test(path);
    if (this.isOmittedFromImage(path)) return true;
    return PACKAGE_FILE.test(path) && files.kind(INCOMPLETE_MARKER) !== undefined;
  }

  /** Whether the file comes from the generic file system that stands in for an unknown image. */
  isSubstitute({ path, isInImage }: FileAccess): boolean {
    return isInImage && this.isUnknownImage && !this.changedPaths.has(path) && !RUNTIME_FILE.test(path);
  }

  /**
   * Returns whether the real container may have a program. `hasSkipped` means that an earlier skipped program could
   * have created any file.
   */
  mayHaveProgram(files: ProcessFiles, env: ReadonlyMap<string, string>, name: string, hasSkipped = false): boolean {
    // `nvidia-smi` comes from the runtime, not the image, so it is certainly missing in a container without GPUs.
    if (name === "" || posix.basename(name) === "nvidia-smi") return false;

    const pathFolders = (env.get("PATH") ?? DEFAULT_PATH).split(":");
    const mayBeInImage =
      mayExistInRealImage(files, name) || this.mayHaveInstalled(files, name) || !this.imageDeclaresPrograms;
    const isPath = name.includes("/");
    if (!isPath) return mayBeInImage || pathFolders.some((folder) => this.mayHoldPrograms(this.findMount(folder)));

    // If the file exists but could not be run, it must be a script whose interpreter is missing.
    if (files.kind(name)) return mayBeInImage;

    const mount = this.findMount(posix.resolve(files.folder, name));
    if (mount) return mount.source.kind !== "files" && (hasSkipped || this.mayHoldPrograms(mount));

    if (isInServerFolder(files, name)) return hasSkipped || mayBeInImage;

    // If a program of the same name is on the PATH, the real image may also have it at the requested path.
    const isElsewhereOnPath =
      !this.image.isComplete && pathFolders.some((folder) => files.kind(`${folder}/${posix.basename(name)}`));
    return hasSkipped || mayBeInImage || isElsewhereOnPath || this.isOmittedFromImage(name);
  }

  /** Whether the simulated image tells which programs the real image has. Otherwise, any program may exist. */
  private get imageDeclaresPrograms(): boolean {
    const { isComplete, hasUnsimulated, layer } = this.image;
    return Boolean(isComplete || hasUnsimulated || layer.entries.usr);
  }

  private mayHaveInstalled(files: ProcessFiles, name: string): boolean {
    // A program still in PACKAGE_FOLDER belongs to a known package that was not installed, so it is certainly missing.
    return this.hasSkippedInstaller || (this.hasInstalledPackages && !files.kind(`${PACKAGE_FOLDER}/${name}`));
  }

  /** Whether the path is a library, certificate or entrypoint file, which incomplete simulated images leave out. */
  private isOmittedFromImage(path: string): boolean {
    const { isComplete, entrypoint } = this.image;
    if (isComplete) return false;
    if (LIBRARY_FILE.test(path) || TRUST_STORE_FILES.some((pattern) => pattern.test(path))) return true;
    return entrypoint !== undefined && ENTRYPOINT_FILE.test(path);
  }

  /** Whether a volume could contain programs on a real node that it lacks in the simulation. */
  private mayHoldPrograms(mount: Mount | undefined): boolean {
    return (
      mount !== undefined && mount.source.kind !== "files" && (!this.image.isComplete || this.isForeign({ mount }))
    );
  }

  /** The innermost mount that covers an absolute path. */
  private findMount(path: string): Mount | undefined {
    return this.config.mounts
      .filter((mount) => `${path}/`.startsWith(posix.join("/", mount.path, "/")))
      .sort((a, b) => b.path.length - a.path.length)[0];
  }
}
