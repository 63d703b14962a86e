/** Rewords a lab's texts for the page, which has buttons in place of the `mockube lab` commands. Pure. */
import { withParticle } from "../../diagnosis/korean/particles.js";
import { textsFor } from "../../ui/texts/index.js";
import type { Lab } from "../definition/format.js";

const COMMAND = /`mockube lab (check|hint|solution|next|reset|finish|step \d+)`/.source;
/** Captures the verb that goes with a command. */
const IN_ENGLISH = new RegExp(`(\\b[Rr]un |\\b[Ss]ee )?${COMMAND}(?: to restart this step)?`, "g");
/** Captures the words that go with a command, or else the particle, which must agree with the word before it. */
const KOREAN_ENDING = /(?:([을를] (?:실행하|보)|으로 이 단계를 다시 시작하)(?=세요|고)|(로|는|를|가|와))?/.source;

/** Replaces the commands in a text, which is in `language`, with the labels of their buttons. */
export function nameButtons(text: string, language: string, isExam = false): string {
  const texts = textsFor(language);
  const label = (command: string): string => {
    if (command.startsWith("step ")) return `"${command.slice("step ".length)}"`;
    return `"${command === "next" && isExam ? texts.nextTask : texts[command as "check"]}"`;
  };

  if (language === "ko")
    return text.replace(
      new RegExp(COMMAND + KOREAN_ENDING, "g"),
      (_, command: string, verb?: string, particle = "") =>
        `${label(command)} ${verb ? "버튼을 누르" : withParticle("버튼", particle)}`,
    );
  if (language !== "en") return text.replace(new RegExp(COMMAND, "g"), (_, command: string) => label(command));
  return text.replace(IN_ENGLISH, (_, verb: string | undefined, command: string, offset: number) => {
    if (verb) return `${/^[RS]/.test(verb) ? "Press" : "press"} ${label(command)}`;
    const startsSentence = /(?:^|\n|[.!?] )$/.test(text.slice(0, offset));
    return `${startsSentence ? "The" : "the"} ${label(command)} button`;
  });
}

/** Returns the lab with the texts that the page shows. */
export function withButtonNames(lab: Lab): Lab {
  const texts = [...lab.texts].map(([language, { title, intro, steps }]) => {
    const reword = (text: string): string => nameButtons(text, language, lab.exam !== undefined);
    const rewordedSteps = steps.map((step) => ({
      ...step,
      text: reword(step.text),
      hints: step.hints.map(reword),
      why: step.why && reword(step.why),
      failureMessages: new Map([...step.failureMessages].map(([name, text]) => [name, reword(text)])),
    }));
    return [language, { title, intro: reword(intro), steps: rewordedSteps }] as const;
  });
  return { ...lab, texts: new Map(texts) };
}
