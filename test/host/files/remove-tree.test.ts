import fs from "node:fs";
import { rm } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { removeFileSync, removeTreeSync } from "../../../host/files/remove-tree.js";

describe("removal", () => {
  let home: string;
  const at = (name: string): string => path.join(home, name);

  beforeEach(() => {
    home = fs.mkdtempSync(path.join(os.tmpdir(), "김 민수-"));
    fs.mkdirSync(at("tree/deep"), { recursive: true });
    fs.writeFileSync(at("tree/deep/é"), "");
  });
  afterEach(() => rm(home, { recursive: true }));

  it("removes a tree without following its links", () => {
    fs.mkdirSync(at("kept/inside"), { recursive: true });
    fs.symlinkSync(at("kept"), at("tree/link"), "junction");
    removeTreeSync(at("tree"));
    expect(fs.readdirSync(home, { recursive: true })).toEqual(["kept", path.join("kept", "inside")]);
  });

  it.each([removeFileSync, removeTreeSync])("removes a file with $name, and accepts a missing file", (remove) => {
    remove(at("tree/deep/é"));
    remove(at("tree/deep/é"));
    expect(fs.readdirSync(at("tree/deep"))).toEqual([]);
  });

  it("refuses to remove a folder as a file", () => {
    expect(() => removeFileSync(at("tree"))).toThrow(/EISDIR|EPERM/);
  });
});
