/**
 * Runs a class in one process, with a cluster per learner and a single port for all web pages. A round is one run of a
 * lab by the whole class. The roster is the file that keeps the names, ports and current round across restarts. The
 * board is the teacher's overview page.
 */
import { randomBytes } from "node:crypto";
import path from "node:path";
import { createLimiter } from "../../client/helpers/limiter.js";
import { urlHost } from "../../cluster/identity/certificate-names.js";
import type { ClusterOptions } from "../../cluster/index.js";
import { lockFolder } from "../../cluster/state/folder-lock.js";
import { makeFolder, removeEmptyFolders } from "../../cluster/state/make-folder.js";
import { UserError } from "../../host/user-error.js";
import type { DiskLimit } from "../../simulation/files/disk-budget.js";
import { boardToken } from "../../ui/protocol/class-tokens.js";
import { type PageServer, startPageServer } from "../../ui/server/server.js";
import { absoluteEntry, BUILT_IN, type Catalog, findSavedLab, readCatalog } from "../definition/catalog.js";
import { findLab, type Lab, labReference } from "../definition/format.js";
import type { ClusterBug } from "../engine/supervisor.js";
import { createLaptops } from "../laptop/laptops.js";
import type { OpenSandbox } from "../sandbox/types.js";
import { phrasesFor } from "../text/phrases.js";
import type { ClassAddress } from "./address.js";
import type { ClassCourse, ClassRules } from "./allowed-labs.js";
import { boardRoutes } from "./board.js";
import { createClassroom } from "./classroom.js";
import { deriveJoinCodes } from "./codes.js";
import { migrateNames } from "./earlier-names.js";
import { type ClassRound, type Enrollment, enroll, type LearnerAccess } from "./enrollment.js";
import {
  describeLeftOut,
  findLeftOut,
  learnerFolder,
  listLearnerIds,
  readKnownLearners,
  recordOwner,
} from "./known-learners.js";
import type { LearnerSeat } from "./learner.js";
import type { Lesson } from "./lesson.js";
import { createCheckLimiter, DEFAULT_DISK_LIMIT } from "./limits.js";
import type { NameCells } from "./list/index.js";
import { describeLostFiles } from "./lost-files.js";
import { assignLearnerIds, describeRenames, type KnownLearner, type LearnerName } from "./names.js";
import { assertPortsUsable, assignPorts } from "./ports.js";
import { resumeRequest } from "./request.js";
import { type Roster, readRoster, writeRoster } from "./roster.js";
import { createSiteFinder } from "./sites.js";

interface ClassSettings extends Pick<Lesson, "onSetupWarning" | "onSetupProgress"> {
  readonly folder: string;
  readonly address: ClassAddress;
  /** The URL of a proxy in front of the web pages, which the links then use. */
  readonly publicUrl?: URL;
  /** The learners' names. If `names`, `lab`, `labs`, `port` or `diskLimit` is omitted, its value from the previous run is used. */
  readonly names?: readonly string[];
  /** The student number of each of `names`. */
  readonly studentIds?: readonly string[];
  /** The cells from which each of `names` was read. */
  readonly nameCells?: readonly NameCells[];
  readonly lab?: string;
  readonly labs?: readonly string[];
  readonly port?: number;
  /** The bytes that the pods of each learner may store on the disk. */
  readonly diskLimit?: number;
  /** Restarts the lab. Links and kubeconfigs stay valid. */
  readonly again?: boolean;
  /** Withholds exams and their solutions, unless an earlier start has. From then on, the teacher's board decides. */
  readonly withhold?: boolean;
  readonly language: string;
  readonly isLanguageSet?: boolean;
  readonly pace: ClusterOptions["pace"];
  /** Creates the sandboxes for kubectl. Without it, the pages have no terminals. */
  readonly openSandbox?: OpenSandbox;
  /** Why there is no `openSandbox`. */
  readonly sandboxProblem?: string;
  /** Called with the number of learners' clusters that are ready. */
  readonly onProgress?: (readyCount: number, total: number) => void;
  readonly onBug?: (learnerName: string, bug: ClusterBug) => void;
  /** Called the first time that the limit refuses a write of this learner's. */
  readonly onDiskLimit?: (learnerName: string, limit: number) => void;
}

