interface ReasonProps {
  readonly text: string;
  /** An outdated text keeps its space until it is replaced, so that the layout does not shift. */
  readonly isOld?: boolean;
  /** Whether the wait is caused by a failure. */
  readonly isFault?: boolean;
}

/** What an object waits for, in the words of `mockube why`. The first line is the cause; the others are smaller. */
export function Reason({ text, isOld, isFault }: ReasonProps) {
  const [first, ...more] = text.split("\n");
  return (
    <p class={["why", isOld && "old", isFault && "failing"].filter(Boolean).join(" ")}>
      <strong>{first}</strong> {more.length > 0 && <small>{more.map((line) => line.trim()).join("\n")}</small>}
    </p>
  );
}
