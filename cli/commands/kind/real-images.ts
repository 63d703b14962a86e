/** The part of `kind load` that puts the right build of a real image into Podman's store, and says what pods will run. */

import { execFile } from "node:child_process";
import { symlink } from "node:fs/promises";
import path from "node:path";
import { canonicalImage } from "../../../api/machinery/image-reference.js";
import type { ImageInventory } from "../../../containers/contract/index.js";
import { UserError } from "../../../host/user-error.js";
import { matchesImage } from "../../../runtimes/common/image-names.js";
import { searchTool } from "../../../runtimes/common/tool-search.js";
import { chooseNewest, type ImageBuild, storeNames } from "../../../runtimes/oci/names.js";
import { announceSlowPodman } from "../../../runtimes/oci/slow-podman.js";
import { adviseRealImages, explainDatabases } from "../../../simulation/images/real-image-advice.js";
import { type ArchiveContents, copyForImage } from "./archive.js";
import { withTemporaryArchive } from "./temporary-archive.js";

export interface RealImageLoaderOptions {
  /** The names of the `realImages` option. */
  readonly realImages: readonly string[];
  /** What else the cluster simulates. */
  readonly inventory?: ImageInventory | undefined;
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

const runTool: RunTool = async (tool, ...args) => {
  // The cluster chooses its Podman in the same way, so both use one store.
  const program = (tool === "podman" && (await searchTool(tool)).file) || tool;
  return new Promise((resolve, reject) => {
    execFile(program, args, (error, stdout, stderr) => {
      if (!error) return resolve(stdout.trim());
      const reason = error.code === "ENOENT" ? `${tool} is not on the PATH` : stderr.trim() || error.message;
      reject(new ToolError(`\`${tool} ${args.join(" ")}\` failed: ${reason.replace(/\s*\n\s*/g, " ")}`, error.code));
    });
  });
};

/** A loaded image gets a name in this repository for a moment. Podman remembers it for as long as it has the image. */
const LOADED_MARK = "localhost/mockube-loaded";

interface InspectedBuild {
  readonly Id: string;
  readonly Created: string;
  readonly Labels?: Readonly<Record<string, string>> | null;
  readonly NamesHistory?: readonly string[] | null;
}

interface NamedBuild extends ImageBuild {
  readonly name: string;
  /** Whether Podman has built it, as opposed to pulled or loaded it. */
  readonly isPodmans: boolean;
}

const shortId = (id: string): string => id.replace("sha256:", "").slice(0, 12);

function toBuild(name: string, { Id, Created, Labels, NamesHistory }: InspectedBuild): NamedBuild {
  const wasLoaded = NamesHistory?.some((former) => former.startsWith(`${LOADED_MARK}:`));
  const looksBuilt = name.startsWith("localhost/") || Labels?.["io.buildah.version"] !== undefined;
  return { name, storeId: shortId(Id), createdAt: Date.parse(Created), isPodmans: looksBuilt && !wasLoaded };
}

export class RealImageLoader {
  constructor(
    private readonly options: RealImageLoaderOptions,
    private readonly run: RunTool = runTool,
  ) {}

  /** Returns a line for each real image, which says whose build it is. */
  async loadImages(images: readonly string[]): Promise<string[]> {
    const lines: string[] = [];
    for (const image of this.selectReal(images)) lines.push(`image ${image}: using ${await this.loadImage(image)}`);
    return lines;
  }

  /** Stores the real images of an archive, whatever their age. */
  async loadArchive(file: string, { names, format, hasSeveralEntries }: ArchiveContents): Promise<void> {
    const realImages = this.selectReal(names);
    const before = await this.findStored(realImages);
    const store = (image: string): Promise<string> => {
      if (format === "docker") return this.pullFromArchive(file, image);
      return hasSeveralEntries ? this.loadOneOfSeveral(file, image) : this.loadOciArchive(file, image);
    };
    for (const image of realImages) await this.adopt(await store(image), image, before);
    for (const { name, storeId: oldId } of before) {
      const { storeId } = await this.inspect("podman", name);
      if (storeId !== oldId)
        this.options.warn(`replaced ${name} in Podman's store: it was ${oldId}, and is now ${storeId}`);
    }
  }

