/** Writes the folder for KUBEBUILDER_ASSETS: scripts that stand in for kube-apiserver, etcd and kubectl. */

import path from "node:path";
import {
  getRelease,
  KUBERNETES_VERSIONS,
  NEWEST_VERSION,
  parseKubernetesVersion,
} from "../../api/kinds/releases/index.js";
import { makeFolder } from "../../cluster/state/make-folder.js";
import { sqliteDriverName } from "../../storage/index.js";
import { assertReplaceable, isWrittenBy, writeProgram } from "../process/launcher-scripts.js";
import { programsOnPath } from "../process/programs-on-path.js";
import { type EnvtestSettings, kubectlScript, serverScript } from "./scripts.js";

const PROGRAMS = ["kube-apiserver", "etcd", "kubectl"];

interface AssetOptions extends EnvtestSettings {
  /** The path of the `mockube` executable, which the scripts run. */
  readonly executable: string;
  readonly warn: (line: string) => void;
}

export async function writeAssets(folder: string, { executable, warn, ...settings }: AssetOptions): Promise<void> {
  await makeFolder(folder);
  for (const name of PROGRAMS) assertReplaceable("envtest-assets", path.join(folder, name));

  // setup-envtest names its folders after the version, as in 1.36.3-linux-amd64, and suites select them by that name.
  const [, namedVersion] = /(?<![\d.])(1\.[2-9]\d)(?!\d)/.exec(path.basename(folder)) ?? [];
  const { version } = getRelease(settings.kubernetesVersion);
  if (namedVersion && namedVersion !== version) {
    const remedy = parseKubernetesVersion(namedVersion)
      ? `pass --kubernetes-version ${namedVersion}`
      : `--kubernetes-version accepts ${KUBERNETES_VERSIONS[0]} to ${NEWEST_VERSION}`;
    warn(`the folder is named after Kubernetes ${namedVersion}, but its API server is ${version}: ${remedy}`);
  }

  const paths = { node: process.execPath, main: executable };
  const kubectl = programsOnPath("kubectl").find(isRealProgram);
  if (!kubectl) warn("there is no kubectl on the PATH: suites that call it will fail");
  // Throws without SQLite, which the etcd launcher needs.
  sqliteDriverName();

  writeProgram(folder, "kube-apiserver", serverScript("kube-apiserver", paths, settings));
  writeProgram(folder, "etcd", serverScript("etcd", paths));
  writeProgram(folder, "kubectl", kubectlScript(kubectl));
}

function isRealProgram(file: string): boolean {
  try {
    return !isWrittenBy("envtest-assets", file);
  } catch {
    // mockube's scripts are readable.
    return true;
  }
}
