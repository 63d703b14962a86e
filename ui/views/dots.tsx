import { Component } from "preact";
import { List } from "../components/list.js";
import { type PodDisplayState, SYMBOLS, shouldShowPodCounts } from "../model/pods.js";
import type { Texts } from "../texts/index.js";
import { ObjectButton } from "./object-button.js";

interface DotProps {
  readonly podKey: string;
  readonly name: string;
  readonly look: PodDisplayState;
  readonly texts: Texts;
}

/** A pod's symbol. This class component skips needless renders, because only a few of many pods change at a time. */
class Dot extends Component<DotProps> {
  override shouldComponentUpdate(next: DotProps): boolean {
    return next.look !== this.props.look || next.texts !== this.props.texts;
  }
  override render({ podKey, name, look, texts }: DotProps) {
    const label = `${name}: ${texts.looks[look]}`;
    return (
      <li>
        <ObjectButton objectKey={podKey} class={`dot ${look}`} aria-label={label} title={label}>
          {SYMBOLS[look]}
        </ObjectButton>
      </li>
    );
  }
}

interface DotsProps {
  readonly pods: readonly { readonly key: string; readonly name: string; readonly look: PodDisplayState }[];
  readonly texts: Texts;
}

/** Renders each pod as a small symbol. */
export const PodDots = ({ pods, texts }: DotsProps) => (
  <List class="dots">
    {pods.map(({ key, name, look }) => (
      <Dot key={key} podKey={key} name={name} look={look} texts={texts} />
    ))}
  </List>
);

/** Shows pod counts by state, for when there are too many pods to draw individually. */
export function PodCounts({ pods, texts }: DotsProps) {
  const counts = new Map<PodDisplayState, number>();
  for (const { look } of pods) counts.set(look, (counts.get(look) ?? 0) + 1);
  return (
    <p class="counts">
      {[...counts].map(([look, count]) => (
        <span key={look} class={look}>
          {SYMBOLS[look]} {count} {texts.looks[look]}{" "}
        </span>
      ))}
    </p>
  );
}

/** The maximum number of unready pods to show beside the counts. */
const MAX_PROBLEM_DOTS = 10;

/** Shows a symbol for each pod or, if there are too many, counts and a few unready pods. */
export function PodDotsOrCounts({ pods, podsInView, texts }: DotsProps & { readonly podsInView: number }) {
  if (!shouldShowPodCounts(pods.length, podsInView)) return <PodDots pods={pods} texts={texts} />;
  const problems = pods.filter(({ look }) => look !== "ready" && look !== "ended");
  return (
    <>
      <PodCounts pods={pods} texts={texts} />
      <PodDots pods={problems.slice(0, MAX_PROBLEM_DOTS)} texts={texts} />
    </>
  );
}
