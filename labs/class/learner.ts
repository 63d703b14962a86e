/** One learner: a cluster, the lab in it, and the page that shows both. */

import { createLimiter } from "../../client/helpers/limiter.js";
import { createShutdownStack } from "../../client/helpers/shutdown-stack.js";
import { renderKubeconfig } from "../../client/kubeconfig/render.js";
import { urlHost } from "../../cluster/identity/certificate-names.js";
import { type Cluster, type ClusterOptions, startCluster } from "../../cluster/index.js";
import type { LauncherOptions } from "../../cluster/options/launcher-settings.js";
import { UserError } from "../../host/user-error.js";
import type { DiskLimit } from "../../simulation/files/disk-budget.js";
import type { ExamClock, Kit, LearnerRow } from "../../ui/protocol/class.js";
import { learnerToken } from "../../ui/protocol/class-tokens.js";
import type { FullStorage } from "../../ui/protocol/lab.js";
import { createClusterSite, pageToken } from "../../ui/server/index.js";
import type { PageSite } from "../../ui/server/site.js";
import { textsFor } from "../../ui/texts/class.js";
import type { Lab } from "../definition/format.js";
import { editorRoutes } from "../editor/routes.js";
import { clusterOptionsOf, LEARNER_LIMITS } from "../engine/cluster.js";
import { hasLeftStep, recordPass, restartStep } from "../engine/course.js";
import { type StepProgress, watchProgress } from "../engine/progress.js";
import { type LabRouteOptions, labRoutes, requestedLanguage, withLanguageRecording } from "../engine/routes.js";
import type { LabSession } from "../engine/session.js";
import type { Laptops } from "../laptop/laptops.js";
import { phrasesFor } from "../text/phrases.js";
import { type ClassAddress, isOnlyProxied } from "./address.js";
import { type ClassCourse, nextLabInClass } from "./allowed-labs.js";
import { createTerminalGate, describeWithheldExam, withProctor } from "./exam-site.js";
import { watchStorage } from "./full-storage.js";
import { clampCount, type Lesson, openLesson, readLabFiles } from "./lesson.js";
import { createTerminalMirror } from "./mirror.js";
import type { LearnerName } from "./names.js";
import {
  describeLab,
  hasNotBegun,
  type Notebook,
  recordCheck,
  recordEnd,
  recordPassedSteps,
  recordStep,
} from "./notes.js";
import { startProctor, withAddedTime } from "./proctor.js";
import { withHelpRecording } from "./recording.js";
import { skipStep } from "./skip.js";
import { withTeacherHints } from "./teacher-hints.js";
import { viewTasks } from "./teacher-tasks.js";
import { withDiagnosisKey, withholdCauses, withholdsHelp } from "./withheld-causes.js";

export interface Learner {
  /** The token that grants access to this learner's page only. */
  readonly token: string;
  readonly port: number;
  readonly kubeconfig: string;
  readonly lab: Lab;
  /**
   * Returns the learner's page. Hints and solutions that the teacher opens are neither counted nor shown to the
   * learner.
   */
  site(isTeacher: boolean): PageSite;
  /** Returns undefined if the lab is not an exam. */
  clock(): ExamClock | undefined;
  /** Ends the lab if it is an exam that the learner has begun, and records the result. */
  finishExam(): Promise<void>;
  status(): Pick<LearnerRow, "isResetting" | "fullStorage">;
  /** Brings the cluster back to the beginning of the current step. Refuses if `step` is the index of another one. */
  reset(step?: number): Promise<void>;
  /** Moves the learner past the step with this index, which must be the current one. */
  skip(step: number): Promise<void>;
  stop(): Promise<void>;
}

/** The settings for starting one learner's cluster and lab. */
export interface LearnerSeat {
  readonly learner: LearnerName;
  readonly folder: string;
  readonly address: ClassAddress;
  /** The cluster's port, or 0 for any free port. */
  readonly port: number;
  readonly pace: ClusterOptions["pace"];
  readonly diskLimit: DiskLimit;
  readonly log?: ClusterOptions["log"];
  readonly lesson: Lesson;
  /** The class's round number, which increases each time the class changes or restarts its lab. */
  readonly round: number;
  /** Stores the learner's progress for the teacher's board, outside the cluster. */
  readonly notebook: Notebook;
  /** The simulated machines behind the terminals. Undefined if learners have no terminals. */
  readonly laptops: Laptops | undefined;
  readonly course: ClassCourse;
  /** Returns the URL of the page that a token opens; undefined before the pages are served. */
  link(token: string): string | undefined;
}

