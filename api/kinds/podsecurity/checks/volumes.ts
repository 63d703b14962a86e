/**
 * The Pod Security check that limits the volume types of a restricted pod. Source: pod-security-admission
 * policy/check_restrictedVolumes.go.
 */
import type { Volume } from "../../schema/api/core.v1.js";
import { formatNames, joinQuoted, type PodSecurityCheck, plural, sortedUnique } from "../pod.js";

const ALLOWED = [
  "configMap",
  "csi",
  "downwardAPI",
  "emptyDir",
  "ephemeral",
  "image",
  "persistentVolumeClaim",
  "projected",
  "secret",
] as const;

/** Returns a volume's source type, which is its only field other than `name`. */
const typeOf = ({ name: _, ...sources }: Volume): string => Object.keys(sources)[0] ?? "unknown";

export const restrictedVolumes: PodSecurityCheck = ({ spec }) => {
  const violating = (spec.volumes ?? []).filter((volume) => !ALLOWED.some((source) => volume[source]));
  if (violating.length === 0) return undefined;
  const types = sortedUnique(violating.map(typeOf));
  const names = violating.map(({ name }) => name);
  const verb = names.length === 1 ? "uses" : "use";
  return {
    reason: "restricted volume types",
    detail: `${formatNames("volume", names)} ${verb} ${plural("restricted volume type", types)} ${joinQuoted(types)}`,
  };
};
