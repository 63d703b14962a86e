import type { Texts } from "../texts/index.js";

interface ShownCountProps {
  readonly shown: number;
  /** Undefined unless a filter has left some out. */
  readonly total: number | undefined;
  readonly texts: Texts;
}

/** Says how many of an object's pods a filter has left. */
export const ShownCount = ({ shown, total, texts }: ShownCountProps) =>
  total === undefined ? null : <small class="shown-count"> {texts.shownOf(shown, total)} </small>;
