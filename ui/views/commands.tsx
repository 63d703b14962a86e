import type { Actions } from "../actions.js";
import { parseSummaryKey } from "../history/summary.js";
import type { Texts } from "../texts/index.js";

interface CommandsProps {
  /** The key of an object of the cluster, whose names the API server has checked. */
  readonly of: string;
  readonly texts: Texts;
  readonly type: Actions["addTerminal"];
}

/**
 * Puts commands for the object into a new terminal, because an open one may be running anything, such as a shell in a
 * pod. The page itself changes nothing.
 */
export function Commands({ of, texts, type }: CommandsProps) {
  const { kind, namespace, name } = parseSummaryKey(of);
  const place = namespace && ` --namespace ${namespace}`;
  return (
    <p class="buttons">
      {kind === "Pod" && (
        <button type="button" onClick={() => type(`kubectl exec --stdin --tty ${name}${place} -- sh`)}>
          {texts.shell}
        </button>
      )}
      <button type="button" onClick={() => type(`kubectl edit ${kind.toLowerCase()}/${name}${place}`)}>
        {texts.edit}
      </button>
    </p>
  );
}
