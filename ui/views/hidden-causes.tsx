import type { PageProps } from "../state/page-state.js";

interface HiddenCausesProps extends PageProps {
  /** The ID of the element that takes the focus from the button, which disappears. */
  readonly nextFocus: string;
}

/** Says that the lab hides causes. Outside an exam, offers to reveal them. */
export function HiddenCauses({ state: { lab, texts, details, history }, actions, nextFocus }: HiddenCausesProps) {
  if (lab?.course.causes !== "hidden") return null;
  const reveal = (): void => {
    if (lab.isBusy) return;
    document.getElementById(nextFocus)?.focus();
    actions.revealCause();
    // A workload that is ready has its cause only in its details.
    const subject = lab.course.now?.subjects?.find((key) => history.currentSnapshot.has(key));
    if (subject && !details) actions.select(subject);
  };
  return (
    <p class="hidden-causes">
      <span>{texts.noCauses}</span>{" "}
      {!lab.course.exam && (
        <button type="button" aria-disabled={lab.isBusy || undefined} onClick={reveal}>
          {texts.revealCause}
        </button>
      )}
    </p>
  );
}