  /** Warns about the other images, because a suite would pass without having run them. */
  private selectReal(images: readonly string[]): string[] {
    const { realImages, inventory, mappedImages, warn } = this.options;
    const unmapped = images.filter((image) => !matchesImage(mappedImages, image));
    const simulated = unmapped.filter((image) => !matchesImage(realImages, image));
    const advice = adviseRealImages(simulated, { ...inventory, real: realImages });
    for (const image of images) {
      if (!unmapped.includes(image)) warn(`image ${image} is mapped, so your program runs in its place`);
      else if (simulated.includes(image))
        warn(
          `image ${image} will be simulated, so its code does not run. To run it, create the cluster with MOCKUBE_KIND_CONFIG set to a file that has \`realImages: ${JSON.stringify(advice.names)}\`.${explainDatabases(advice)}`,
        );
    }
    return unmapped.filter((image) => !simulated.includes(image));
  }

  /** Describes the build that pods will run. */
  private async loadImage(image: string): Promise<string> {
    const before = await this.findStored([image]);
    const stored = chooseNewest(before);
    const docker = await this.inspect("docker", image).catch((error: Error) => error);
    if (docker instanceof Error) {
      if (stored) return `Podman's copy ${stored.storeId}, because ${docker.message}`;
      throw new UserError(`image: "${image}" not present locally: Podman does not have it, and ${docker.message}`);
    }
    // The dates alone cannot decide: after a change is undone, Docker's cache returns the earlier build.
    if (stored?.isPodmans && stored.storeId !== docker.storeId && stored.createdAt > docker.createdAt)
      return `Podman's build ${stored.storeId}, which is newer than Docker's ${docker.storeId}`;

    const id = stored?.storeId === docker.storeId ? stored.storeId : await this.copyFromDocker(image);
    await this.adopt(id, image, before);
    const replaced = stored && stored.storeId !== id ? `, which replaces ${stored.storeId} in Podman's store` : "";
    return `Docker's build ${docker.storeId}${replaced}`;
  }

  private copyFromDocker(image: string): Promise<string> {
    return withTemporaryArchive(async (file) => {
      // Without a tag, Docker would save every tag of the repository.
      await this.run("docker", "save", "--output", file, canonicalImage(image));
      return this.pullFromArchive(file, image);
    });
  }

  /** Returns the ID. `podman load` prefers an archive's OCI index, of which Podman 3 takes the bare tag for the name. */
  private pullFromArchive(file: string, image: string): Promise<string> {
    // The reference cannot have a path with a colon.
    return withTemporaryArchive(async (link) => {
      await symlink(path.resolve(file), link);
      return shortId(await this.run("podman", "pull", "--quiet", `docker-archive:${link}:${canonicalImage(image)}`));
    });
  }

  private loadOneOfSeveral(file: string, image: string): Promise<string> {
    return withTemporaryArchive(async (copy) => {
      await copyForImage(file, image, copy);
      return this.loadOciArchive(copy, image);
    });
  }

  /** Returns the ID of the archive's only image. */
  private async loadOciArchive(file: string, image: string): Promise<string> {
    const output = await this.run("podman", "load", "--quiet", "--input", file);
    const name = storeNames(image).find((candidate) => output.split(/[\s,]+/).includes(candidate));
    if (!name) throw new UserError(`Podman did not load ${image}. It printed: ${output}`);
    return (await this.inspect("podman", name)).storeId;
  }

  /** Marks a build as loaded, and gives it each name under which another build could hide it. */
  private async adopt(id: string, image: string, before: readonly NamedBuild[]): Promise<void> {
    const taken = before.filter(({ name, storeId }) => storeId !== id && storeNames(image).includes(name));
    // Two clusters may load the same build at once.
    const mark = `${LOADED_MARK}:${process.pid}`;
    await this.run("podman", "tag", id, mark, ...taken.map(({ name }) => name));
    await this.run("podman", "untag", id, mark);
  }

  private async inspect(tool: "podman" | "docker", name: string): Promise<NamedBuild> {
    const [inspected]: InspectedBuild[] = JSON.parse(await this.run(tool, "image", "inspect", name));
    return toBuild(name, inspected);
  }

  private async findStored(images: readonly string[]): Promise<NamedBuild[]> {
    const stored: NamedBuild[] = [];
    for (const name of images.flatMap(storeNames)) {
      try {
        await announceSlowPodman(this.run("podman", "image", "exists", name), this.options.warn);
      } catch (error) {
        if (error instanceof ToolError && error.toolExitCode === 1) continue;
        throw error;
      }
      stored.push(await this.inspect("podman", name));
    }
    return stored;
  }
}
