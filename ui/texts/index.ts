import { en, type PageTexts } from "./en.js";
import { ko } from "./ko.js";

export type { PageTexts as Texts };

/** The texts for a language such as `ko-KR`; English if there are none. */
export const textsFor = (language: string): PageTexts => (language.startsWith("ko") ? ko : en);
