import { List } from "../components/list.js";
import { usePaging } from "../components/paging.js";
import { parseSummaryKey } from "../history/summary.js";
import { WithCode } from "../markdown/inline-code.js";
import type { ListedProblem } from "../model/problems.js";
import { namespaceToDisplay, type PageState } from "../state/page-state.js";
import { ObjectButton } from "./object-button.js";

const PAGE_SIZE = 3;

/** Lists problems above a view. Each leads to its object's panel. */
export function Notices({ of, state }: { readonly of: readonly ListedProblem[]; readonly state: PageState }) {
  const { texts } = state;
  const [shown, showMoreButton] = usePaging(of, PAGE_SIZE, texts);
  if (of.length === 0) return null;
  return (
    <div class="notices">
      <List class="list" label={texts.needsAttention}>
        {shown.map(({ key, message }) => {
          const { kind, namespace, name } = parseSummaryKey(key);
          // Not every message names its object.
          const subject = [!message.includes(name) && `${kind} ${name}`, namespaceToDisplay(state, namespace)];
          return (
            <li key={key}>
              <span aria-hidden="true">⚠ </span>
              <WithCode text={message} /> <small>{subject.filter(Boolean).join(" · ")}</small>{" "}
              <ObjectButton objectKey={key}>{texts.showDetails}</ObjectButton>
            </li>
          );
        })}
      </List>
      {showMoreButton}
    </div>
  );
}