export async function startLearner(seat: LearnerSeat): Promise<Learner> {
  const { folder, address, port, pace, log, link } = seat;
  // The token is derived from the running cluster, so `page` reads it lazily.
  let token = "";
  const { lesson, wrapControlRoutes } = withholdCauses(seat.lesson, seat.course);
  const options: LauncherOptions = {
    state: folder,
    host: address.bindAddress,
    san: [address.host],
    port,
    pace,
    log,
    ...clusterOptionsOf(seat.lesson.lab, { wrapControlRoutes, sharedDisk: seat.diskLimit }),
    ...LEARNER_LIMITS,
    page: () => link(token),
  };
  const cluster = await startCluster(options);
  token = learnerToken(pageToken(cluster));
  try {
    const { course, notebook } = seat;
    const isWithheld = lesson.lab.exam && course.isExamWithheld && hasNotBegun(notebook.current);
    return await (isWithheld ? withholdExam : attachLab)(cluster, token, { ...seat, lesson });
  } catch (error) {
    try {
      await seat.laptops?.close(seat.learner);
    } finally {
      await cluster.stop();
    }
    throw error;
  }
}

const kubeconfigOf = ({ port, ca, token }: Cluster, { host }: ClassAddress): string =>
  renderKubeconfig({ server: `https://${urlHost(host)}:${port}`, ca, token });

/** Serves a page without the exam. Nothing of the exam is set up, so the cluster and the files cannot give it away. */
async function withholdExam(
  cluster: Cluster,
  token: string,
  { address, lesson: { lab, language, isLanguageSet }, round, notebook }: LearnerSeat,
): Promise<Learner> {
  await notebook.save((notes) => ({ ...notes, lab: describeLab(lab), round, isWithheld: true }));
  const exam = (): Lab => withAddedTime(lab, notebook.current);
  const site = createClusterSite(cluster, {
    "GET lab": (query) => ({ ...describeWithheldExam(exam(), requestedLanguage(query) ?? language), isLanguageSet }),
  });
  return {
    token,
    port: cluster.port,
    kubeconfig: kubeconfigOf(cluster, address),
    lab,
    site: () => site,
    clock: () => ({
      state: "withheld",
      minutesLeft: Math.ceil(exam().minutes),
      addedMinutes: notebook.current.addedMinutes,
    }),
    finishExam: async () => {},
    status: () => ({}),
    reset: () => Promise.reject(new UserError("the exam is withheld")),
    skip: () => Promise.reject(new UserError("the exam is withheld")),
    stop() {
      site.stop();
      return cluster.stop();
    },
  };
}

function recordProgress(notebook: Notebook, { step, passedSteps, begun }: StepProgress, stepCount: number): void {
  void notebook.change((notes, now) => {
    const atStep = recordStep(notes, { step: clampCount(step, stepCount), begun: clampCount(begun) }, now);
    return recordEnd(notes, recordPassedSteps(atStep, clampCount(passedSteps, stepCount)), now);
  });
}

/**
 * Starts or resumes the lab in a running cluster, mirrors its progress into the notebook, and builds the learner's and
 * the teacher's versions of the page.
 */
