import { readFileSync, writeFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { copyForImage, readArchive } from "../../../../cli/commands/kind/archive.js";
import { RealImageLoader, type RunTool, ToolError } from "../../../../cli/commands/kind/real-images.js";
import { withTemporaryArchive } from "../../../../cli/commands/kind/temporary-archive.js";
import { packArchive } from "./support.js";

const namesOf = (bytes: Uint8Array): Promise<readonly string[]> =>
  withTemporaryArchive(async (file) => {
    writeFileSync(file, bytes);
    return (await readArchive(file, "shop.tar")).names;
  });

describe("an image archive", () => {
  const docker = { layer: "x".repeat(300_000), "./manifest.json": [{ RepoTags: ["a:1", "b:1"] }, { RepoTags: null }] };

  it("has Docker's tags, also when it is compressed", async () => {
    const archive = await packArchive(docker);
    for (const bytes of [archive, gzipSync(archive)]) expect(await namesOf(bytes)).toEqual(["a:1", "b:1"]);
  });

  it("has the names in an OCI index, but not its bare tags", async () => {
    const manifests = ["example.com/a:1", "latest"].map((name) => ({
      annotations: { "org.opencontainers.image.ref.name": name },
    }));
    expect(await namesOf(await packArchive({ "index.json": { manifests } }))).toEqual(["example.com/a:1"]);
  });

  it("is copied with one of the names in its OCI index, because Podman refuses several", async () => {
    const manifests = ["a:1", "a:2"].map((name) => ({ annotations: { "io.containerd.image.name": name } }));
    const archive = await packArchive({ "./index.json": { manifests }, layer: docker.layer });
    await withTemporaryArchive(async (file) => {
      writeFileSync(file, gzipSync(archive));
      expect(await readArchive(file)).toMatchObject({ hasSeveralEntries: true });
      await copyForImage(file, "a:2", `${file}.copy`);
      expect(await readArchive(`${file}.copy`)).toEqual({ names: ["a:2"], format: "oci", hasSeveralEntries: false });
      expect(readFileSync(`${file}.copy`, "latin1")).toContain(docker.layer);
    });
  });

  it("is refused if it is empty, truncated or something else", async () => {
    const truncated = (await packArchive(docker)).subarray(0, 100_000);
    for (const bytes of [Buffer.alloc(0), truncated, Buffer.alloc(2000, "text"), await packArchive({ a: 1 })])
      await expect(namesOf(bytes)).rejects.toThrow("cannot read shop.tar as an image archive");
  });
});

describe("loading a real image", () => {
  const FULL = "docker.io/library/shop:dev";
  const LOCAL = "localhost/shop:dev";

  /** An image's ID is the year of its build. An archive has Docker's build, which Podman names LOCAL. */
  function setUp(store: Record<string, string>, inDocker?: string, realImages = ["shop"]) {
    const warnings: string[] = [];
    const docker = { id: inDocker };
    const formerNames: Record<string, string[]> = {};
    const inspect = (id: string | undefined): string => {
      if (!id) throw new ToolError("there is no such image", 1);
      return JSON.stringify([{ Id: id, Created: `${id}-01-01T00:00:00Z`, NamesHistory: formerNames[id] }]);
    };
    const podman: Record<string, (...args: string[]) => unknown> = {
      image: (_, name) => inspect(store[name]),
      pull: () => (store[LOCAL] = docker.id ?? ""),
      load: () => podman.pull() && `Loaded image: ${LOCAL}`,
      tag(id, ...names) {
        for (const name of names) store[name] = id;
      },
      untag(id, name) {
        delete store[name];
        formerNames[id] = [name];
      },
    };
    const run: RunTool = async (tool, command, ...args) =>
      tool === "docker" ? inspect(docker.id) : String(podman[command](...args));
    const loader = new RealImageLoader(
      { realImages, mappedImages: ["manager"], warn: (line) => warnings.push(line) },
      run,
    );
    return { loader, store, docker, warnings };
  }

  it.each([
    ["shop", "localhost:5000/cart:dev", /will be simulated.*`realImages: \["shop","localhost:5000\/cart"\]`/],
    ["*", "example.com/manager:1", /your program runs in its place/],
  ])("says, with the real images %s, that %s will not run", async (name, image, warning) => {
    const { loader, store, warnings } = setUp({}, "2022", [name]);
    await loader.loadImages([image]);
    await loader.loadArchive("images.tar", { names: [image], format: "docker" });
    expect(store).toEqual({});
    expect(warnings).toEqual([expect.stringMatching(warning), expect.stringMatching(warning)]);
  });

  it("advises one list for the loaded images, the cluster's placeholders and its databases", async () => {
    const warnings: string[] = [];
    const inventory = { real: ["shop"], placeholders: ["mail:1"], databases: ["postgres:17"] };
    const warn = (line: string) => warnings.push(line);
    await new RealImageLoader({ realImages: ["shop"], inventory, mappedImages: [], warn }).loadImages(["b:1", "a:1"]);
    const advice = expect.stringContaining('`realImages: ["shop","a","b","mail","postgres"]`');
    expect(warnings).toEqual([advice, advice]);
  });

  it.each([
    [FULL, undefined, "2021", "Podman's copy 2021, because there is no such image"],
    [LOCAL, "2020", "2021", "Podman's build 2021, which is newer than Docker's 2020"],
    [LOCAL, "2021", "2021", "Docker's build 2021"],
    [LOCAL, "2022", "2022", "Docker's build 2022, which replaces 2021 in Podman's store"],
    [FULL, "2020", "2020", "Docker's build 2020, which replaces 2021 in Podman's store"],
  ])("chooses between Podman's %s from 2021 and Docker's build from %s", async (name, inDocker, chosen, line) => {
    const { loader, store } = setUp({ [name]: "2021" }, inDocker);
    expect(await loader.loadImages(["shop:dev"])).toEqual([`image shop:dev: using ${line}`]);
    expect(new Set(Object.values(store))).toEqual(new Set([chosen]));
  });

  it("follows Docker to a later build, and back to a cached one", async () => {
    const { loader, store, docker } = setUp({}, undefined, ["*"]);
    await expect(loader.loadImages(["shop:dev"])).rejects.toThrow('"shop:dev" not present locally');
    for (const id of ["2021", "2022", "2021"]) {
      docker.id = id;
      await loader.loadImages(["shop:dev"]);
      expect(store).toEqual({ [LOCAL]: id });
    }
  });

  it.each(["docker", "oci"] as const)(
    "reports a tag that a %s archive replaces, but not one that stays",
    async (format) => {
      const { loader, warnings } = setUp({ [FULL]: "2021" }, "2022");
      await loader.loadArchive("images.tar", { names: ["shop:dev"], format });
      await loader.loadArchive("images.tar", { names: ["shop:dev"], format });
      expect(warnings).toEqual([`replaced ${FULL} in Podman's store: it was 2021, and is now 2022`]);
    },
  );
});
