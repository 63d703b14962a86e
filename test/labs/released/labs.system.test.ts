import { readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { type OpenCourse, openCourse } from "../../../labs/course/index.js";
import type { Course } from "../../../ui/protocol/course.js";
import { createPageApi, type PageApi } from "../../../ui/requests/api.js";
import { listObjects, RELEASES, readDiary, readJson, unpackSample } from "./samples.js";

/** What the release reported before it was stopped. */
interface Recorded {
  readonly objects: Readonly<Record<string, readonly string[]>>;
  readonly courseToken?: string;
}

describe.each(RELEASES)("the labs that a learner worked on with mockube %s", (release) => {
  let folder: string;
  let recorded: Recorded;
  let course: OpenCourse;
  let page: PageApi;

  beforeAll(async () => {
    folder = await unpackSample(`labs-${release}`);
    recorded = readJson(folder, "labs.json");
    vi.stubEnv("HOME", path.join(folder, "home"));
    vi.stubEnv("USERPROFILE", path.join(folder, "home"));
    vi.stubEnv("SHELL", "sh");
    const labs = ["volumes", path.join(folder, "lessons")];
    course = await openCourse({ labs, language: "en", executable: "mockube", port: 0 });
    const { hash, origin } = new URL(course.url);
    page = createPageApi(recorded.courseToken ?? hash.slice(1), origin);
  });
  afterAll(async () => {
    await course?.stop();
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true, force: true });
  });

  /** Resumes a lab, expects the objects that it had, and returns its state folder. */
  async function resume(name: string): Promise<string> {
    const { labs } = await page.request<Course>("/course");
    const { id = "" } = labs.find((lab) => lab.name === name) ?? {};
    await page.request(`/course/start?lab=${encodeURIComponent(id)}`, {});
    const state = path.join(folder, "home/.mockube/labs", name);
    expect(await listObjects(state)).toEqual(recorded.objects[name]);
    return state;
  }

  it("are listed with their progress before any of them is started", async () => {
    expect((await page.request<Course>("/course")).labs.slice(0, 2)).toMatchObject([
      { name: "volumes", status: "started", stepsDone: 1, canResume: true },
      { name: "practice", status: "finished", stepsDone: 2, canResume: true },
    ]);
  });

  it("resume at their step, with the hint, the files, the volume and the snapshot for a reset", async () => {
    const state = await resume("volumes");
    expect(await page.request("/lab")).toMatchObject({ step: 1, hints: [expect.any(String)] });
    expect(await page.request("/lab/files")).toMatchObject({ names: expect.arrayContaining(["notes.txt"]) });
    expect(readFileSync(path.join(state, "files/claim.yaml"), "utf8")).toContain("storageClassName: standard");
    expect(await readDiary(state)).toBe("first\nsecond\n");

    expect(await page.request("/lab/reset", {})).toMatchObject({ step: 1 });
    expect(await listObjects(state)).toEqual(recorded.objects.volumes.filter((line) => !line.includes("/draft ")));
    expect(await readDiary(state)).toBe("first\n");
    expect(readFileSync(path.join(state, "files/notes.txt"), "utf8")).toBe("my notes\n");
  });

  it("stay finished", async () => {
    await resume("practice");
    expect(await page.request("/lab")).toMatchObject({ step: 2, recap: [{}, {}] });
  });

  it("keep the result of an exam", async () => {
    await resume("quiz");
    expect(await page.request("/lab")).toMatchObject({ exam: { finished: true, unopened: [] } });
    expect(await page.request("/lab/finish", {})).toMatchObject({ passed: true, points: 3, all: 5, took: 1 });
    expect((await page.request<Course>("/course")).labs[2]).toMatchObject({ name: "quiz", status: "finished" });
  });
});
