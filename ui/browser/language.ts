/** Chooses the language of the page and of the lab's texts. */
import type { LabCourse } from "../protocol/lab.js";
import { loadPreference, savePreference } from "./storage.js";

const PAGE_LANGUAGES = ["en", "ko"];

type LabLanguages = Pick<LabCourse, "language" | "languages" | "isLanguageSet">;

export interface LanguageChoice {
  readonly language?: string;
  /** The `--language` value that was in effect when the user made this choice. */
  readonly overrides?: string;
}

export const offeredLanguages = (lab?: LabLanguages): readonly string[] => [
  ...new Set([...PAGE_LANGUAGES, ...(lab?.languages ?? [])]),
];

/**
 * Returns the language set by `--language`, if any. `lab` must come from a request without a language parameter, so
 * that it shows the server's default.
 */
export const presetLanguageOf = (lab?: LabLanguages): string | undefined =>
  lab?.isLanguageSet ? lab.language : undefined;

/**
 * Picks the language from the user's choice, `--language`, the browser and the server's locale, in that order.
 */
export function pickLanguage(choice: LanguageChoice, browser: readonly string[], lab?: LabLanguages): string {
  const preset = presetLanguageOf(lab);
  // Ignore a choice that was made under another `--language` value. Otherwise the flag would never take effect again.
  const isChoiceCurrent = preset === undefined || preset === choice.overrides;
  const chosen = isChoiceCurrent ? choice.language : undefined;
  const offered = offeredLanguages(lab);
  const wanted = [chosen, preset, ...browser.map((tag) => tag.split("-")[0]), lab?.language];
  return wanted.find((language) => language !== undefined && offered.includes(language)) ?? "en";
}

export const initialLanguage = (lab?: LabLanguages): string =>
  pickLanguage(Object(loadPreference("localStorage", "language")), navigator.languages, lab);

export const saveLanguage = (choice: LanguageChoice): void => savePreference("localStorage", "language", choice);
