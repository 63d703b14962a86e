import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { replaceFileSync } from "../../../host/files/replace-file.js";

let folder: string;
let file: string;
beforeEach(() => {
  folder = fs.mkdtempSync(path.join(os.tmpdir(), "replace-"));
  file = path.join(folder, "file");
});
afterEach(() => fs.rmSync(folder, { recursive: true }));

it("applies the mode, even if a crash left a temporary file with another", () => {
  fs.writeFileSync(file, "old");
  fs.writeFileSync(`${file}.new`, "partial", { mode: 0o644 });
  replaceFileSync(file, "new", { mode: 0o600 });
  expect([fs.readFileSync(file, "utf8"), fs.statSync(file).mode & 0o777]).toEqual(["new", 0o600]);
  expect(fs.readdirSync(folder)).toEqual(["file"]);
});

it("leaves no temporary file if it fails", () => {
  fs.mkdirSync(file);
  expect(() => replaceFileSync(file, "new")).toThrow("EISDIR");
  expect(fs.readdirSync(folder)).toEqual(["file"]);
});
