import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { absoluteEntry, readCatalog } from "../../../labs/definition/catalog.js";
import { copyLabFiles, findLab, readLab } from "../../../labs/definition/format.js";
import { readImage } from "../../../labs/definition/images.js";
import { stateFolder } from "../../../labs/engine/state-folder.js";
import { builtInLabs } from "../built-in.js";
import { writeLab } from "./own-labs.js";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(path.join(os.tmpdir(), "labs-"));
  return () => rmSync(folder, { recursive: true, force: true });
});
const namesOf = async (...entries: string[]) => (await readCatalog(entries)).labs.map(({ name }) => name);

describe("a teacher's list of labs", () => {
  it("sorts a folder by `order` and then by name, whatever the levels", async () => {
    writeLab(folder, "10-last");
    writeLab(folder, "2-hard", { fields: "level: advanced" });
    writeLab(folder, "welcome", { fields: "level: intermediate\norder: 1" });
    expect(await namesOf(folder)).toEqual(["welcome", "2-hard", "10-last"]);
  });

  it("keeps the order of its entries, and each lab's first position", async () => {
    const mine = writeLab(folder, "mine");
    const others = (await builtInLabs()).map(({ name }) => name).filter((name) => name !== "yaml");
    expect(await namesOf("yaml", mine, "built-in", folder)).toEqual(["yaml", "mine", ...others]);
  });

  it("ignores stray files, and reports each broken lab beside the others", async () => {
    writeLab(folder, "good");
    writeLab(folder, "bad", { fields: "level: easy" });
    writeLab(folder, ".trash");
    rmSync(path.join(writeLab(folder, "half"), "lab.yaml"));
    mkdirSync(path.join(folder, "__MACOSX"));
    for (const stray of [".DS_Store", "README.md", "good/._en.md"]) writeFileSync(path.join(folder, stray), "\0\0");
    const { labs, problems } = await readCatalog([folder, "no-such-lab"]);
    expect(labs.map(({ name }) => name)).toEqual(["good"]);
    expect(problems.map((lines) => lines.join(" "))).toEqual([
      expect.stringMatching(/bad is not a valid lab: +lab.yaml, line 1: level must be/),
      expect.stringMatching(/half.lab\.yaml/),
      expect.stringContaining('there is no lab "no-such-lab"'),
    ]);
  });

  it("takes a path for the teacher's folder, although a built-in lab has that name", async () => {
    writeLab(path.join(folder, "jobs"), "mine");
    const previous = process.cwd();
    process.chdir(folder);
    onTestFinished(() => process.chdir(previous));
    expect([await namesOf("./jobs"), await namesOf(absoluteEntry("./jobs"))]).toEqual([["mine"], ["mine"]]);
    expect(await namesOf("jobs")).toEqual(["jobs"]);
  });

  it("is refused if no lab is left", async () => {
    await expect(readCatalog([folder])).rejects.toThrow("is not a lab, and has no labs");
  });

  it("replaces a built-in lab by the teacher's lab of that name, with a state folder of its own", async () => {
    const own = writeLab(folder, "first-pod");
    const twin = writeLab(path.join(folder, "other"), "first-pod");
    const { labs, problems } = await readCatalog(["built-in", own, "first-pod", twin]);
    expect(labs.filter(({ name }) => name === "first-pod")).toEqual([labs[0]]);
    expect(labs[0].folder).toBe(own);
    expect(stateFolder(labs[0])).not.toBe(stateFolder(await findLab("first-pod")));
    expect(problems).toEqual([[expect.stringContaining("has the same name")]]);
  });

  it("is saved with names for built-in labs, and absolute paths for others", () => {
    const relative = path.relative(".", writeLab(folder, "jobs"));
    expect(["built-in", "jobs", relative].map(absoluteEntry)).toEqual(["built-in", "jobs", path.join(folder, "jobs")]);
  });

  it("describes a lab by its first sentence, unless it has a section for the list", async () => {
    expect((await readLab(writeLab(folder, "mine"))).texts.get("en")?.summary).toBe("It is about\n`a.yaml`.");
    const { summary, intro } = (await findLab("jobs")).texts.get("en") ?? {};
    expect(summary).toBe("Run a task once, in parallel, with retries and on a schedule.");
    expect(intro).not.toContain("Course list");
  });

  it("gives learners no stray files", async () => {
    const lab = await readLab(writeLab(folder, "mine"));
    for (const name of [".DS_Store", "._a.yaml", ".env", "a.yaml"]) writeFileSync(`${lab.folder}/files/${name}`, "");
    await copyLabFiles(lab, path.join(folder, "desk"));
    expect(readdirSync(path.join(folder, "desk")).sort()).toEqual([".env", "a.yaml"]);
  });
});

describe("a lesson's images", () => {
  const labWith = (text: string) => readLab(writeLab(folder, "mine", { text }));

  it("are found in subfolders, by reference, and with names as a Mac saves them", async () => {
    const lab = await labWith("![a](<img/그림 1.SVG>) ![b][ref]\n\n[ref]: b.jpg");
    mkdirSync(path.join(lab.folder, "img"));
    writeFileSync(path.join(lab.folder, "img/그림 1.SVG".normalize("NFD")), "<svg/>");
    writeFileSync(path.join(lab.folder, "b.jpg"), "");
    expect(await readImage(lab, "img/그림 1.SVG")).toBe(`data:image/svg+xml;base64,${btoa("<svg/>")}`);
    expect(await readImage(lab, "b.jpg")).toBe("data:image/jpeg;base64,");
  });

  it("come from nowhere but the lab's folder, and only if the text shows them", async () => {
    const outside = path.join(folder, "outside.png");
    const names = ["../outside.png", outside, "link.png", "up/outside.png", "folder.png", "gone.png"];
    const lab = await labWith(names.map((name) => `![x](${name})`).join(" "));
    writeFileSync(outside, "secret");
    writeFileSync(path.join(lab.folder, "answer.png"), "secret");
    symlinkSync(outside, path.join(lab.folder, "link.png"));
    symlinkSync(folder, path.join(lab.folder, "up"));
    mkdirSync(path.join(lab.folder, "folder.png"));
    for (const name of names) await expect(readImage(lab, name)).rejects.toThrow("is not in the lab's folder");
    for (const name of ["answer.png", "lab.yaml"])
      await expect(readImage(lab, name)).rejects.toThrow("is not part of this lesson");
  });

  it("have a size limit", async () => {
    const lab = await labWith("![x](big.png)");
    writeFileSync(path.join(lab.folder, "big.png"), "");
    truncateSync(path.join(lab.folder, "big.png"), 5 * 2 ** 20 + 1);
    await expect(readImage(lab, "big.png")).rejects.toThrow("is larger than 5 MiB");
  });
});
