/** Runs the command line again in Podman's user namespace, which a process with threads cannot enter. */

import { once } from "node:events";
import { readFileSync, unlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { FlagValues } from "../../cluster/options/flags/types.js";
import { toShellExitCode } from "../../host/processes/exit-code.js";
import { createTemporaryFolder } from "../../host/temporary/index.js";
import { whenOrphaned } from "../../testing/envtest/parent.js";
import { warn } from "../output/print.js";
import { forwardSignals } from "./forward-signals.js";

/** Names a file with the settings of the config file, which may have been a pipe. */
const CONFIG_VARIABLE = "MOCKUBE_PASSED_CONFIG";

export const needsUserNamespace = ({ realImages }: FlagValues = {}): boolean =>
  Boolean(realImages?.length) && process.getuid?.() !== 0;

/** In the second process, returns the config that the first has read. */
export function takePassedConfig(): FlagValues | undefined {
  const file = process.env[CONFIG_VARIABLE];
  if (!file) return undefined;
  delete process.env[CONFIG_VARIABLE];
  const config = JSON.parse(readFileSync(file, "utf8"));
  unlinkSync(file);
  return config;
}

/** Reads the config file of `exec` or `explore`, unless the process that has started this one has read it already. */
export const readExecConfig = async (file: string): Promise<FlagValues> =>
  takePassedConfig() ??
  (await import("../../cluster/options/config-file/read.js")).readConfigFileFor("exec", file, warn);

/** Passes signals on, and takes over the exit code. */
export async function rerunInUserNamespace(
  { endWithParent }: FlagValues,
  config: FlagValues | undefined,
  sigtermAs: NodeJS.Signals = "SIGTERM",
): Promise<void> {
  const parentPid = process.ppid;
  const { spawnInUserNamespace } = await import("../../runtimes/oci/user-namespace.js");
  const configFile = config && path.join(createTemporaryFolder(), "config.json");
  if (configFile) writeFileSync(configFile, JSON.stringify(config));
  const argv = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const env = { ...process.env, [CONFIG_VARIABLE]: configFile };
  const child = await spawnInUserNamespace(argv, { stdio: "inherit", env }, warn);
  const stopForwarding = forwardSignals(child, sigtermAs);
  if (endWithParent) whenOrphaned(() => child.kill(sigtermAs), parentPid);
  const [code, signal] = await once(child, "exit").finally(stopForwarding);
  process.exitCode = toShellExitCode(code, signal === sigtermAs ? "SIGTERM" : signal);
}
