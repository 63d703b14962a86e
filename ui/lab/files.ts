/** Lists the files of a lab, and loads the editor when it is first opened. */

import { loadPreference, savePreference } from "../browser/storage.js";
import { confirmInDialog } from "../components/dialog.js";
import type { FileList } from "../protocol/editor.js";
import type { PageApi } from "../requests/api.js";
import type { Actions } from "../state/actions.js";
import { loadDrafts } from "../state/drafts.js";
import type { EditingSession } from "../state/editing-session.js";
import type { PageState } from "../state/page-state.js";

/** Whether a word of a lesson names a file that exists, or that the learner may have to create. */
export const isFileName = (word: string, { names }: FileList): boolean =>
  names.includes(word) || /^\w[\w.-]*\.(?:ya?ml|txt)$/.test(word);

type StateHolder = { readonly state: PageState; setState(change: Partial<PageState>): void };

export function createFileActions(
  server: PageApi,
  token: string,
  store: StateHolder,
): Pick<Actions, "refreshFiles" | "openEditor" | "closeEditor"> & { afterSaving(action: () => void): void } {
  let session: EditingSession | undefined;
  async function openEditor(name = session?.file.name, takesFocus = true): Promise<void> {
    const module = await import("../editor/editor.js").catch(() => undefined);
    const { files, lab, texts } = store.state;
    if (!module || !files) return store.setState({ lab: lab && { ...lab, problem: texts.noResponse } });
    session ??= new module.EditingSession(server, token, files.run);
    store.setState({ editor: { View: module.Editor, session, name, takesFocus } });
    savePreference("sessionStorage", "editor", { run: token + files.run, name });
  }
  /** Saves files. Returns false if one is refused, and leaves the editor at that file, where it shows the reason. */
  async function save(names: readonly string[]): Promise<boolean> {
    for (const name of names) {
      await openEditor(name, false);
      await session?.read(name);
      await session?.save();
      if (!session || session.drafts.has(name)) return false;
    }
    return true;
  }
  return {
    // Commands and checks read the files on disk, not the text that the learner sees.
    async afterSaving(action) {
      const { files, texts } = store.state;
      const names = files ? [...(session?.drafts ?? loadDrafts(token, files.run)).keys()] : [];
      if (names.length === 0) return action();
      if ((await confirmInDialog(texts.saveFirst(names.join(", ")))) && (await save(names))) action();
    },
    openEditor,
    closeEditor() {
      store.setState({ editor: undefined, maximized: undefined });
      savePreference("sessionStorage", "editor", {});
      requestAnimationFrame(() => document.getElementById("editor-button")?.focus());
    },
    async refreshFiles() {
      // A class without a sandbox has no such route, and so no editor.
      const files = await server.request<FileList>("/lab/files").catch(() => undefined);
      if (!files?.run || files.run === store.state.files?.run) return void (files?.run && store.setState({ files }));
      session = undefined;
      store.setState({ files, editor: undefined, maximized: undefined });
      const saved = Object(loadPreference("sessionStorage", "editor"));
      if (saved.run === token + files.run) await openEditor(saved.name, false);
    },
  };
}
