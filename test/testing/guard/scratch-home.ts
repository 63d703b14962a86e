import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { onTestFinished } from "vitest";
import { removeTreeSync } from "../../../host/files/remove-tree.js";

export const OWN_SERVER = "https://work.example:6443";
export const kubeconfigFor = (server: string): string => `clusters:\n- cluster:\n    server: ${server}\n  name: work\n`;

/** A user's home folder with these files, which lasts until the end of the test. Its path needs quoting. */
export function scratchHome(files: Record<string, string | Buffer> = { ".kube/config": kubeconfigFor(OWN_SERVER) }) {
  const parent = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), "mockube-guard-")));
  onTestFinished(() => removeTreeSync(parent));
  const home = path.join(parent, "it's home");
  fs.mkdirSync(home);
  function write(name: string, text: string | Buffer): string {
    const file = path.resolve(home, name);
    fs.mkdirSync(path.dirname(file), { recursive: true });
    fs.writeFileSync(file, text);
    return file;
  }
  for (const [name, text] of Object.entries(files)) write(name, text);
  const read = (name: string): string => fs.readFileSync(path.resolve(home, name), "utf8");
  return { parent, home, write, read };
}