async function attachLab(
  cluster: Cluster,
  token: string,
  { learner, folder, address, lesson, round, notebook, laptops, course, link, diskLimit }: LearnerSeat,
): Promise<Learner> {
  // The terminal follows the language that the learner chooses on the page.
  let { language } = lesson;
  const areCausesWithheld = (): boolean => lesson.lab.exam !== undefined && withholdsHelp(course);
  const laptop = laptops?.open({
    learner,
    cluster,
    lab: lesson.lab,
    language: () => language,
    areCausesWithheld,
    findFullStorage: () => findFullStorage(language),
    resetStep,
  });
  const terminalFolders = laptop?.limitedFolders ?? [];
  const storage = watchStorage({ informers: cluster.informers, folder, budgetBytes: diskLimit.bytes, terminalFolders });
  function findFullStorage(inLanguage: string): FullStorage[] {
    storage.refresh();
    return storage.describe(inLanguage);
  }
  const loadStoredSession = await openLesson(cluster, folder, lesson, {
    home: laptop?.home,
    describeFullStorage(inLanguage) {
      storage.forget();
      return findFullStorage(inLanguage).flatMap(({ summary, places, advice }) => [summary, ...places, advice]);
    },
    onPrepare: () => notebook.save((notes) => ({ ...notes, isPreparing: true })),
  });
  const { steps, exam } = lesson.lab;
  const lab = describeLab(lesson.lab);
  await notebook.save((notes) => ({ ...notes, lab, round, isPreparing: undefined }));

  const resumed = await loadStoredSession();
  // The learner's page reads the cluster, so copy a passed check that only the notes have.
  if ((notebook.current.passedSteps ?? 0) > resumed.progress.step) await recordPass(resumed);

  const gate = createTerminalGate();
  const isServed = (): boolean => link(token) !== undefined;
  const proctor =
    exam &&
    (await startProctor({ cluster, notebook, loadSession: loadStoredSession, isServed, onScoring: gate.setClosed }));
  const loadSession = proctor?.loadSession ?? loadStoredSession;
  const unsubscribe = watchProgress(cluster, (progress) => recordProgress(notebook, progress, steps.length));

  const inTurn = createLimiter();
  let isResetting = false;
  const restartSessionStep = async (current: LabSession): Promise<LabSession> => {
    if (proctor?.clock().state === "scoring") throw new UserError(phrasesFor({ language }).isScoring);
    isResetting = true;
    const restarted = await restartStep(current).finally(() => {
      isResetting = false;
    });
    storage.forget();
    storage.refresh();
    await laptop?.restoreKubeconfig();
    return restarted;
  };
  function resetStep(step?: number): Promise<void> {
    return inTurn(async () => {
      const session = await loadSession();
      if (hasLeftStep(session, step)) throw new UserError(textsFor(lesson.language).hasLeftStep);
      recordProgress(notebook, (await restartSessionStep(session)).progress, steps.length);
    });
  }

  const kubeconfig = kubeconfigOf(cluster, address);
  const routeOptions: LabRouteOptions = {
    loadSession,
    reset: restartSessionStep,
    inTurn,
    findFullStorage,
    isLanguageSet: lesson.isLanguageSet,
    startedBy: () => (course.isSelfPaced ? "classPage" : undefined),
    findNextLab: async () => nextLabInClass(notebook.current, course),
    hasTerminal: laptop !== undefined,
    skippedSteps: () => notebook.current.skippedSteps,
    onChecked: (missing, printed) =>
      notebook.change((notes, now) => ({ ...recordCheck(notes, missing, now), printed: printed || undefined })),
  };
  const clusterSite = createClusterSite(cluster, {
    ...labRoutes(routeOptions),
    ...(laptop && editorRoutes(resumed, laptop.folder)),
    "GET kit": async (): Promise<Kit> => ({
      learner: learner.name,
      kubeconfig,
      ...(isOnlyProxied(address, link(token)) && { isUnreachable: true }),
      files: await readLabFiles(lesson.lab),
      language: lesson.language,
      terminal: laptop !== undefined,
    }),
  });
  const site = { ...clusterSite, terminals: laptop?.terminals };
  const learnerRoutes = withLanguageRecording(withHelpRecording(site.routes, notebook, loadSession), (chosen) => {
    language = chosen;
  });
  const mirror = createTerminalMirror();
  const learnerSite: PageSite = {
    ...site,
    routes: learnerRoutes,
    terminals: laptop && ((socket) => laptop.terminals(socket, mirror.observe())),
  };
  const view = exam ? viewTasks(site.routes, routeOptions) : { routes: site.routes, loadSession };
  const teacherSite: PageSite = {
    ...site,
    cluster: withDiagnosisKey(cluster, lesson),
    routes: {
      ...withTeacherHints(view.routes, view.loadSession),
      "GET mirror": (query) => mirror.read(Number(query.get("terminal")), Number(query.get("from"))),
    },
  };

  const shutdown = createShutdownStack();
  shutdown.add(() => cluster.stop());
  shutdown.add(() => laptops?.close(learner));
  shutdown.add(site.stop);
  shutdown.add(unsubscribe);
  shutdown.add(() => proctor?.stop());
  return {
    token,
    port: cluster.port,
    kubeconfig,
    lab: lesson.lab,
    site(isTeacher) {
      const visited = isTeacher ? teacherSite : learnerSite;
      return proctor ? withProctor(visited, { proctor, notebook, course, gate, language, isTeacher }) : visited;
    },
    clock: () => proctor?.clock(),
    finishExam: async () => proctor?.endIfBegun(),
    status: () => ({
      isResetting,
      fullStorage: findFullStorage(lesson.language).map(({ summary, places, adviceForTeacher }) =>
        [summary, ...places.slice(0, 1).map((place) => `${place}.`), adviceForTeacher].join(" "),
      ),
    }),
    reset: resetStep,
    skip: (step) => inTurn(() => skipStep(step, { notebook, loadSession, reset: restartSessionStep })),
    stop: shutdown.unwind,
  };
}
