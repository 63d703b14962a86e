/**
 * Predicts how long a container runs and how it ends, from its command and its image. `isBatch` marks a pod that is
 * expected to run to completion, such as a Job's.
 */

import { SIGKILL_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import type { ImageProfile } from "../images/index.js";
import { type ContainerEnding, type ContainerPrediction, FOREVER } from "../pod/prediction.js";
import { startErrorMessage } from "../pod/runtime-errors.js";
import type { ContainerRole, ContainerSpec } from "../pod/spec.js";
import { analyzeCommand, isBareShell, isQuiet } from "./command.js";
import { hasDefaultConfig } from "./ports.js";

const SUCCESS: ContainerEnding = { exitCode: 0, seconds: 0 };
/**
 * The prediction for a shell, `sleep` or `tail` as process 1. The kernel delivers SIGTERM to process 1 only if it has a
 * handler. These programs have none, so they end up being killed.
 */
const IGNORES_SIGTERM = { stopCode: SIGKILL_EXIT_CODE, ignoresSigterm: true } as const;
const NO_PORTS: readonly number[] = [];

/** Program names such as `does-not-exist`, which simulate a missing executable. */
const MISSING_PROGRAM_PATTERN =
  /(?:^|\/)(?:not-?exist(?:ing|s)?|does-?not-?exist|non-?existent|no-such-[\w-]*|not-?found)$/;

/**
 * Whether the container may set one of the space-separated `names`, or its `_FILE` variant. Any `envFrom` counts as a
 * match.
 */
const hasAnyEnvVar = ({ env, envFrom }: ContainerSpec, names: string): boolean =>
  (envFrom?.length ?? 0) > 0 ||
  names.split(" ").some((name) => env?.some((variable) => variable.name === name || variable.name === `${name}_FILE`));

/** Predicts a container that runs the image's own command. */
function predictEntrypoint(
  container: ContainerSpec,
  profile: ImageProfile | undefined,
  isBatch: boolean,
): ContainerPrediction {
  // In a batch pod, an unknown image succeeds immediately.
  if (!profile) return isBatch ? { run: SUCCESS, stopCode: SIGKILL_EXIT_CODE } : { stopCode: 0 };
  if (profile.requiredEnv && !hasAnyEnvVar(container, profile.requiredEnv))
    return { run: { exitCode: 1, seconds: 0 }, stopCode: SIGKILL_EXIT_CODE };
  if (profile.exitCode === "shell") {
    const isInteractive = container.stdin || container.tty;
    return { run: isInteractive ? FOREVER : SUCCESS, ...IGNORES_SIGTERM };
  }
  if (profile.exitCode !== undefined)
    return { run: { exitCode: profile.exitCode, seconds: 0 }, stopCode: SIGKILL_EXIT_CODE };
  return { run: FOREVER, stopCode: profile.stopCode ?? 0 };
}

/**
 * Predicts a container's behaviour from its command line. A command with unknown programs is assumed to exit in a batch
 * pod, and to keep running in any other pod.
 */
function predictCommand(argv: readonly string[], isBatch: boolean): ContainerPrediction {
  if (MISSING_PROGRAM_PATTERN.test(argv[0] ?? ""))
    return { stopCode: SIGKILL_EXIT_CODE, fault: startErrorMessage(argv[0] ?? "") };

  const { exitCode, seconds, unknown: hasUnknownProgram, isServer } = analyzeCommand(argv);
  if (isServer) return { run: FOREVER, stopCode: 0 };
  const run = { exitCode, seconds };
  if (hasUnknownProgram) return isBatch ? { run, stopCode: SIGKILL_EXIT_CODE } : { stopCode: 0 };
  return isQuiet(argv) ? { ports: NO_PORTS, run, ...IGNORES_SIGTERM } : { run, ...IGNORES_SIGTERM };
}

/** Predicts a container's behaviour. `profile` is its entry in the image table, if it has one. */
export function predictContainer(
  container: ContainerSpec,
  role: ContainerRole,
  isBatch: boolean,
  profile: ImageProfile | undefined,
): ContainerPrediction {
  const { command = [], args = [] } = container;
  // Without a `command`, `args` name the program to run, unless the image has an entrypoint or they start with a flag.
  const usesEntrypoint =
    command.length === 0 && (args.length === 0 || profile?.hasEntrypoint === true || args[0].startsWith("-"));
  const isBatchMain = role === "main" && isBatch;
  const argv = [...command, ...args];
  const isInteractiveShell = (container.stdin || container.tty) && isBareShell(argv);

  let prediction: ContainerPrediction;
  if (usesEntrypoint) prediction = predictEntrypoint(container, profile, isBatchMain);
  else if (isInteractiveShell) prediction = { run: FOREVER, ...IGNORES_SIGTERM };
  else prediction = predictCommand(argv, isBatchMain);
  if (!profile) return prediction;

  const runsImageDefaults = usesEntrypoint && args.length === 0 && hasDefaultConfig(container);
  // Keep the spread last to save memory. Properties after a spread would give every container's prediction a separate
  // V8 hidden class.
  return {
    user: profile.user ?? 0,
    ...(runsImageDefaults && profile.ports ? { ports: profile.ports } : {}),
    ...prediction,
  };
}

/**
 * Predicts a container whose command is not run, because an idle process stands in for it. Keeps the image's user and
 * ports from `prediction`.
 */
export const predictPlaceholder = (
  prediction: ContainerPrediction | undefined,
  isBatch: boolean,
): ContainerPrediction => ({
  user: prediction?.user,
  ports: prediction?.ports,
  run: isBatch ? SUCCESS : undefined,
  stopCode: isBatch ? SIGKILL_EXIT_CODE : 0,
});
