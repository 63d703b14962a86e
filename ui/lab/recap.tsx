import type { Texts } from "../texts/index.js";
import { Markdown, renderInline } from "./markdown.js";
import type { LabCourse } from "./state.js";

interface RecapProps {
  readonly course: LabCourse;
  readonly texts: Texts;
}

/** Renders the end of a finished lab: its steps with their explanations, and what to do next. */
export const Recap = ({ course: { recap = [], next, again }, texts }: RecapProps) => (
  <div class="recap">
    <h3>{texts.recap}</h3>
    <ol>
      {recap.map(({ title, why }) => (
        <li key={title}>
          {why ? (
            <details>
              <summary>{renderInline(title)}</summary>
              <Markdown text={why} />
            </details>
          ) : (
            renderInline(title)
          )}
        </li>
      ))}
    </ol>
    <h3>{texts.whatNext}</h3>
    {next && <p>{renderInline(texts.nextLab(next))}</p>}
    <p>{again ? renderInline(texts.labAgain(again)) : texts.waitForTeacher}</p>
  </div>
);
