import { en, type PageWords } from "./en.js";
import { ko } from "./ko.js";

export type { PageWords as Words };

/** The texts for a language such as `ko-KR`; English if there are none. */
export const wordsFor = (language: string): PageWords => (language.startsWith("ko") ? ko : en);
