import { Markdown, renderInline } from "../markdown/markdown.js";
import type { LabCourse } from "../protocol/lab.js";
import type { Actions } from "../state/actions.js";
import type { Texts } from "../texts/index.js";

interface RecapProps {
  readonly course: LabCourse;
  readonly texts: Texts;
  readonly actions: Actions;
}

/** A link to the course page, if the learner can start labs there. It keeps the fragment, which may hold the token. */
export const AllLabs = ({ course: { startedBy = "command" }, texts }: Omit<RecapProps, "actions">) =>
  startedBy === "command" ? null : (
    <a class="all-labs" href={`/?course${location.hash}`}>
      {texts.allLabs}
    </a>
  );

function WhatNext({ course, texts, actions }: RecapProps) {
  const { next, again, startedBy } = course;
  if (again)
    return (
      <>
        {next && <p>{renderInline(texts.nextLab(next))}</p>}
        <p>{renderInline(texts.labAgain(again))}</p>
      </>
    );
  if (!startedBy) return <p>{texts.waitForTeacher}</p>;
  return (
    <>
      <p class="buttons">
        {next && (
          <button type="button" class="main" onClick={() => actions.startLab(next.name)}>
            {renderInline(texts.startNextLab(next.title))}
          </button>
        )}
        <AllLabs course={course} texts={texts} />
      </p>
      {startedBy === "classPage" && <p>{texts.nextLabDeletes}</p>}
    </>
  );
}

/** Renders the end of a finished lab: its steps with their explanations, and what to do next. */
export const Recap = ({ course, texts, actions }: RecapProps) => (
  <div class="recap">
    <h3>{texts.recap}</h3>
    <ol>
      {course.recap?.map(({ title, why }, i) => (
        <li key={title}>
          {why ? (
            <details>
              <summary>{renderInline(title)}</summary>
              <Markdown text={why} />
            </details>
          ) : (
            renderInline(title)
          )}
          {course.skippedSteps?.includes(i) && <small> ({texts.skipped})</small>}
        </li>
      ))}
    </ol>
    <h3>{texts.whatNext}</h3>
    <WhatNext course={course} texts={texts} actions={actions} />
  </div>
);
