import { X509Certificate } from "node:crypto";
import { readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import { type LabClass, openClass } from "../../../labs/class/class.js";
import { learnerFolder } from "../../../labs/class/known-learners.js";
import { type Roster, writeRoster } from "../../../labs/class/roster.js";
import type { Board, ResultsFile } from "../../../ui/protocol/class.js";
import { createPageApi, type PageApi } from "../../../ui/requests/api.js";
import { freePort } from "../../support/ports.js";
import { tokenOf } from "../class/open.js";
import { createAnswer, listObjects, RELEASES, readDiary, readJson, unpackSample } from "./samples.js";

/** What the release reported before it was stopped. Release 0.1.0 had neither join codes nor results. */
interface Recorded {
  readonly boardLink: string;
  readonly learners: readonly { link: string; code?: string; kubeconfig: string; objects: readonly string[] }[];
  readonly results?: string;
}

/** Leaves out the certificate, which is renewed with the same key before it expires. */
function credentialsIn(kubeconfig: string): { token: string; authorityKey: string } {
  const { clusters, users } = parse(kubeconfig);
  const { publicKey } = new X509Certificate(Buffer.from(clusters[0].cluster["certificate-authority-data"], "base64"));
  return { token: users[0].user.token, authorityKey: String(publicKey.export({ type: "spki", format: "pem" })) };
}

/** Resumes a class, and expects the links, codes, ports, credentials, objects and results that it had. */
async function resume(release: string, name: string) {
  const sample = await unpackSample(`class-${release}`);
  const folder = path.join(sample, name);
  let opened: LabClass | undefined;
  onTestFinished(async () => {
    await opened?.stop();
    rmSync(sample, { recursive: true, force: true });
  });
  const recorded = readJson<Recorded>(sample, `${name}.json`);
  // The sample's ports may be in use on this machine.
  const roster = readJson<Roster>(folder, "class.json");
  const ports = await Promise.all(roster.ports.map(async (learner) => ({ ...learner, port: await freePort() })));
  await writeRoster(folder, { ...roster, port: 0, ports });

  const address = { bindAddress: "127.0.0.1", host: "127.0.0.1" };
  // The teacher's own labs are no longer where the release found them.
  const labs = name === "exam-class" ? [path.join(sample, "lessons")] : undefined;
  opened = await openClass({ folder, address, labs, language: "en", pace: "instant" });
  const { url, learners, problems, failed } = opened;
  expect({ problems, failed }).toEqual({ problems: [], failed: [] });
  expect(learners.map(({ id, port }) => ({ id, port }))).toEqual(ports.map(({ id, port }) => ({ id, port })));

  const states = learners.map(({ id }) => learnerFolder(folder, id));
  for (const [i, { code = learners[i].code, kubeconfig, objects }] of recorded.learners.entries()) {
    expect(learners[i].code).toBe(code);
    expect(credentialsIn(learners[i].kubeconfig)).toEqual(credentialsIn(kubeconfig));
    expect(await listObjects(states[i])).toEqual(objects);
  }
  const pageOf = (link: string): PageApi => createPageApi(tokenOf(link), new URL(url).origin);
  const board = pageOf(recorded.boardLink);
  const readResults = async (query = ""): Promise<string> =>
    (await board.request<ResultsFile>(`/board/results${query}`)).csv;
  if (recorded.results) expect(await readResults("?detailed=true")).toBe(recorded.results);
  return {
    folder,
    states,
    pages: recorded.learners.map(({ link }) => pageOf(link)),
    readBoard: () => board.request<Board>("/board"),
    readRows: async () => (await readResults()).replaceAll('"', "").trim().split("\r\n").slice(1),
  };
}

describe.each(RELEASES)("a class of mockube %s", (release) => {
  const isOldest = release === "0.1.0";

  it("resumes its lab, with each learner's step, checks, files, volume and snapshot for a reset", async () => {
    const { folder, states, pages, readBoard, readRows } = await resume(release, "lesson-class");
    expect(await readBoard()).toMatchObject({
      lab: "volumes",
      isSelfPaced: !isOldest,
      learners: [
        {
          name: "learner-1",
          step: 1,
          vain: 1,
          hasOpenedPage: true,
          missing: expect.arrayContaining([expect.any(String)]),
        },
        { name: "learner-2", step: 0, vain: 0, hasOpenedPage: true, missing: [] },
      ],
    });
    expect(await readRows()).toEqual([
      expect.stringMatching(/^learner-1,volumes,unfinished,1,/),
      expect.stringMatching(/^learner-2,volumes,unfinished,1,/),
    ]);
    expect(await pages[0].request("/lab")).toMatchObject({ step: 1, hints: [expect.any(String)] });
    expect(await pages[1].request("/lab")).toMatchObject({ step: 0, passedSteps: 1 });
    expect(await readDiary(states[0])).toBe("first\nsecond\n");

    await pages[0].request("/lab/reset", {});
    expect(await readDiary(states[0])).toBe("first\n");
    if (!isOldest) expect(readFileSync(path.join(folder, "homes/learner-1/notes.txt"), "utf8")).toBe("my notes\n");
  });

  it("keeps a finished exam closed, and lets a running one go on", async () => {
    const { states, pages, readBoard, readRows } = await resume(release, "exam-class");
    expect(await readRows()).toContainEqual("learner-1,quiz,finished,,2,0,0,3,5,yes");
    // The oldest release did not record how long a learner had worked. In the newest, that was 65 seconds of 70 minutes.
    const clock = isOldest ? { minutesLeft: 60 } : { minutesLeft: 69, addedMinutes: 10 };
    expect(await readBoard()).toMatchObject({
      isExamWithheld: false,
      areSolutionsWithheld: !isOldest,
      learners: [{ clock: { state: "over" } }, { clock: { state: "running", ...clock }, step: 1 }],
    });

    for (const state of states) await createAnswer(state, "two");
    for (const page of pages) await page.request("/lab/finish", {});
    expect((await readRows()).filter((row) => row.includes(",quiz,"))).toEqual([
      "learner-1,quiz,finished,,2,0,0,3,5,yes",
      "learner-2,quiz,finished,,2,0,0,5,5,yes",
    ]);
  });
});
