import { List } from "../components/list.js";
import { parseSummaryKey } from "../history/summary.js";
import { namespaceToDisplay, type PageState } from "../state/page-state.js";
import { ObjectButton } from "./object-button.js";

const MAX_LISTED = 30;

interface FoundObjectsProps {
  readonly keys: readonly string[];
  readonly label: string;
  readonly state: PageState;
}

/** Lists objects that a filter has found, above a view that may not name them. */
export function FoundObjects({ keys, label, state }: FoundObjectsProps) {
  const { texts } = state;
  if (keys.length === 0) return null;
  return (
    <List class="chips found-objects" label={label}>
      {keys
        .toSorted()
        .slice(0, MAX_LISTED)
        .map((key) => {
          const { kind, namespace, name } = parseSummaryKey(key);
          return (
            <li key={key}>
              <ObjectButton objectKey={key} title={name}>
                {name}
              </ObjectButton>{" "}
              <small>{[kind, namespaceToDisplay(state, namespace)].filter(Boolean).join(" · ")}</small>
            </li>
          );
        })}
      {keys.length > MAX_LISTED && <li class="empty">{texts.more(keys.length - MAX_LISTED)}</li>}
    </List>
  );
}