export interface LearnerLinks extends LearnerName, Pick<LearnerAccess, "port" | "kubeconfig"> {
  readonly link: string;
  /** The short code that the learner enters on the join page. */
  readonly code: string;
}

export interface LabClass extends Pick<Catalog, "problems"> {
  /** The lab with which the class opened. */
  readonly lab: Lab;
  /** The URL of the join page, where learners enter their codes. */
  readonly url: string;
  /** The same without a proxy. */
  readonly directUrl: string;
  /** The link to the teacher's board. */
  readonly boardLink: string;
  readonly learners: readonly LearnerLinks[];
  /** The IDs of the learners of earlier runs who are not in the list. */
  readonly leftOutIds: readonly string[];
  /** Learners whose cluster did not start, and why. */
  readonly failed: readonly { readonly name: string; readonly error: Error }[];
  stop(): Promise<void>;
}

/**
 * How many clusters start at once. Starting all of them together would block the event loop, so Ctrl-C would not work.
 */
const MAX_CONCURRENT_STARTS = 16;
/**
 * How many learners' setup commands run at once. More setups than checks may run together, because setups mostly wait
 * for pods, and no learner is working yet.
 */
const MAX_CONCURRENT_SETUPS = 8;

/** Returns the requested lab, or else the one that the class already works on. Changing the lab needs `again`. */
async function chooseLab(
  lab: Lab | undefined,
  again: boolean | undefined,
  roster: Roster | undefined,
  offered: readonly Lab[],
): Promise<Lab> {
  if (!lab) return roster ? findSavedLab(roster.lab, offered) : offered[0];
  if (!roster || again) return lab;
  const current = await findSavedLab(roster.lab, offered).catch(() => undefined);
  if (current?.folder === lab.folder) return lab;
  // The same command resumes a class that has moved on to other labs.
  if (current && roster.request?.lab === labReference(lab)) return current;
  throw new UserError(
    `this class is working on ${roster.lab}. Leave out --lab to resume it. Use --again to start ${lab.name} instead and discard the learners' work, or another --state for a separate class`,
  );
}

/** Chooses the class's lab and its list of labs. A lab that is not in the list is put first, and stays in it. */
async function chooseLabs(settings: ClassSettings, roster: Roster | undefined) {
  const listed = settings.labs?.map(absoluteEntry) ?? roster?.labs ?? [BUILT_IN];
  const catalog = await readCatalog(listed);
  const { lab: wanted, again } = settings;
  const requested =
    wanted === undefined ? undefined : (catalog.labs.find(({ name }) => name === wanted) ?? (await findLab(wanted)));
  const lab = await chooseLab(requested, again, roster, catalog.labs);
  if (catalog.labs.some(({ folder }) => folder === lab.folder)) return { lab, requested, entries: listed, ...catalog };
  const entries = [...new Set([labReference(lab), ...listed])];
  return { lab, requested, entries, ...(await readCatalog(entries)) };
}

/** Without a sandbox, leaves out the labs that need one. Throws if the class's own lab does. */
function keepRunnableLabs(settings: ClassSettings, { lab, labs, problems }: Catalog & { readonly lab: Lab }): Catalog {
  const { openSandbox, sandboxProblem = "this class has no terminals" } = settings;
  if (openSandbox) return { labs, problems };
  const refusal = ({ name }: Lab): string[] => [phrasesFor(settings).needsSandbox(name, sandboxProblem)];
  if (lab.sandbox) throw new UserError(refusal(lab));
  return {
    labs: labs.filter(({ sandbox }) => !sandbox),
    problems: [...problems, ...labs.filter(({ sandbox }) => sandbox).map(refusal)],
  };
}

function diskLimitOf({ name }: LearnerName, { diskLimit = DEFAULT_DISK_LIMIT, onDiskLimit }: ClassSettings): DiskLimit {
  let isReported = false;
  return {
    bytes: diskLimit,
    onReached() {
      if (!isReported) onDiskLimit?.(name, diskLimit);
      isReported = true;
    },
  };
}

