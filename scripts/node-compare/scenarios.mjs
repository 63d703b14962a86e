// Generates scenarios. Each depends only on its seed and index.
import {
  earlyEnd,
  failingPostStart,
  graceExpires,
  interruption,
  preStop,
  slowPostStart,
  terminationOrder,
} from "./endings.mjs";
import { choices, flatSteps, stepsFor } from "./parts.mjs";
import { probeAddress, probeKills, readiness, slowAnswer, slowStartup } from "./probes.mjs";
import { imageChange, initRestart, restart, restartAll, sidecarExits, sidecarOutlives } from "./restarts.mjs";
import { claim, configMapUpdate, lateConfigMap, statefulSet } from "./volumes.mjs";

/** Families take turns, so that a short recording covers all of them. Those with many variants appear twice. */
const FAMILIES = [
  restart,
  readiness,
  terminationOrder,
  imageChange,
  probeKills,
  statefulSet,
  earlyEnd,
  restartAll,
  claim,
  failingPostStart,
  slowStartup,
  configMapUpdate,
  preStop,
  initRestart,
  sidecarOutlives,
  probeAddress,
  graceExpires,
  slowPostStart,
  lateConfigMap,
  sidecarExits,
  restart,
  probeKills,
  earlyEnd,
  interruption,
  slowAnswer,
];

export function generate(seed, index) {
  const id = `s${seed}-${index}`;
  const family = FAMILIES[index % FAMILIES.length];
  const steps = flatSteps(family(choices(id), stepsFor(id)));
  // As it is read back from a recording, without undefined fields
  return JSON.parse(JSON.stringify({ id, family: family.name, steps }));
}
