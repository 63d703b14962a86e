import { describe, expect, it } from "vitest";
import { KOREAN } from "../../diagnosis/korean/phrases.js";
import { nameButtons, withButtonNames } from "../../labs/engine/buttons.js";
import { findSubjects } from "../../labs/engine/subjects.js";
import { read } from "../repository/files.js";
import { builtInLabs } from "./built-in.js";

const labs = await builtInLabs();

describe("the built-in lessons", () => {
  it("suggest only mockube commands that a class's terminal has, in hints and failure messages", () => {
    const steps = labs.flatMap(({ texts }) => [...texts.values()]).flatMap((translation) => translation.steps);
    const messages = steps.flatMap(({ failureMessages: missing, hints }) => [...missing.values(), ...hints]);
    expect(messages.filter((message) => /`mockube (?!why|help|lab reset)/.test(message))).toEqual([]);
  });
  it("name buttons on the page, instead of `mockube lab` commands", () => {
    const translations = labs.flatMap((lab) => [...withButtonNames(lab).texts.values()]);
    const texts = translations.flatMap(({ intro, steps }) => [
      intro,
      ...steps.flatMap(({ text, hints, why = "", failureMessages }) => [
        text,
        why,
        ...hints,
        ...failureMessages.values(),
      ]),
    ]);
    expect(texts.filter((text) => /mockube lab|버튼(?:[로는를가]|을 실행)|[Rr]un the "/.test(text))).toEqual([]);
  });
  it("hide causes in every step of the debugging labs", () => {
    const steps = labs
      .filter(({ name }) => ["failures", "debug-statefulset"].includes(name))
      .flatMap((lab) => lab.steps);
    expect(steps.filter(({ troubleshoot }) => !troubleshoot)).toEqual([]);
  });
  it("do not reveal the password that learners must decode", () => {
    const checks = labs.flatMap(({ steps }) => steps).flatMap((step) => step.checks);
    expect(checks.filter(({ run }) => run?.includes("password.txt"))).toMatchObject([{ quiet: true }]);
  });
});

it.each([
  ["en", "Gone. Run `mockube lab reset` to restart this step.", 'Gone. Press "Restart this step".'],
  ["en", "If so, run `mockube lab reset`, and wait.", 'If so, press "Restart this step", and wait.'],
  [
    "en",
    "`mockube lab next` moves on, `mockube lab step 3` jumps.",
    'The "Next step" button moves on, the "3" button jumps.',
  ],
  [
    "en",
    "Run `mockube why pod/a`.\n```sh\nmockube lab check\n```",
    "Run `mockube why pod/a`.\n```sh\nmockube lab check\n```",
  ],
  ["ko", "`mockube lab reset`을 실행하고 기다리세요.", '"이 단계를 처음부터" 버튼을 누르고 기다리세요.'],
  ["ko", "`mockube lab check`로 확인하세요.", '"확인" 버튼으로 확인하세요.'],
  ["de", "Nutze `mockube lab hint`.", 'Nutze "Hint".'],
])("names the page's buttons in %s: %j", (language, text, expected) => {
  expect(nameButtons(text, language, false)).toBe(expected);
});

// Source: the glossary in kubernetes.io/ko/docs/contribute/localization_ko.
describe("Korean texts", () => {
  const lessons = labs.map(({ name }) => read(`labs/lessons/${name}/ko.md`));
  const lines = [...lessons, read("ui/texts/ko.ts"), ...Object.values(KOREAN)].flatMap((text) => text.split("\n"));
  it.each([
    ["네트워크폴리시", /네트워크 (?:폴리시|정책)/],
    ["서비스어카운트", /서비스 (?:어카운트|계정)/],
    ["스토리지클래스", /스토리지 클래스/],
    ["커스텀리소스데피니션", /리소스 데피니션/],
    ["PodDisruptionBudget", /버짓/],
    ["호스트네임", /호스트 이름/],
    ["레플리카", /복제 서버/],
    ["레이블", /라벨/],
    ["톨러레이션", /용인하/],
    ["반환", /회수/],
    ["타입", /유형/],
  ])("use the term %s, not %s", (_term, variant) => {
    expect(lines.filter((line) => variant.test(line))).toEqual([]);
  });
});

it("takes a step's subjects from `show` first, then from checks that name an object on the map", () => {
  const checks = ["pods", "configmap/a", "deploy web -n shop", "pv/disk"].map((get) => ({ name: "a", get }));
  expect(findSubjects({ show: "pod/client", checks, solution: "" })).toEqual([
    "Pod/default/client",
    "Deployment/shop/web",
    "PersistentVolume//disk",
  ]);
});
