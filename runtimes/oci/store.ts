/** Finds, pulls and mounts images with Podman. A cluster shares one store with its forks. */

import { statSync } from "node:fs";
import { canonicalImage, splitReference } from "../../api/machinery/image-reference.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { createLimiter } from "../../client/helpers/limiter.js";
import type { OnPullRetry, StoredImage } from "../../kubelet/pod/real-runtime.js";
import { type CommandRunOptions, runCommand } from "../common/commands.js";
import { type FolderHolder, startFolderHolder } from "../common/holder.js";
import HOLD_MOUNT from "./hold-image.sh" with { type: "text" };
import type { ImageHost } from "./host.js";
import { chooseNewest, isOnLoopback, storeNames } from "./names.js";
import { Pull } from "./pull.js";

/** Source: the OCI image specification, config.md. */
export interface ImageConfig {
  readonly User?: string;
  readonly Env?: readonly string[] | null;
  readonly Entrypoint?: readonly string[] | null;
  readonly Cmd?: readonly string[] | null;
  readonly Volumes?: Readonly<Record<string, unknown>> | null;
  readonly WorkingDir?: string;
  readonly StopSignal?: string;
}

export interface PodmanImage extends StoredImage {
  readonly storeId: string;
  readonly createdAt: number;
  readonly config: ImageConfig;
}

interface InspectedImage {
  readonly Id: string;
  readonly Created: string;
  readonly Digest: string;
  readonly RepoDigests?: readonly string[] | null;
  readonly Size: number;
  readonly Config?: ImageConfig;
}

const VFS_NOTICE = `Podman's store uses the driver vfs, which keeps a full copy of an image for each of its layers. To save that space, run \`podman system reset\`, which deletes all of Podman's images, containers and volumes. Then set driver = "overlay" under [storage] in ~/.config/containers/storage.conf, or as root in /etc/containers/storage.conf`;

export interface MountedImage {
  readonly folder: string;
  /** Whether Podman has deleted the image's files. */
  isRemoved(): boolean;
}

interface ImageMount extends MountedImage {
  readonly holder: FolderHolder;
  readonly fileId: string | undefined;
}

function readFileId(file: string): string | undefined {
  const stats = unlessThrows(() => statSync(file));
  // Include the creation time, because a new folder can reuse a removed folder's inode.
  return stats && `${stats.dev}:${stats.ino}:${stats.birthtimeMs}`;
}

/** Runs a task once for all callers that ask while it is in progress. */
function shareWhilePending<T>(pending: Map<string, Promise<T>>, key: string, task: () => Promise<T>): Promise<T> {
  return pending.getOrInsertComputed(key, () => task().finally(() => pending.delete(key)));
}

export class PodmanStore {
  /** The images that have been found, by the `id` that a container's status shows. */
  private readonly known = new Map<string, PodmanImage>();
  private readonly mounts = new Map<string, ImageMount>();
  private readonly mounting = new Map<string, Promise<MountedImage>>();
  private readonly lookups = new Map<string, Promise<PodmanImage | undefined>>();
  private readonly pulls = new Map<string, Pull>();
  /** Limits the number of concurrent Podman processes, because a chart can have many images. */
  private readonly inTurn = createLimiter(4);
  private readonly closing = new AbortController();

  constructor(
    private readonly host: ImageHost,
    private readonly warn: (notice: string) => void,
  ) {}

  get isBusy(): boolean {
    return this.lookups.size + this.pulls.size > 0;
  }

  private podman(
    args: readonly string[],
    options: Partial<CommandRunOptions> = {},
    logLevel = "error",
  ): Promise<string> {
    const { tools, log } = this.host;
    const signal = AbortSignal.any([this.closing.signal, options.signal ?? this.closing.signal]);
    const argv = [tools.setpriv, "--pdeathsig=TERM", tools.podman, `--log-level=${logLevel}`, ...args];
    return runCommand(argv, { ...options, log, signal, env: process.env }).catch(({ message }: Error) => {
      throw new Error(message.replace(/^.*?^Error: /ms, ""));
    });
  }

