/** Implements `mockube kind-assets`, which writes the script that runs mockube's `kind` command. */
import path from "node:path";
import { fileURLToPath } from "node:url";
import { Command } from "commander";
import { makeFolder } from "../../../cluster/state/make-folder.js";
import {
  assertReplaceable,
  launchCode,
  scriptHeader,
  writeProgram,
} from "../../../testing/process/launcher-scripts.js";
import { requirePosixShell } from "../../../testing/process/posix-shell.js";
import { print } from "../../output/print.js";

export function kindAssetsCommand(): Command {
  return new Command("kind-assets")
    .description("write a kind command that creates mockube clusters")
    .argument("<dir>", "folder to write kind to")
    .addHelpText(
      "after",
      `
Prints the folder's path. To give the clusters more options, set
MOCKUBE_KIND_CONFIG to the path of a mockube config file.

Examples:
  $ export PATH="$(mockube kind-assets bin/mockube-kind):$PATH"
  $ kind create cluster --name e2e
`,
    )
    .action(writeKindScript);
}

async function writeKindScript(dir: string): Promise<void> {
  requirePosixShell("mockube kind-assets");
  const folder = path.resolve(dir);
  await makeFolder(folder);
  assertReplaceable("kind-assets", path.join(folder, "kind"));
  // This relative path works both from this file and from dist/bundle/.
  const paths = { node: process.execPath, main: fileURLToPath(new URL("../cli/main.js", import.meta.url)) };
  writeProgram(folder, "kind", scriptHeader("kind-assets") + launchCode("kind-assets", "kind", paths));
  print(folder);
}