/** Matches the given list, or else that of the previous run, with the learners that the class already has. */
async function readLearners(settings: ClassSettings, roster: Roster | undefined) {
  const { names = [], studentIds } = (settings.names ? settings : roster) ?? {};
  if (names.length === 0)
    throw new UserError("specify the learners by number, as in --learners 30, or by name, as in --names ana,ben");
  const known = await readKnownLearners(settings.folder, roster);
  const migrated = settings.names ? migrateNames(known, names, settings.nameCells) : known;
  const learnerNames = assignLearnerIds(names, studentIds, migrated, roster);
  const leftOut = findLeftOut(settings.folder, known, learnerNames);
  const listChanges = settings.names ? [...describeRenames(learnerNames, known), ...describeLeftOut(leftOut)] : [];
  // Only the first list migrates names, or a student who joins later could inherit from a former one.
  const toKnown = ({ id, name, listed }: KnownLearner): KnownLearner => {
    const isNameExact = settings.names !== undefined || known.find((learner) => learner.id === id)?.isNameExact;
    return { id, name, listed, isNameExact };
  };
  return { names, studentIds, learnerNames, leftOut, listChanges, toKnown };
}

/** Enrolls the learners and starts their clusters. */
function enrollAll(
  settings: ClassSettings,
  learnerNames: readonly LearnerName[],
  clusterPorts: readonly (number | undefined)[],
  firstRound: ClassRound,
  shared: Pick<LearnerSeat, "link" | "course">,
): Promise<Enrollment[]> {
  const { folder, address, pace, again = false, onProgress, onBug, openSandbox } = settings;
  const homesFolder = path.join(folder, "homes");
  const laptops = openSandbox && createLaptops(homesFolder, openSandbox);
  const startLimiter = createLimiter(MAX_CONCURRENT_STARTS);
  let readyCount = 0;
  return Promise.all(
    learnerNames.map(async (learner, i) => {
      const folders = { folder: learnerFolder(folder, learner.id), home: path.join(homesFolder, learner.id) };
      const seat = { learner, ...folders, address, port: clusterPorts[i] ?? 0, pace, laptops, onBug, ...shared };
      const enrollment = await enroll({ ...seat, diskLimit: diskLimitOf(learner, settings) }, firstRound.number);
      await startLimiter(() => enrollment.join(firstRound, again));
      if (!enrollment.error) {
        readyCount++;
        onProgress?.(readyCount, learnerNames.length);
      }
      return enrollment;
    }),
  );
}

/** Starts a class. Throws UserError for invalid settings, StorageError for a folder in use, or a system error. */
export async function openClass(settings: ClassSettings): Promise<LabClass> {
  const { folder } = settings;
  const createdFolders = await makeFolder(folder);
  const learnerFolders = (await listLearnerIds(folder)).map((id) => learnerFolder(folder, id));
  const unlock = lockFolder(folder, [folder, ...learnerFolders]);
  try {
    const labClass = await openLockedClass(settings);
    return { ...labClass, stop: () => labClass.stop().finally(unlock) };
  } catch (error) {
    await removeEmptyFolders(createdFolders);
    unlock();
    throw error;
  }
}

