import { escapeControlCharacters } from "../../../api/kinds/text.js";
import type { CallContext } from "../context/call-context.js";

/** Lists the objects that the garbage collector deleted: those with a wrong owner reference first, then the latest. */
export const describeCollectedObjects = ({ checkContext }: CallContext): string[] =>
  checkContext.journal.garbageCollected
    .list()
    .reverse()
    .sort((a, b) => Number(b.hasWrongReference) - Number(a.hasWrongReference))
    .map(({ kind, namespace, name, cause, deletionCount }) => {
      const object = `${kind.toLowerCase()}/${name}${namespace && ` in namespace ${namespace}`}`;
      return escapeControlCharacters(`${object}${deletionCount > 1 ? `, ${deletionCount} times` : ""}: ${cause}`);
    });
