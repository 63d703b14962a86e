/** Collects the inputs of `mockube up`: the command line, the config file, and the options of the previous start. */
import { existsSync, statSync } from "node:fs";
import path from "node:path";
import type { Command } from "commander";
import type { FlagValues } from "../../../cluster/options/flags/types.js";
import { overrideFlags } from "../../../cluster/options/flags/values.js";
import { isLocalCluster } from "../../../cluster/state/environment-file.js";
import { hasPendingSnapshot } from "../../../cluster/state/pending-snapshot.js";
import { hasCluster, readUpOptions, UP_OPTIONS_FILE } from "../../../cluster/state/up-options.js";
import { clusterNameOf, namedClusterFolder } from "../../../host/named-clusters.js";
import { UserError } from "../../../host/user-error.js";
import type { Launcher } from "../../background/detach.js";
import { commandLineFlags } from "../../flags/cluster-flags.js";
import { DEFAULT_STATE_FOLDER } from "../../flags/common.js";
import type { UpRequest } from "../../flags/up-plan.js";
import { takePassedConfig } from "../../process/real-images.js";

async function readConfig(file: string | undefined): Promise<FlagValues | undefined> {
  return file === undefined
    ? undefined
    : (await import("../../../cluster/options/config-file/read.js")).readConfigFile(file);
}

/** Standard input, or a pipe such as a shell's `<(…)`, cannot be passed again. */
function resolveConfigFile(file: string | undefined): string | undefined {
  if (file === undefined || file === "-" || file.startsWith("/dev/")) return undefined;
  return statSync(file, { throwIfNoEntry: false })?.isFile() ? path.resolve(file) : undefined;
}

interface UpInputs extends Pick<UpRequest, "commandLine" | "config" | "configFile" | "state"> {
  /** The config file's options, overridden by the command line. */
  readonly flags: FlagValues;
}

export async function readUpInputs(command: Command, launcher: Launcher | undefined): Promise<UpInputs> {
  const commandLine = commandLineFlags(command);
  const config = await (launcher ? launcher.config : (takePassedConfig() ?? readConfig(command.opts().config)));
  const flags = overrideFlags(config ?? {}, commandLine);
  const state = flags.name === undefined ? (flags.state ?? DEFAULT_STATE_FOLDER) : namedClusterFolder(flags.name);
  return { commandLine, config, configFile: resolveConfigFile(command.opts().config), state, flags };
}

/** Adds what the state folder has recorded. Hold the start lock, so that no other start changes that. */
export function readUpRequest({ commandLine, config, configFile, state, flags }: UpInputs): UpRequest {
  if (flags.memory) return { commandLine, config, state, exists: false };

  const name = clusterNameOf(state);
  const exists = hasCluster(state) && !hasPendingSnapshot(state);
  const file = path.join(state, UP_OPTIONS_FILE);
  // Check that the file exists before reading it. In the other order, a file that a concurrent start creates in between
  // would be reported as unreadable.
  const needsRecord = !config && exists && existsSync(file);
  const previous = readUpOptions(state);
  if (needsRecord && !previous)
    throw new UserError(
      `cannot read the saved options of ${name ?? "the cluster"} from ${file}: fix or delete that file, or pass --config`,
    );
  return { commandLine, config, configFile, state, name, exists, previous, isLocal: isLocalCluster(state) };
}
