/** Finds, pulls and mounts images with Podman. A cluster shares one store with its forks. */
import { execFile } from "node:child_process";
import { statSync } from "node:fs";
import { createLimiter } from "../../client/limiter.js";
import { canonicalImage } from "../../kubelet/identity.js";
import type { StoredImage } from "../../kubelet/real-pulls.js";
import { type NamespaceHolder, startNamespaceHolder } from "../host/holder.js";
import type { ImageTools } from "./host.js";
import { storeNames } from "./names.js";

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
  readonly config: ImageConfig;
}

interface InspectedImage {
  readonly Id: string;
  readonly Digest: string;
  readonly RepoDigests?: readonly string[] | null;
  readonly Size: number;
  readonly Config?: ImageConfig;
}

/**
 * Keeps the image $1 mounted until its input closes, even if that is because mockube was killed. Podman counts the
 * mounts of an image, so that of another program stays. `podman rmi` removes a mount regardless. The working directory
 * then differs from any later mount at that path, which is not this script's to release.
 */
const HOLD_MOUNT = `
trap '' PIPE
folder=$("$0" --log-level=error image mount "$1") && cd "$folder" || exit
printf '%s\\n' "$folder"
read -r _
[ . -ef "$folder" ] && cd / && "$0" image unmount "$1" >/dev/null 2>&1
`;

interface ImageMount {
  readonly holder: NamespaceHolder;
  readonly folder: string;
  readonly fileId: string | undefined;
}

function readFileId(file: string): string | undefined {
  const stats = statSync(file, { throwIfNoEntry: false });
  return stats && `${stats.dev}:${stats.ino}`;
}

/** Runs a task once for all callers that ask while it is in progress. */
function shareWhilePending<T>(pending: Map<string, Promise<T>>, key: string, task: () => Promise<T>): Promise<T> {
  const result = pending.get(key) ?? task().finally(() => pending.delete(key));
  pending.set(key, result);
  return result;
}

export class PodmanStore {
  /** By the `id` that a container's status shows. */
  private readonly known = new Map<string, PodmanImage>();
  private readonly mounts = new Map<string, ImageMount>();
  private readonly mounting = new Map<string, Promise<string>>();
  private readonly lookups = new Map<string, Promise<PodmanImage | undefined>>();
  private readonly pulls = new Map<string, Promise<PodmanImage>>();
  /** Keeps a chart with many images from starting as many Podmans at once. */
  private readonly inTurn = createLimiter();
  private readonly closing = new AbortController();

  constructor(private readonly tools: ImageTools) {}

  get isBusy(): boolean {
    return this.lookups.size + this.pulls.size > 0;
  }

  private podman(...args: string[]): Promise<string> {
    const { setpriv, podman } = this.tools;
    const options = { signal: AbortSignal.any([this.closing.signal]), maxBuffer: 2 ** 26, cwd: "/" };
    return new Promise((resolve, reject) => {
      execFile(
        setpriv,
        ["--pdeathsig=TERM", podman, "--log-level=error", ...args],
        options,
        (error, stdout, stderr) => {
          if (error) reject(new Error(stderr.replace(/^.*?^Error: /ms, "").trim() || error.message));
          else resolve(stdout);
        },
      );
    });
  }

  private async inspect(name: string): Promise<PodmanImage | undefined> {
    const output = await this.inTurn(() => this.podman("image", "inspect", name)).catch((error: Error) => {
      if (!/image not known|no such image/.test(error.message)) throw error;
    });
    if (!output) return undefined;
    const [{ Id, Digest, RepoDigests, Size, Config = {} }]: InspectedImage[] = JSON.parse(output);
    const [, digest = Digest] = name.split("@");
    if (digest !== Digest && !RepoDigests?.some((reference) => reference.endsWith(`@${digest}`))) return undefined;
    const user = Config.User?.split(":")[0] || "0";
    const image = {
      id: `${name.replace(/@.*|:[^/:]*$/, "")}@${digest}`,
      sizeBytes: Size,
      user: /^\d+$/.test(user) ? Number(user) : user,
      storeId: Id,
      config: Config,
    };
    this.known.set(image.id, image);
    return image;
  }

  /** Asks Podman each time, so that a new container gets an image that was just rebuilt. */
  find(image: string): Promise<PodmanImage | undefined> {
    return shareWhilePending(this.lookups, canonicalImage(image), async () => {
      for (const name of storeNames(image)) {
        const found = await this.inspect(name);
        if (found) return found;
      }
      return undefined;
    });
  }

  /** Finds the image that a container has started with, or else the one that has its name now. */
  async findAgain(id: string, image: string): Promise<PodmanImage | undefined> {
    return this.known.get(id) ?? (await this.find(id)) ?? this.find(image);
  }

  pull(image: string): Promise<PodmanImage> {
    const [name] = storeNames(image);
    return shareWhilePending(this.pulls, name, async () => {
      await this.podman("pull", "--quiet", `docker://${name}`);
      const pulled = await this.inspect(name);
      if (!pulled) throw new Error(`Podman's store does not have ${name} after the pull`);
      return pulled;
    });
  }

  /** Returns the folder with an image's files. It stays until the store is closed. */
  async mount({ storeId }: PodmanImage): Promise<string> {
    this.closing.signal.throwIfAborted();
    return shareWhilePending(this.mounting, storeId, async () => {
      const earlier = this.mounts.get(storeId);
      if (earlier && earlier.fileId === readFileId(earlier.folder)) return earlier.folder;
      this.mounts.delete(storeId);
      await earlier?.holder.close();

      const holder = await startNamespaceHolder(["sh", "-c", HOLD_MOUNT, this.tools.podman, storeId], process.env);
      const folder = holder.firstOutputLine.replace(/\n$/, "");
      this.mounts.set(storeId, { holder, folder, fileId: readFileId(folder) });
      return folder;
    });
  }

  async close(): Promise<void> {
    this.closing.abort();
    await Promise.allSettled(this.mounting.values());
    await Promise.allSettled([...this.mounts.values()].map(({ holder }) => holder.close()));
  }
}
