import { expect, it, onTestFinished, vi } from "vitest";
import { createLimiter } from "../../../client/helpers/limiter.js";
import { diagnosisKeyHeaders } from "../../../client/remote/diagnosis-key.js";
import { withholdCauses } from "../../../labs/class/withheld-causes.js";
import type { Lab } from "../../../labs/definition/format.js";

const lab = { exam: { pass: 50 }, steps: [{ checks: [{ run: "mockube why pod/a" }] }] } as unknown as Lab;
const { lesson, wrapControlRoutes } = withholdCauses(
  { lab, language: "en", checkLimiter: createLimiter(1), setupLimiter: createLimiter(1) },
  { areSolutionsWithheld: true },
);
const fail = () => Promise.reject(new Error("no such image"));
const routes = wrapControlRoutes({
  why: { namesCauses: "always", handle: () => ({ text: "no such image" }) },
  wait: { namesCauses: "inErrors", handle: fail },
  users: { namesCauses: "never", handle: fail },
});
const call = async (name: string) =>
  routes[name].handle(new URLSearchParams(), Buffer.alloc(0), {
    headers: diagnosisKeyHeaders(`/mockube/${name}`),
    signal: new AbortController().signal,
  });

it("withholds the diagnosis from the learner while an exam's commands run", async () => {
  for (const limiter of [lesson.checkLimiter, lesson.setupLimiter])
    await expect(limiter(() => call("why"))).rejects.toThrow("causes are hidden");
});

it("replaces only the errors that name causes", async () => {
  await expect(call("wait")).rejects.toThrow("causes are hidden");
  await expect(call("users")).rejects.toThrow("no such image");
});

it("answers a command that has the lesson's key", async () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("MOCKUBE_DIAGNOSIS_KEY", "another");
  await expect(call("why")).rejects.toThrow("causes are hidden");
  vi.stubEnv("MOCKUBE_DIAGNOSIS_KEY", lesson.diagnosisKey);
  expect(await call("why")).toEqual({ text: "no such image" });
});
