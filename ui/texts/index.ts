import { en, type PageTexts } from "./en.js";
import { ko } from "./ko.js";

export type { PageTexts as Texts };

/** Returns the UI strings for a language such as `ko-KR`, falling back to English. */
export const textsFor = (language: string): PageTexts => (language.startsWith("ko") ? ko : en);
