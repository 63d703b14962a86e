import { parseSummaryKey } from "../history/summary.js";
import type { Actions } from "../state/actions.js";
import type { Texts } from "../texts/index.js";

interface CommandsProps {
  /**
   * The key of an existing object. Its name is safe to put in shell commands unquoted, because the API server has
   * validated it.
   */
  readonly objectKey: string;
  readonly texts: Texts;
  readonly pasteCommand: Actions["addTerminal"];
}

/**
 * Renders buttons that paste kubectl commands for an object, without running them. They open a new terminal, because an
 * existing one may be busy, for example with a shell in a pod.
 */
export function Commands({ objectKey, texts, pasteCommand }: CommandsProps) {
  const { kind, namespace, name } = parseSummaryKey(objectKey);
  const namespaceFlag = namespace && ` --namespace ${namespace}`;
  return (
    <p class="buttons">
      {kind === "Pod" && (
        <button type="button" onClick={() => pasteCommand(`kubectl exec --stdin --tty ${name}${namespaceFlag} -- sh`)}>
          {texts.shell}
        </button>
      )}
      <button type="button" onClick={() => pasteCommand(`kubectl edit ${kind.toLowerCase()}/${name}${namespaceFlag}`)}>
        {texts.edit}
      </button>
    </p>
  );
}
