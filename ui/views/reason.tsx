import { WithCode } from "../markdown/inline-code.js";
import type { Texts } from "../texts/index.js";

interface ReasonProps {
  readonly text: string;
  /**
   * Whether the reason is outdated. An outdated reason still takes up space until it is replaced, so that the layout
   * does not shift.
   */
  readonly isOld?: boolean;
  /** Whether the wait is caused by a failure. */
  readonly isFault?: boolean;
  readonly isHealthy?: boolean;
  /** Whether URLs on this machine become links. */
  readonly hasLinks?: boolean;
  /** If set, commands get a copy button. */
  readonly copyTexts?: Texts;
}

/** Renders a `mockube why` explanation, with the cause on the first line emphasized. */
export function Reason({ text, isOld, isFault, isHealthy, hasLinks, copyTexts }: ReasonProps) {
  const [first = "", ...more] = text.split("\n");
  return (
    <p class={["why", isOld && "old", isFault && "failing", isHealthy && "ready"].filter(Boolean).join(" ")}>
      <strong>
        <WithCode text={first} hasLinks={hasLinks} copyTexts={copyTexts} />
      </strong>{" "}
      {more.length > 0 && (
        <small>
          {more.map((line, i) => (
            <span key={i} class="fact">
              <WithCode text={line.trim()} hasLinks={hasLinks} copyTexts={copyTexts} />
              {i < more.length - 1 && "\n"}
            </span>
          ))}
        </small>
      )}
    </p>
  );
}
