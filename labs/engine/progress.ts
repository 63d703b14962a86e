/** Stores the learner's progress in the cluster, so that it survives restarts and is included in snapshots. */

import { CONFIG_MAPS } from "../../api/kinds/resources.js";
import type { ConfigMap } from "../../api/kinds/schema/api/core.v1.js";
import { type ClusterApi, requireSuccess } from "../../client/remote/cluster-api.js";
import type { Cluster } from "../../cluster/index.js";
import { UserError } from "../../host/user-error.js";
import { type Lab, labReference } from "../definition/format.js";

export interface Progress {
  /** The lab's name, or its folder if it is not one of mockube's. */
  readonly lab: string;
  /** The zero-based index of the current step, or the number of steps once all are done. */
  readonly step: number;
  /** The number of steps whose check has passed. Neither a reset nor a later failure lowers it. */
  readonly passedSteps: number;
  /** The indexes of the exam tasks whose setup commands have run. */
  readonly prepared: readonly number[];
  /** When the step was last started or reset, in milliseconds since the epoch. */
  readonly begun: number;
  /** Equals `begun` if the last check since then has passed. */
  readonly passedAttempt?: number;
  /** The number of hints opened in the current step. */
  readonly hints: number;
  /** Overrides whether the page shows causes, until a step begins or is reset. */
  readonly causes?: "hidden" | "shown" | undefined;
  /** Why the current step's setup failed, if the lab has gone on regardless. */
  readonly setupFailure?: string | undefined;
  readonly language: string;
  /** The folder with the learner's files. */
  readonly desk: string;
  /** When the lab started, in milliseconds since the epoch. */
  readonly started: number;
  /** When the exam ended; 0 while it runs. */
  readonly finished: number;
  /** The result of a finished exam. */
  readonly score?: ExamScore;
}

/** The indexes of each exam task's failed checks, or undefined for a task that was never started. */
export type ExamScore = readonly (readonly number[] | undefined)[];

/** Replaces the index of a check that the sandbox could not run. */
export const UNCHECKED = -1;

const parseIndexes = (text: string): number[] => text.split(",").filter(Boolean).map(Number);

const NOT_BEGUN = "-";
/**
 * Serializes a score, with ";" between tasks and "," between the indexes of failed checks. For example, `;0,2;-` means
 * that the first task was solved, the second failed checks 0 and 2, and the third was never started.
 */
const formatScore = (score: ExamScore): string => score.map((failed) => failed?.join(",") ?? NOT_BEGUN).join(";");
const parseScore = (text: string): ExamScore =>
  text.split(";").map((failed) => (failed === NOT_BEGUN ? undefined : parseIndexes(failed)));

export const initialProgress = (lab: Lab, desk: string, language: string): Progress => ({
  lab: labReference(lab),
  step: 0,
  passedSteps: 0,
  prepared: [],
  begun: Date.now(),
  hints: 0,
  language,
  desk,
  started: Date.now(),
  finished: 0,
});

const COLLECTION_PATH = "/api/v1/namespaces/kube-system/configmaps";
const CONFIG_MAP_NAME = "mockube-lab";
/** The key of the progress in the cluster's store. */
export const PROGRESS_KEY = `/registry/configmaps/kube-system/${CONFIG_MAP_NAME}`;
const SNAPSHOT = "lab-step";
/** Caps the step number. Learners can edit the ConfigMap, so its values must not cause huge allocations. */
const MAX_STEPS = 1000;

export async function loadProgress(api: ClusterApi): Promise<Progress> {
  const { code, body } = await api.request("GET", `${COLLECTION_PATH}/${CONFIG_MAP_NAME}`);
  if (code === 404)
    throw new UserError(
      "no lab has been started in this cluster: see `mockube lab list`, and start one with `mockube lab start NAME`",
    );
  return parseProgress((await requireSuccess(Promise.resolve({ code, body }))).data);
}

function parsePreparedTasks(data: Readonly<Record<string, string>>): number[] {
  if (data.prepared !== undefined) return parseIndexes(data.prepared);
  // In progress that was stored without `prepared`, the tasks were prepared in order, up to the current one.
  const count = Math.min(Number(data.step) + 1, MAX_STEPS);
  return Array.from({ length: count }, (_, i) => i);
}

