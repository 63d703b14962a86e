/** The sources of volumes, and how a container mounts them. */

/** A file in a ConfigMap, Secret, downward API or projected volume. */
export interface VolumeFile {
  /** The path relative to the volume, such as `config/app.yaml`. */
  readonly path: string;
  readonly content: string | Uint8Array;
  readonly mode: number;
  /** The file's owner. Defaults to root. */
  readonly uid?: number;
}

/** A file that a new disk starts with, or a folder if `content` is absent. Folders precede their contents. */
export interface InitialFile {
  readonly path: string;
  readonly mode: number;
  readonly content?: string | Uint8Array;
}

/** A folder on the host, created on first use. */
export interface FolderSource {
  readonly kind: "folder";
  /** For a node's disk: returns the host folder of the provisioned volume that has this path on the node. */
  readonly findProvisioned?: (path: string) => string | undefined;
  /** For a node's disk: lists the entries of a folder that are provisioned volumes, or lead to some. */
  readonly listProvisioned?: ((folder: string) => readonly string[]) | undefined;
  readonly folder: string;
  /** Whether the source is a single file instead of a folder. The file is created empty on first use. */
  readonly isFile?: boolean;
  /** The device name that the mount table shows, such as `/dev/sda1`. */
  readonly device?: string;
  /** The file system type that the mount table shows. */
  readonly type?: string;
  /** The capacity in bytes. */
  size?(): number | undefined;
  /** The folder's initial mode. Defaults to 0777, as for an emptyDir. */
  readonly mode?: number;
  /**
   * The fsGroup of a new volume. It is applied only if the folder has never had an owner or mode set, so a volume that
   * no program uses costs nothing. `changeVolumeGroup` applies an fsGroup to a volume that may have been used.
   */
  readonly group?: number;
  /** Set if the real folder has more entries than the simulated one. A mount point in it is assumed to exist. */
  readonly isPartial?: boolean;
  /** Set if the real source may be a file, although the simulated one is a folder. */
  readonly mayBeFile?: boolean;
  /** Replaces the folder with an empty one in memory, for `tryFileSystem`. */
  readonly isScratch?: boolean;
  /**
   * Set if the folder is part of a larger disk. Returns the files that the disk starts with. A folder on such a disk
   * keeps the mode that it was created with.
   */
  first?(): readonly InitialFile[];
}

/**
 * Files projected from API objects. The volume is updated whenever `files` returns a new list. It has the layout of
 * upstream's atomic writer: `..data`, and symlinks into it.
 */
export interface FilesSource {
  readonly kind: "files";
  files(): readonly VolumeFile[];
  /** The ID of the group that owns the files. */
  readonly group?: number;
  /** Whether the files are held in memory instead of on the node's disk. */
  readonly isInMemory?: boolean;
  /** Whether the volume holds just the files, without `..data` and its symlinks. */
  readonly isPlain?: boolean;
}

/** A single file that the kubelet or the container runtime writes, such as `/etc/hosts`. */
export interface FileSource {
  readonly kind: "file";
  content(): string;
  /**
   * Where the file is stored on the host once a container changes it. Containers with the same path see each other's
   * changes. If absent, changes are private to the container.
   */
  readonly sharedPath?: string;
}

export type VolumeSource =
  | FolderSource
  | FilesSource
  /** The files of an image. */
  | { readonly kind: "image"; readonly image: string }
  | FileSource;

/** When the files of a volume get an fsGroup: the values of `fsGroupChangePolicy`, or not at all. */
export type GroupChangePolicy = "Always" | "OnRootMismatch" | "Never";

/**
 * Which later mounts are shared. With `HostToContainer`, the container sees mounts that the node adds. With
 * `Bidirectional`, the node also sees mounts that the container adds.
 */
export type MountPropagation = "HostToContainer" | "Bidirectional";

export interface Mount {
  readonly path: string;
  readonly propagation?: MountPropagation;
  readonly source: VolumeSource;
  readonly readOnly?: boolean;
  /** A path within the volume, resolved once when the container starts. */
  readonly subPath?: string;
  /** If set, a symlink on a disk cannot lead into this mount, because another container may have created it. */
  readonly refusesLinks?: boolean;
}

/** Why a container's file system cannot be set up. */
export interface SetUpError {
  readonly step: "mount" | "mkdir" | "chdir";
  /** The path in the container. */
  readonly place: string;
  readonly message: string;
}
