import { WithCode } from "../markdown/inline-code.js";
import type { ShownFinding, ShownStep } from "../model/reasons.js";
import type { Texts } from "../texts/index.js";
import { Reason } from "./reason.js";

/** Puts each alternative with the step whose place it can take. */
function groupAlternatives(steps: readonly ShownStep[]): ShownStep[][] {
  const groups: ShownStep[][] = [];
  for (const step of steps) {
    if (step.isAlternative) groups.at(-1)?.push(step);
    else groups.push([step]);
  }
  return groups;
}

function Step({ of: { text, command, isAlternative }, texts }: { readonly of: ShownStep; readonly texts: Texts }) {
  return (
    <>
      <p>
        <WithCode text={isAlternative ? texts.or(text) : text} />
      </p>
      {command && (
        <p class="step-command">
          <WithCode text={`\`${command}\``} copyTexts={texts} />
        </p>
      )}
    </>
  );
}

interface StatedProps {
  readonly of: ShownFinding;
  readonly texts: Texts;
  readonly isFault?: boolean;
}

/** Renders a cause or a finding. A fix with several steps is a list, with a block for each command. */
export function Stated({ of: { text, steps }, texts, isFault }: StatedProps) {
  return (
    <>
      <Reason text={text} copyTexts={texts} isFault={isFault} />
      {steps && (
        <>
          <h4 class="fix-title">{texts.fixTitle}</h4>
          <ol class="fix-steps">
            {groupAlternatives(steps).map((group, i) => (
              <li key={i}>
                {group.map((step) => (
                  <Step key={step.text} of={step} texts={texts} />
                ))}
              </li>
            ))}
          </ol>
        </>
      )}
    </>
  );
}