function parseProgress(data: Readonly<Record<string, string>>): Progress {
  return {
    lab: data.lab,
    step: Number(data.step),
    passedSteps: Number(data.passedSteps) || 0,
    prepared: parsePreparedTasks(data),
    begun: Number(data.begun),
    ...(data.passedAttempt ? { passedAttempt: Number(data.passedAttempt) } : {}),
    hints: Number(data.hints),
    ...(data.causes === "hidden" || data.causes === "shown" ? { causes: data.causes } : {}),
    ...(data.setupFailure ? { setupFailure: data.setupFailure } : {}),
    language: data.language,
    desk: data.desk,
    started: Number(data.started),
    finished: Number(data.finished),
    ...(data.score === undefined ? {} : { score: parseScore(data.score) }),
  };
}

export const hasPassedLastCheck = ({ passedAttempt, begun }: Progress): boolean => passedAttempt === begun;

export type StepProgress = Pick<Progress, "step" | "passedSteps" | "begun"> & { readonly isExamOver?: boolean };

export function stepProgressOf({ data }: Pick<ConfigMap, "data">): StepProgress {
  const { step, passedSteps = 0, begun, score } = data ?? {};
  return {
    step: Number(step),
    passedSteps: Number(passedSteps),
    begun: Number(begun),
    isExamOver: score !== undefined,
  };
}

const isProgressConfigMap = ({ metadata }: ConfigMap): boolean =>
  metadata.namespace === "kube-system" && metadata.name === CONFIG_MAP_NAME;

/** Calls `onProgress` with the progress, and again whenever it changes. Returns a function that stops watching. */
export function watchProgress(
  { informers }: Pick<Cluster, "informers">,
  onProgress: (progress: StepProgress) => void,
): () => void {
  const onConfigMap = (configMap: ConfigMap): void => {
    if (isProgressConfigMap(configMap)) onProgress(stepProgressOf(configMap));
  };
  return informers.informer(CONFIG_MAPS).handle({ add: onConfigMap, update: onConfigMap });
}

export async function saveProgress(api: ClusterApi, { score, setupFailure, ...progress }: Progress): Promise<void> {
  const data = Object.fromEntries(Object.entries(progress).map(([name, value]) => [name, String(value)]));
  // Always apply this field, or a value that `saveProgressFields` wrote would stay.
  data.causes = progress.causes ?? "";
  if (setupFailure) data.setupFailure = setupFailure;
  if (score) data.score = formatScore(score);
  const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: CONFIG_MAP_NAME }, data };
  await requireSuccess(
    api.request(
      "PATCH",
      `${COLLECTION_PATH}/${CONFIG_MAP_NAME}?fieldManager=mockube-lab&force=true`,
      object,
      "application/apply-patch+yaml",
    ),
  );
}

/** Saves only some fields, because another page or terminal may have changed the others in the meantime. */
export async function saveProgressFields(
  api: ClusterApi,
  data: { readonly passedSteps?: string; readonly passedAttempt?: string; readonly causes?: Progress["causes"] },
): Promise<void> {
  await requireSuccess(
    api.request("PATCH", `${COLLECTION_PATH}/${CONFIG_MAP_NAME}`, { data }, "application/merge-patch+json"),
  );
}

/**
 * Saves the progress again when a learner deletes it, as with `kubectl delete configmaps --all -A`. Returns a function
 * that waits until it is saved.
 */
export function restoreProgressOnDelete(
  { informers }: Pick<Cluster, "informers">,
  api: ClusterApi,
): () => Promise<void> {
  let saved = Promise.resolve();
  informers.informer(CONFIG_MAPS).handle({
    delete(object) {
      if (!isProgressConfigMap(object)) return;
      // Ignore a failure to save. The next read of the progress then reports that no lab has been started.
      saved = saveProgress(api, parseProgress(object.data ?? {})).catch(() => {});
    },
  });
  return () => saved;
}

/** Creates the snapshot to which `reset` returns. */
export async function snapshotStep(api: ClusterApi): Promise<void> {
  await api.request("DELETE", `/mockube/snapshots?name=${SNAPSHOT}`);
  await requireSuccess(api.request("POST", `/mockube/snapshots?name=${SNAPSHOT}`));
}

/** Whether the step's snapshot exists. It can be missing if the process was killed while starting the step. */
export async function hasStepSnapshot(api: ClusterApi): Promise<boolean> {
  const { snapshots } = await requireSuccess(api.request("GET", "/mockube/snapshots"));
  return snapshots.some(({ name }: { name: string }) => name === SNAPSHOT);
}

export async function restoreStep(api: ClusterApi): Promise<void> {
  await requireSuccess(api.request("POST", `/mockube/snapshots/restore?name=${SNAPSHOT}`));
}
