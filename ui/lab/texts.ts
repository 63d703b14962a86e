/** The strings of a lab's panes, in English and Korean. */
import type { Texts } from "../texts/index.js";

type Table = Readonly<Record<string, readonly [string, string]>>;

export const translate = <T extends Table>(table: T, { language }: Texts) =>
  Object.fromEntries(Object.entries(table).map(([key, [en, ko]]) => [key, language === "ko" ? ko : en])) as Record<
    keyof T,
    string
  >;

export const PANE_TEXTS = {
  run: ["Run", "실행"],
  openEditor: ["Editor", "편집기"],
  editor: ["Maximize the editor", "편집기 최대화"],
  terminal: ["Maximize the terminal", "터미널 최대화"],
  map: ["Maximize the map", "맵 최대화"],
  restore: ["Show all panes", "모든 창 보기"],
} as const;
