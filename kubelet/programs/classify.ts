import { posix } from "node:path";
import type { PodSpec } from "../../api/kinds/schema/api/core.v1.js";
import type { CommandContext, Containers, ProgramActivity } from "../../containers/container.js";
import { isQuiet, succeedsWithin } from "../command.js";
import { resolveImage } from "../identity.js";
import { hasDefaultConfig } from "../ports.js";
import { type ContainerRuntime, type ContainerSpec, PROBE_FIELDS, type Probe } from "../runtime-manager/runtime.js";
import type { LaunchConfig } from "./types.js";

/**
 * Whether a probe's result is known without running it. An image with its default configuration answers HTTP at `/`,
 * and a command that only sleeps (`isSilent`) listens on no port.
 */
const isResultPredictable = (container: ContainerSpec, probe: Probe, isSilent: boolean): boolean => {
  if (probe.exec) return succeedsWithin(probe.exec.command ?? [], probe.timeoutSeconds || 1);
  if (isSilent) return true;

  const { path = "/", scheme = "HTTP" } = probe.httpGet ?? {};
  const isDefaultProbe = !probe.grpc && path === "/" && scheme === "HTTP";
  const runsImageCommand = !container.command && !container.args;
  return isDefaultProbe && runsImageCommand && hasDefaultConfig(container);
};

/** Whether any probe needs the container's program to run. */
const needsRealProbe = (container: ContainerSpec, isSilent: boolean): boolean =>
  Object.values(PROBE_FIELDS).some((type) => {
    const probe = container[type];
    return probe !== undefined && !isResultPredictable(container, probe, isSilent);
  });

/**
 * Whether the container is predicted to exit immediately, or to exit later and not be restarted. The program of such a
 * container must really run, so that it leaves a log.
 */
export const runsToCompletion = ({ prediction, spec }: ContainerRuntime, policy: string): boolean => {
  const { seconds = Number.POSITIVE_INFINITY } = prediction?.run ?? {};
  return seconds === 0 || (Number.isFinite(seconds) && (spec.restartPolicy ?? policy) !== "Always");
};

/** The security settings that can prevent the container from writing files; undefined for most containers. */
function findWriteRestriction(
  pod: Pick<PodSpec, "securityContext" | "volumes">,
  { securityContext, volumeMounts = [] }: ContainerSpec,
): CommandContext["writeRestriction"] {
  const uid = securityContext?.runAsUser ?? pod.securityContext?.runAsUser;
  const isRootReadOnly = securityContext?.readOnlyRootFilesystem === true;
  if (!uid && !isRootReadOnly) return undefined;
  const isEmptyDir = (name: string): boolean =>
    pod.volumes?.some((volume) => volume.name === name && volume.emptyDir !== undefined) === true;
  const writableMounts = volumeMounts.filter(({ name, readOnly }) => !readOnly && isEmptyDir(name));
  return { uid, isRootReadOnly, writablePaths: writableMounts.map(({ mountPath }) => mountPath) };
}

/**
 * Whether a volume is mounted inside a read-only emptyDir mount. That works only if the inner mount point already
 * exists, which is found out by starting the container.
 */
export const hasMountBelowReadOnly = (
  { volumes = [] }: Pick<PodSpec, "volumes">,
  { volumeMounts = [] }: ContainerSpec,
): boolean =>
  volumeMounts.some(
    (outer) =>
      outer.readOnly &&
      volumes.some(({ name, emptyDir }) => name === outer.name && emptyDir) &&
      volumeMounts.some((inner) => inner !== outer && inner.mountPath.startsWith(posix.join(outer.mountPath, "/"))),
  );

/**
 * Decides when a container's program starts: "acts" means immediately, "waits" means when a client or probe needs it,
 * and "none" means that the program is not simulated.
 */
export function classifyContainer(
  containers: Pick<Containers, "classifyCommand">,
  container: ContainerRuntime,
  pod: Pick<PodSpec, "restartPolicy" | "securityContext" | "volumes">,
  launchConfig: () => LaunchConfig,
): ProgramActivity {
  const { spec } = container;
  // The launch configuration has the command line with its `$(VAR)` references expanded.
  const hasReferences = [...(spec.command ?? []), ...(spec.args ?? [])].some((word) => word.includes("$("));
  const { command, args } = hasReferences ? launchConfig() : spec;
  const commandContext = { volumeMounts: spec.volumeMounts, writeRestriction: findWriteRestriction(pod, spec) };
  const activity = containers.classifyCommand(
    resolveImage(spec.image ?? "").canonicalName,
    command,
    args,
    commandContext,
  );
  if (activity === "none") return activity;

  const isSilent = isQuiet([...(command ?? []), ...(args ?? [])]);
  if (needsRealProbe(spec, isSilent)) return "acts";
  if (isSilent) return "waits";
  return runsToCompletion(container, pod.restartPolicy ?? "Always") ? "acts" : activity;
}
