import { Component } from "preact";
import { type PodLook, SIGNS } from "../picture/pods.js";
import type { Words } from "../words/index.js";
import { Choose } from "./choose.js";
import { List } from "./list.js";

interface DotProps {
  readonly of: string;
  readonly name: string;
  readonly look: PodLook;
  readonly words: Words;
}

/** A class with its own check for changes, because of a thousand pods only a few change at a time. */
class Dot extends Component<DotProps> {
  override shouldComponentUpdate(next: DotProps): boolean {
    return next.look !== this.props.look || next.words !== this.props.words;
  }
  override render({ of, name, look, words }: DotProps) {
    const label = `${name}: ${words.looks[look]}`;
    return (
      <li>
        <Choose of={of} class={`dot ${look}`} aria-label={label} title={label}>
          {SIGNS[look]}
        </Choose>
      </li>
    );
  }
}

interface DotsProps {
  readonly pods: readonly { readonly key: string; readonly name: string; readonly look: PodLook }[];
  readonly words: Words;
}

const MOST = 100;

/** Many pods as small signs. If some must be left out, those that are not ready come first. */
export function Dots({ pods, words }: DotsProps) {
  const isCut = pods.length > MOST;
  const shown = isCut ? pods.toSorted((a, b) => Number(a.look === "ready") - Number(b.look === "ready")) : pods;
  return (
    <List class="dots">
      {shown.slice(0, MOST).map(({ key, name, look }) => (
        <Dot key={key} of={key} name={name} look={look} words={words} />
      ))}
      {isCut && <li class="empty">{words.more(pods.length - MOST)}</li>}
    </List>
  );
}