  /** Rejects if Podman cannot open its store. */
  async check(): Promise<void> {
    // `podman unshare` sets this variable, and has already proved that the store opens.
    if (!process.env._CONTAINERS_USERNS_CONFIGURED) await this.inspect("localhost/mockube-trial");
  }

  private async inspect(name: string): Promise<PodmanImage | undefined> {
    const output = await this.inTurn(() => this.podman(["image", "inspect", name])).catch((error: Error) => {
      if (!/image not known|no such image/.test(error.message)) throw error;
    });
    if (!output) return undefined;
    const [{ Id, Created, Digest, RepoDigests, Size, Config = {} }]: InspectedImage[] = JSON.parse(output);
    const { path: repository, digest = Digest } = splitReference(name);
    if (digest !== Digest && !RepoDigests?.some((reference) => reference.endsWith(`@${digest}`))) return undefined;
    const user = Config.User?.split(":")[0] || "0";
    const image = {
      id: `${repository}@${digest}`,
      sizeBytes: Size,
      user: /^\d+$/.test(user) ? Number(user) : user,
      storeId: Id,
      createdAt: Date.parse(Created),
      config: Config,
    };
    this.known.set(image.id, image);
    return image;
  }

  /** Asks Podman each time, so that a new container gets an image that was just rebuilt. */
  find(image: string): Promise<PodmanImage | undefined> {
    return shareWhilePending(this.lookups, canonicalImage(image), async () => {
      const found = await Promise.all(storeNames(image).map((name) => this.inspect(name)));
      return chooseNewest(found.filter((stored) => stored !== undefined));
    });
  }

  /** Finds the image that a container has started with, or else the image that now has that name. */
  async findAgain(id: string, image: string): Promise<PodmanImage | undefined> {
    return this.known.get(id) ?? (await this.find(id)) ?? this.find(image);
  }

  async pull(image: string, onRetry: OnPullRetry): Promise<PodmanImage> {
    const [name] = storeNames(image);
    const finished = this.pulls.get(name)?.join() ?? this.startPull(name);
    this.pulls.get(name)?.watchRetries(onRetry);
    await finished;
    const pulled = await shareWhilePending(this.lookups, `pulled ${name}`, () => this.inspect(name));
    if (!pulled) throw new Error(`Podman's store does not have ${name} after the pull`);
    return pulled;
  }

  private startPull(name: string): Promise<void> {
    // As in containerd, a registry on this machine needs no certificate, and may use plain HTTP.
    const flags = isOnLoopback(name) ? ["--tls-verify=false"] : [];
    const pull = new Pull((options) =>
      this.podman(["pull", "--quiet", ...flags, `docker://${name}`], { ...options, timeoutMs: 0 }, "debug"),
    );
    this.pulls.set(name, pull);
    return pull.finished.finally(() => this.pulls.delete(name));
  }

  /** Mounts an image. The mount stays until the store is closed. */
  async mount({ storeId }: PodmanImage): Promise<MountedImage> {
    this.closing.signal.throwIfAborted();
    return shareWhilePending(this.mounting, storeId, async () => {
      const earlier = this.mounts.get(storeId);
      if (earlier && earlier.fileId === readFileId(earlier.folder)) return earlier;
      this.mounts.delete(storeId);
      await earlier?.holder.close();

      const { tools, log } = this.host;
      const holder = await startFolderHolder(["/bin/sh", "-c", HOLD_MOUNT, tools.podman, storeId], {
        log,
        env: process.env,
      });
      const { folder } = holder;
      if (/\/vfs\/dir\/\w+$/.test(folder)) this.warn(VFS_NOTICE);
      // A container survives the removal of the image's overlay mount, as long as another image keeps the layer.
      const layer = folder.replace(/\/merged$/, "");
      const layerId = readFileId(layer);
      const mount = { holder, folder, fileId: readFileId(folder), isRemoved: () => readFileId(layer) !== layerId };
      this.mounts.set(storeId, mount);
      return mount;
    });
  }

  async close(): Promise<void> {
    this.closing.abort();
    // The containers that wait for these mounts report their failures.
    await Promise.allSettled(this.mounting.values());
    await Promise.all([...this.mounts.values()].map(({ holder }) => holder.close()));
  }
}
