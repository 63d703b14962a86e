/** The part of `kind load` for images that really run: it makes sure that Podman's store has them. */
import { execFile } from "node:child_process";
import { UserError } from "../../client/user-error.js";
import { canonicalImage } from "../../kubelet/identity.js";
import { matchesImage } from "../../runtimes/host/image-names.js";
import { storeNames } from "../../runtimes/oci/names.js";
import { withTemporaryArchive } from "./temporary-archive.js";

export interface RealImageLoaderOptions {
  /** The names of the `realImages` option. */
  readonly realImages: readonly string[];
  /** The names that a `run` mapping or a module serves, which take precedence. */
  readonly mappedImages: readonly string[];
  warn(line: string): void;
}

/** Resolves to the standard output. Rejects with a ToolError. */
export type RunTool = (tool: "podman" | "docker", ...args: string[]) => Promise<string>;

export class ToolError extends UserError {
  constructor(
    message: string,
    readonly toolExitCode?: unknown,
  ) {
    super(message);
  }
}

const runTool: RunTool = (tool, ...args) =>
  new Promise((resolve, reject) => {
    execFile(tool, args, (error, stdout, stderr) => {
      if (!error) return resolve(stdout.trim());
      const reason = error.code === "ENOENT" ? `${tool} is not on the PATH` : stderr.trim() || error.message;
      reject(new ToolError(`\`${tool} ${args.join(" ")}\` failed: ${reason.replace(/\s*\n\s*/g, " ")}`, error.code));
    });
  });

interface ImageVersion {
  readonly id: string;
  readonly createdAt: number;
}

export class RealImageLoader {
  constructor(
    private readonly options: RealImageLoaderOptions,
    private readonly run: RunTool = runTool,
  ) {}

  /** Uses Podman's copy of each real image, or else copies it from Docker. */
  async loadImages(images: readonly string[]): Promise<void> {
    for (const image of images.filter((name) => this.isReal(name))) {
      const [stored] = (await this.findStored([image])).values();
      if (stored) await this.warnIfOutdated(image, stored);
      else await this.copyFromDocker(image);
    }
  }

  /** Loads an archive that has a real image. `images` are all of its names, because Podman stores each of them. */
  async loadArchive(file: string, images: readonly string[]): Promise<void> {
    const realImages = images.filter((image) => this.isReal(image));
    if (realImages.length === 0) return;
    const before = await this.findStored(images);
    const output = await this.run("podman", "load", "--quiet", "--input", file);
    const loadedNames = output.split(/[\s,]+/);
    for (const image of realImages) {
      const [fullName, localName] = storeNames(image);
      if (loadedNames.includes(fullName)) continue;
      if (!loadedNames.includes(localName)) throw new UserError(`Podman did not load ${image}. It printed: ${output}`);
      // An older image with the full name would hide the new one.
      if (before.has(fullName)) await this.run("podman", "tag", localName, fullName);
    }
    for (const [name, old] of before) {
      const { id } = await this.inspect("podman", name);
      if (id !== old.id) this.options.warn(`replaced ${name} in Podman's store: it was ${old.id}, and is now ${id}`);
    }
  }

  private isReal(image: string): boolean {
    const { realImages, mappedImages } = this.options;
    return matchesImage(realImages, image) && !matchesImage(mappedImages, image);
  }

  private async inspect(tool: "podman" | "docker", name: string): Promise<ImageVersion> {
    const [{ Id, Created }]: { Id: string; Created: string }[] = JSON.parse(
      await this.run(tool, "image", "inspect", name),
    );
    return { id: Id.replace("sha256:", "").slice(0, 12), createdAt: Date.parse(Created) };
  }

  private async findStored(images: readonly string[]): Promise<Map<string, ImageVersion>> {
    const stored = new Map<string, ImageVersion>();
    for (const name of images.flatMap(storeNames)) {
      try {
        await this.run("podman", "image", "exists", name);
      } catch (error) {
        if (error instanceof ToolError && error.toolExitCode === 1) continue;
        throw error;
      }
      stored.set(name, await this.inspect("podman", name));
    }
    return stored;
  }

  /** After another `docker build`, the suite would otherwise test the previous build unnoticed. */
  private async warnIfOutdated(image: string, stored: ImageVersion): Promise<void> {
    const built = await this.inspect("docker", image).catch(() => undefined);
    if (built && built.createdAt > stored.createdAt)
      this.options.warn(
        `pods run Podman's copy of ${image} (${stored.id}), although Docker has a newer one. To replace it, use \`docker save\` and \`kind load image-archive\``,
      );
  }

  private copyFromDocker(image: string): Promise<void> {
    return withTemporaryArchive(async (file) => {
      // Without a tag, Docker would save every tag of the repository.
      await this.run("docker", "save", "--output", file, canonicalImage(image)).catch((error: Error) => {
        throw new UserError(`image: "${image}" not present locally: Podman does not have it, and ${error.message}`);
      });
      await this.loadArchive(file, [image]);
    });
  }
}
