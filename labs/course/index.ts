/** Serves the course page for one learner on this machine, and runs the lab that the learner chooses there. */
import { randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { writeFileAtomic } from "../../cluster/state/atomic-write.js";
import { describeError, UserError } from "../../host/user-error.js";
import { courseToken, isCourseToken } from "../../ui/protocol/course-tokens.js";
import { assertPortFree, servePage } from "../../ui/server/index.js";
import { type Catalog, readCatalog } from "../definition/catalog.js";
import type { Lab } from "../definition/format.js";
import { readStanding } from "../engine/done.js";
import { type LabOptions, runLab, type StartedLab } from "../engine/start.js";
import { labsFolder, recordMissingOwners } from "../engine/state-folder.js";
import { type ClusterBug, LabSupervisor } from "../engine/supervisor.js";
import { phrasesFor } from "../text/phrases.js";
import { type CourseHost, withCourse } from "./routes.js";

export interface CourseOptions
  extends Pick<LabOptions, "language" | "executable" | "onStateLost" | "isKubectlMissing" | "findSandbox"> {
  /** The labs and folders of labs, in course order. Default: the built-in labs. */
  readonly labs?: readonly string[];
  readonly isLanguageSet?: boolean;
  readonly host?: string;
  readonly port?: number;
  readonly onBug?: (labName: string, bug: ClusterBug) => void;
}

export interface OpenCourse extends Pick<Catalog, "problems"> {
  /** The link to the list of labs. */
  readonly url: string;
  stop(): Promise<void>;
}

/** Returns the course's token. It is saved, so that an open page survives a restart. */
async function loadToken(): Promise<string> {
  const file = path.join(labsFolder(), "course-token");
  const saved = await readFile(file, "utf8").catch(() => "");
  const token = courseToken(randomBytes(24).toString("base64url"));
  // A truncated token would be easy to guess.
  if (isCourseToken(saved) && saved.length === token.length) return saved;
  await writeFileAtomic(file, token);
  return token;
}

export async function openCourse({
  host: address,
  port,
  isLanguageSet,
  labs: entries,
  onBug,
  ...options
}: CourseOptions): Promise<OpenCourse> {
  const { labs, problems } = await readCatalog(entries);
  // Check the port before writing anything. The course locks only the folder of the lab that it runs.
  if (port !== undefined) await assertPortFree({ host: address, port });
  await recordMissingOwners();
  const token = await loadToken();
  let supervisor: LabSupervisor<StartedLab> | undefined;

  async function explainFailure(failure: unknown, language: string): Promise<never> {
    // The setup commands then fail with only "not found".
    if (await options.isKubectlMissing?.())
      throw new UserError(`${describeError(failure)}. ${phrasesFor({ language }).noKubectl}`);
    throw failure;
  }

  async function moveTo(lab: Lab, { again, language }: Pick<LabOptions, "again" | "language">): Promise<void> {
    const stopped = supervisor?.stop();
    supervisor = new LabSupervisor({
      async start({ isRestart, log }) {
        if (!isRestart) await stopped;
        const settings = { ...options, log, language, again: again && !isRestart, isLanguageChosen: !isRestart };
        return runLab(lab, settings, { course: labs, url: () => page.url }).catch((failure) =>
          explainFailure(failure, language),
        );
      },
      onBug: (bug) => onBug?.(lab.name, bug),
    });
    await supervisor.whenStarted();
  }

  const host: CourseHost = {
    labs,
    problems,
    isKubectlMissing: options.isKubectlMissing,
    keepsWork: true,
    language: options.language,
    isLanguageSet,
    standingOf: (lab) => ({
      ...readStanding(lab),
      isCurrent: supervisor?.current?.lab === lab,
      canStart: true,
    }),
    run() {
      const { current: running, isStarting = false, error } = supervisor ?? {};
      // The ID is sent in a header.
      const id = running && `${encodeURIComponent(running.lab.name)}.${running.progress.started}`;
      return { id, isStarting, error: error && describeError(error) };
    },
    async start(lab, choice) {
      if (supervisor?.isStarting) throw new UserError("a lab is already starting");
      if (supervisor?.current?.lab !== lab || choice.again) await moveTo(lab, choice);
    },
  };
  const page = await servePage({ host: address, port }, token, () =>
    withCourse(
      supervisor?.site(({ site }) => site),
      host,
    ),
  );
  return {
    url: page.url.replace("#", "?course#"),
    problems,
    async stop() {
      page.close();
      await supervisor?.stop();
    },
  };
}
