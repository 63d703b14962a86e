import { Markdown, renderInline } from "../markdown/markdown.js";
import type { LabCourse } from "../protocol/lab.js";
import type { Texts } from "../texts/index.js";

/** Renders the steps that the learner has left, collapsed. Their commands have no buttons, because they are done. */
export const EarlierSteps = ({ course: { earlier, intro }, texts }: { course: LabCourse; texts: Texts }) =>
  earlier ? (
    <details class="earlier">
      <summary>{texts.earlierSteps}</summary>
      <ol>
        {earlier.map(({ title, text, why }, i) => (
          <li key={title}>
            <details>
              <summary>{renderInline(title)}</summary>
              {[i === 0 && intro, text, why].map((part) => part && <Markdown key={part} text={part} />)}
            </details>
          </li>
        ))}
      </ol>
    </details>
  ) : null;
