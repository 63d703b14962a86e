import type { Actions } from "../actions.js";
import { parseSummaryKey } from "../history/summary.js";
import type { Texts } from "../texts/index.js";

interface CommandsProps {
  /** The key of an existing object. The API server has validated its name, which goes into commands unquoted. */
  readonly of: string;
  readonly texts: Texts;
  readonly type: Actions["addTerminal"];
}

/**
 * Renders buttons that paste kubectl commands for an object, without running them. They open a new terminal, because an
 * existing one may be busy, for example with a shell in a pod.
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
