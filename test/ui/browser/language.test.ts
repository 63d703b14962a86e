import { expect, it } from "vitest";
import { type LanguageChoice, pickLanguage } from "../../../ui/browser/language.js";

const lab = { language: "en", languages: ["de", "en"] };
const korean = { ...lab, language: "ko" };
const flagged = { ...korean, isLanguageSet: true };

it.each<[string, LanguageChoice, string[], Parameters<typeof pickLanguage>[2], string]>([
  ["the browser's first language that is offered", {}, ["fr", "ko-KR", "en"], lab, "ko"],
  ["the browser's language without a lab", {}, ["ko"], undefined, "ko"],
  ["a language that only the lab has", {}, ["de-AT", "en"], lab, "de"],
  ["the browser's language over the server's", {}, ["en-US"], korean, "en"],
  ["the server's language if the browser's is not offered", {}, ["fr"], korean, "ko"],
  ["English if neither is offered", {}, ["fr"], { ...lab, language: "es" }, "en"],
  ["--language over the browser's", {}, ["en"], flagged, "ko"],
  ["the user's choice over the browser's", { language: "ko" }, ["en"], lab, "ko"],
  ["the user's choice over --language", { language: "en", overrides: "ko" }, ["ko"], flagged, "en"],
  ["--language over a choice from before it was set", { language: "en" }, ["en"], flagged, "ko"],
  ["the browser's language if this lab lacks the chosen one", { language: "fr" }, ["ko"], lab, "ko"],
])("picks %s", (_, choice, browser, course, language) => {
  expect(pickLanguage(choice, browser, course)).toBe(language);
});