async function openLockedClass(settings: ClassSettings): Promise<LabClass> {
  const { folder, address, publicUrl, language, isLanguageSet, again = false } = settings;
  const roster = await readRoster(folder);
  const { names, studentIds, learnerNames, leftOut, listChanges, toKnown } = await readLearners(settings, roster);
  const chosen = await chooseLabs(settings, roster).catch((error: unknown) => {
    if (!roster || settings.lab || settings.labs || !(error instanceof UserError)) throw error;
    throw new UserError([...error.lines, "if you have moved the class's labs, pass --labs with their new folder"]);
  });
  const { lab, entries } = chosen;
  const { labs, problems } = keepRunnableLabs(settings, chosen);
  const ports = await assignPorts(learnerNames, settings.port, roster, address.bindAddress);
  // This is the last refusal. Nothing may be written before it.
  await assertPortsUsable(learnerNames, ports, address.bindAddress);

  const limiters = { checkLimiter: createCheckLimiter(), setupLimiter: createLimiter(MAX_CONCURRENT_SETUPS) };
  const { onSetupWarning, onSetupProgress } = settings;
  const lesson = { lab, language, isLanguageSet, onSetupWarning, onSetupProgress, ...limiters };
  const firstRound = { number: (roster?.round ?? 0) + (again ? 1 : 0), lesson };
  const { request, withholding, notices } = resumeRequest(settings, chosen, roster);
  // Save the new round before any work is deleted, so that an interrupted start resumes with the new lab.
  if (roster && again)
    await writeRoster(folder, { ...roster, ...withholding, request, lab: labReference(lab), round: firstRound.number });

  let pageServer: PageServer | undefined;
  const directUrl = (): string => `http://${urlHost(address.host)}:${pageServer?.port}/`;
  const url = (): string => publicUrl?.href ?? directUrl();
  const link = (token: string): string | undefined => pageServer && `${url()}#${token}`;
  const course: ClassCourse = {
    labs,
    previousLab: roster?.lab,
    isSelfPaced: roster?.isSelfPaced ?? false,
    ...withholding,
  };
  const losses = learnerNames
    .filter(({ id }) => roster?.ports.some((saved) => saved.id === id))
    .flatMap(({ id, name }) => describeLostFiles(name, learnerFolder(folder, id)));
  await Promise.all([...learnerNames, ...leftOut].map((learner) => recordOwner(folder, toKnown(learner))));
  const diskLimit = settings.diskLimit ?? roster?.diskLimit;
  const allLearners = await enrollAll({ ...settings, diskLimit }, learnerNames, ports.clusters, firstRound, {
    link,
    course,
  });
  // `allLearners` has everyone. `started` and `learners` have only those whose cluster is running.
  const started = allLearners.flatMap((learner) => (learner.access ? { learner, ...learner.access } : []));
  const learners = started.map(({ learner }) => learner);
  const failed = allLearners.flatMap(({ name, error }) => (error ? { name, error } : []));

  const teacherToken = roster?.token ?? boardToken(randomBytes(24).toString("base64url"));
  // Learners who are not running this time keep their ports in the roster.
  const absentLearnerPorts = roster?.ports.filter(({ id }) => !learners.some((learner) => learner.id === id)) ?? [];
  const saveRoster = (lab: Lab, round: number, rules: ClassRules): Promise<void> =>
    writeRoster(folder, {
      token: teacherToken,
      port: pageServer?.port ?? ports.pages,
      lab: labReference(lab),
      labs: entries,
      request,
      round,
      isSelfPaced: rules.isSelfPaced,
      isExamWithheld: rules.isExamWithheld,
      areSolutionsWithheld: rules.areSolutionsWithheld,
      diskLimit,
      names,
      studentIds,
      ports: [
        ...absentLearnerPorts.map((learner) => ({ ...toKnown(learner), port: learner.port })),
        ...started.map(({ learner, port }) => ({ ...toKnown(learner), port })),
      ],
    });
  const classroom = createClassroom({ course, learners, firstRound, commit: saveRoster });
  const stop = (): Promise<void> => {
    pageServer?.close();
    return classroom.stop();
  };

  try {
    if (learners.length === 0) throw failed[0]?.error;
    const codes = deriveJoinCodes(started.map((entry) => entry.token));
    const routes = boardRoutes({ token: teacherToken, classroom, course, learners, allLearners, codes, url });
    const tokensByCode = new Map(codes.map((code, i) => [code, started[i].token]));
    // Listen only once the clusters are ready, because pages from the previous run reconnect immediately.
    pageServer = await startPageServer(
      address.bindAddress,
      ports.pages,
      createSiteFinder({
        token: teacherToken,
        board: { routes },
        classroom,
        course,
        learners: started,
        codes: tokensByCode,
      }),
      publicUrl,
    );
    await saveRoster(lab, firstRound.number, course);
    return {
      lab,
      problems: [...problems, ...[...notices, ...losses, ...listChanges].map((line) => [line])],
      leftOutIds: leftOut.map(({ id }) => id),
      url: url(),
      directUrl: directUrl(),
      boardLink: link(teacherToken) ?? "",
      learners: started.map(({ learner: { id, name }, token, port, kubeconfig }, i) => ({
        id,
        name,
        port,
        kubeconfig,
        link: link(token) ?? "",
        code: codes[i],
      })),
      failed,
      stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}
