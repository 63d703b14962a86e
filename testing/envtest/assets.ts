import { accessSync, closeSync, constants, existsSync, openSync, readSync, statSync } from "node:fs";
import { rename, writeFile } from "node:fs/promises";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { Command } from "commander";
import { sqliteName } from "../../storage/index.js";
import { CliError } from "../../client/user-error.js";
import { kubernetesVersionOption } from "../../cli/flags.js";
import { makeFolder } from "../../cluster/state/make-folder.js";
import { print, warn } from "../../cli/print.js";
import { isOurs, kubectlScript, serverScript } from "./scripts.js";

export function envtestAssetsCommand(): Command {
  return new Command("envtest-assets")
    .description("make a folder for KUBEBUILDER_ASSETS, so that operators' test suites run on mockube")
    .argument("<dir>", "the folder; it gets kube-apiserver, etcd and kubectl")
    .addOption(kubernetesVersionOption())
    .addHelpText(
      "after",
      `
Prints the folder's path. Controllers are off, as in envtest; MOCKUBE_CONTROLLERS=gc,namespace (or all) starts some.

Examples:
  $ export KUBEBUILDER_ASSETS=$(mockube envtest-assets ./bin)
  $ go test ./...
`,
    )
    .action(assets);
}

const PROGRAMS = ["kube-apiserver", "etcd", "kubectl"];

async function assets(dir: string, { kubernetesVersion }: { readonly kubernetesVersion?: string }): Promise<void> {
  const folder = path.resolve(dir);
  await makeFolder(folder);
  // real programs, such as those that setup-envtest downloads
  const theirs = PROGRAMS.map((name) => path.join(folder, name)).find((file) => existsSync(file) && !isOurs(begin(file)));
  if (theirs) throw new CliError(`${theirs} is there already, and is not mockube's: choose another folder, or delete it first`);
  const place = { node: process.execPath, main: fileURLToPath(new URL("../cli/main.js", import.meta.url)) };
  const kubectl = findKubectl(process.env.PATH);
  if (!kubectl) warn("there is no kubectl on the PATH: suites that call it will fail");
  tellOfSqlite();
  await Promise.all([
    writeProgram(folder, "kube-apiserver", serverScript("kube-apiserver", place, kubernetesVersion)),
    writeProgram(folder, "etcd", serverScript("etcd", place)),
    writeProgram(folder, "kubectl", kubectlScript(kubectl)),
  ]);
  print(folder);
}

/** Warns if this Node has no SQLite, because envtest's etcd keeps its objects in a file. */
function tellOfSqlite(): void {
  try {
    sqliteName();
  } catch (error) {
    warn(`no suite can run: ${(error as Error).message}`);
  }
}

/** Replaces what is there, also a link. A test suite that starts at this moment finds either the old file or the new one. */
async function writeProgram(folder: string, name: string, text: string): Promise<void> {
  const made = path.join(folder, `.${name}.${process.pid}`);
  await writeFile(made, text, { mode: 0o755 });
  await rename(made, path.join(folder, name));
}

/** The first kubectl on the PATH that is not a script of mockube's. */
function findKubectl(variable = ""): string | undefined {
  const places = variable.split(path.delimiter).filter(Boolean);
  return places.map((place) => path.resolve(place, "kubectl")).find(isProgram);
}

function isProgram(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile() && !isOurs(begin(file));
  } catch {
    return false;
  }
}

function begin(file: string): string {
  const descriptor = openSync(file, "r");
  try {
    const bytes = Buffer.alloc(128);
    return bytes.toString("latin1", 0, readSync(descriptor, bytes, 0, bytes.length, 0));
  } finally {
    closeSync(descriptor);
  }
}
