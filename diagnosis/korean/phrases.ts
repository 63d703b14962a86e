import { KOREAN_BUILT_INS } from "./built-ins.js";
import { KOREAN_CHANGES } from "./changes.js";
import { KOREAN_DATA } from "./data.js";
import { KOREAN_EVERYDAY } from "./everyday.js";
import { KOREAN_FAULTS } from "./faults.js";
import { KOREAN_FINDINGS } from "./findings.js";
import { KOREAN_INJECTED } from "./injected.js";
import { KOREAN_NETWORK } from "./network.js";
import { KOREAN_OWNERS } from "./owners.js";
import { KOREAN_PODS } from "./pods.js";
import { REAL_PROGRAMS } from "./real-programs.js";
import { KOREAN_REFERENCES } from "./references.js";
import { KOREAN_REFUSALS } from "./refusals.js";
import { KOREAN_SCHEDULING } from "./scheduling.js";
import { KOREAN_SENTENCES } from "./sentences.js";
import { KOREAN_STORAGE } from "./storage.js";
import { KOREAN_SYMPTOMS } from "./symptoms.js";
import { KOREAN_UPDATES } from "./updates.js";
import { KOREAN_VOLUMES } from "./volumes.js";
import { KOREAN_WORKLOADS } from "./workloads.js";

/**
 * Korean translations, keyed by English template. An `unblocks` phrase is a conditional clause ("-면"), which `continues
 * when` completes. Terms are those of the Korean documentation of Kubernetes. After a value, write a particle as 은(는)
 * or (으)로: `resolveParticles` chooses its form.
 */
export const KOREAN: Readonly<Record<string, string>> = {
  ...REAL_PROGRAMS,
  ...KOREAN_BUILT_INS,
  ...KOREAN_CHANGES,
  ...KOREAN_DATA,
  ...KOREAN_EVERYDAY,
  ...KOREAN_FAULTS,
  ...KOREAN_FINDINGS,
  ...KOREAN_INJECTED,
  ...KOREAN_NETWORK,
  ...KOREAN_OWNERS,
  ...KOREAN_PODS,
  ...KOREAN_REFERENCES,
  ...KOREAN_REFUSALS,
  ...KOREAN_SCHEDULING,
  ...KOREAN_SENTENCES,
  ...KOREAN_SYMPTOMS,
  ...KOREAN_STORAGE,
  ...KOREAN_UPDATES,
  ...KOREAN_VOLUMES,
  ...KOREAN_WORKLOADS,
};
