import { describe, expect, it } from "vitest";
import { manualClock } from "../../../client/clock/clock.js";
import { createJournal } from "../../../client/explanations/journal.js";
import { type Phrase, say, verbatim } from "../../../client/explanations/phrase.js";
import { buildDecisionChains } from "../../../diagnosis/causes/chains.js";
import { describeWait, formatSentence } from "../../../diagnosis/findings/sentence.js";
import { inKorean } from "../../../diagnosis/korean/index.js";
import { KOREAN } from "../../../diagnosis/korean/phrases.js";
import { hasWords, templatesOf } from "../templates.js";

const phrases = new Set([...templatesOf("say"), ...templatesOf("advise")]);
const placesIn = (text: string): string[] => [...new Set(text.match(/\{\d\}/g))].sort();

describe("Korean translation of mockube why", () => {
  it("covers every phrase in the source code", () => {
    expect(phrases.size).toBeGreaterThan(200);
    expect([...phrases].filter((template) => hasWords(template) && !(template in KOREAN))).toEqual([]);
  });
  it("has no unused entries, apart from kind names", () => {
    expect(Object.keys(KOREAN).filter((template) => !phrases.has(template) && !/^[a-z]+$/.test(template))).toEqual([]);
  });
  it("uses only placeholders that the English phrase has", () => {
    for (const [english, korean] of Object.entries(KOREAN))
      expect(placesIn(english)).toEqual(expect.arrayContaining(placesIn(korean)));
  });
  it.each<[string, Phrase, string]>([
    [
      "a name that ends in a digit read with a final consonant",
      say`${"web-0"} is not Ready`,
      "web-0이 준비되지 않았습니다",
    ],
    [
      "a name that ends in a digit read with a final vowel",
      say`${"web-2"} is not Ready`,
      "web-2가 준비되지 않았습니다",
    ],
    ["a name that ends in a letter", say`${"db"} is not Ready`, "db가 준비되지 않았습니다"],
    ["a nested phrase", say`${say`container`} is in ${"CrashLoopBackOff"}`, "컨테이너가 CrashLoopBackOff 상태입니다"],
    ["a verbatim message unchanged", verbatim('pods "a" not found'), 'pods "a" not found'],
  ])("renders %s", (_title, phrase, korean) => expect(inKorean(phrase)).toBe(korean));

  it("renders the same chain of causes as in English", () => {
    const journal = createJournal(manualClock(0));
    const pod = (name: string) => ({ kind: "Pod", namespace: "default", name });
    const held = {
      about: pod("web-1"),
      state: say`is not created`,
      because: say`${"web-0"} is not Ready`,
      rule: "OrderedReady",
      waitsFor: [pod("web-0")],
    };
    journal
      .createNotes("statefulset-controller", "StatefulSet")
      .record("default/web", [{ ...held, unblocks: say`${"web-0"} is Ready` }]);
    const down = {
      state: say`is not Ready`,
      because: say`${say`container`} is in ${"CrashLoopBackOff"}`,
      isAboutPart: true as const,
    };
    journal.registerSource("kubelet", (about) =>
      about.name === "web-0" ? [{ ...down, about, next: { what: say`next try`, at: 70_000 } }] : [],
    );
    const links = buildDecisionChains(pod("web-1"), (object) => journal.decisionsAbout(object));
    expect(
      links.flatMap((link) => [
        formatSentence(link, 5_000, inKorean),
        inKorean(describeWait(link, 5_000) ?? verbatim("")),
      ]),
    ).toEqual([
      "web-1은 생성되지 않았습니다: web-0이 준비되지 않았습니다 (OrderedReady). web-0의 컨테이너가 CrashLoopBackOff 상태입니다, 다음 시도까지 1분 5초",
      "web-0이 준비되면 계속됩니다 (statefulset-controller, 5초째)",
    ]);
  });
});
