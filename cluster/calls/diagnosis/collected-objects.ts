import { oneLine } from "../../../api/kinds/text.js";
import type { CallContext } from "../context.js";

/** Lists the objects that the garbage collector deleted: those with a wrong owner reference first, then the latest. */
export const describeCollectedObjects = ({ checkContext }: CallContext): string[] =>
  checkContext.journal.collected
    .list()
    .reverse()
    .sort((a, b) => Number(b.hasWrongReference) - Number(a.hasWrongReference))
    .map(({ kind, namespace, name, cause, times }) => {
      const object = `${kind.toLowerCase()}/${name}${namespace && ` in namespace ${namespace}`}`;
      return oneLine(`${object}${times > 1 ? `, ${times} times` : ""}: ${cause}`);
    });
