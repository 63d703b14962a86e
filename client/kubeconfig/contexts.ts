/** Lists and selects the contexts of a kubeconfig file. */
import { openKubeconfig } from "./document.js";
import { itemFields, readOwnerExtension } from "./entries.js";
import { modifyKubeconfig, readRegularFile } from "./file.js";
import type { KubeconfigOwner } from "./render.js";

interface ContextList {
  readonly current?: string;
  /** `owner` is set for the administrator's context of a mockube cluster. */
  readonly contexts: readonly { readonly name: string; readonly cluster: string; readonly owner?: KubeconfigOwner }[];
}

/** Reads the contexts of a kubeconfig. Returns none if the file is missing or invalid. */
export function readContexts(file: string): ContextList {
  try {
    const { current, contexts } = openKubeconfig(readRegularFile(file)).config();
    return {
      current,
      contexts: contexts.map((context) => ({
        name: String(context.name),
        cluster: String(itemFields(context, "context").cluster),
        owner: readOwnerExtension(context),
      })),
    };
  } catch {
    return { contexts: [] };
  }
}

export const useContext = (file: string, context: string): Promise<void> =>
  modifyKubeconfig(file, (text) => {
    const document = openKubeconfig(text);
    if (document.config().current === context) return text;
    document.setCurrentContext(context);
    return document.text();
  });
