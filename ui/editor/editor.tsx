/** The editor of a lab's files. It is loaded on first use, because CodeMirror is larger than the rest of the UI. */
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { promptInDialog } from "../components/dialog.js";
import { MaximizeButton, Pane } from "../components/pane.js";
import type { EditingSession } from "../state/editing-session.js";
import type { PageProps } from "../state/page-state.js";
import { CodeArea } from "./code.js";
import { STYLE } from "./style.js";
import { textsFor } from "./texts.js";

export { EditingSession } from "../state/editing-session.js";

/** How often the editor looks for changes that were made in a terminal, and for errors that no longer apply. */
const POLL_MS = 2000;

/** Returns the key of the text that says what has become of the file, or the code of a system error. */
function statusOf({ file: { name, disk, readFailure, outcome, dryRun }, drafts }: EditingSession): string | undefined {
  const draft = drafts.get(name);
  if (readFailure || (outcome && outcome !== "saved")) return readFailure ?? outcome;
  if (draft && disk && draft.version !== disk.version) return disk.version ? "changed" : "deleted";
  if (draft) return "unsaved";
  if (!dryRun || !outcome) return disk?.version === "" ? "isNew" : outcome;
  if (dryRun.problems.some(({ needsNewObject }) => !needsNewObject)) return "failed";
  if (dryRun.problems.length > 0) return "needsNewObject";
  return dryRun.isPartial ? "partial" : "passed";
}

export function Editor({ state, actions, session }: PageProps & { readonly session: EditingSession }) {
  const texts = textsFor(state.texts.language);
  const { file, drafts } = session;
  const [, setChangeCount] = useState(0);
  session.onChange = () => setChangeCount((count) => count + 1);
  const root = useRef<HTMLElement>(null);
  const focus = (): void =>
    root.current?.querySelector<HTMLElement>(session.shown() ? ".cm-content" : "select")?.focus();

  useLayoutEffect(() => {
    const { name, takesFocus } = state.editor ?? {};
    void Promise.resolve(name && session.read(name)).then(() => takesFocus && requestAnimationFrame(focus));
  }, [state.editor]);
  useEffect(() => {
    const poll = () =>
      document.hidden || Promise.all([actions.refreshFiles(), session.file.name && session.read(), session.recheck()]);
    const timer = setInterval(poll, POLL_MS);
    return () => clearInterval(timer);
  }, []);

  function onKeyDown(event: KeyboardEvent): void {
    // With a Korean layout, the key is not a Latin letter.
    const isS = /^[a-z]$/i.test(event.key) ? /s/i.test(event.key) : event.code === "KeyS";
    if (!isS || event.altKey || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    void session.save();
  }
  async function createFile(): Promise<void> {
    const name = (await promptInDialog(texts.fileName))?.trim().replace(/^\.\//, "");
    if (name) actions.openEditor(name);
  }
  /** Renders a button that returns the focus to the text, because it may disappear. */
  const button = (label: string, act: () => unknown, variant?: string) => (
    <button type="button" class={variant} onClick={() => [focus(), act()]}>
      {label}
    </button>
  );

  const shown = session.shown();
  const status = statusOf(session);
  const isCalm = /^(?:unsaved|saved|isNew|partial|passed|needsNewObject)$/.test(status ?? "");
  const names = new Set([...(state.files?.names ?? []), ...drafts.keys(), file.name]);
  return (
    <Pane name="editor" label={texts.resize}>
      <section ref={root} class="editor" aria-label={state.texts.panes.openEditor} onKeyDown={onKeyDown}>
        <style>{STYLE}</style>
        <div class="editor-bar">
          {/* The focus stays here, because the arrow keys also change the selection. */}
          <select
            aria-label={texts.file}
            value={file.name}
            onChange={(event) => actions.openEditor(event.currentTarget.value, false)}
          >
            {[...names].map((name) => (
              <option key={name} value={name}>
                {name || texts.chooseFile}
                {drafts.has(name) && " ●"}
              </option>
            ))}
            {state.files?.isPartial && <option disabled>{texts.moreFiles}</option>}
          </select>
          {button(texts.newFile, createFile)}
          {button(texts.save, () => session.save(), "main")}
          <MaximizeButton pane="editor" state={state} actions={actions} />
          <button type="button" class="tool" aria-label={texts.close} title={texts.close} onClick={actions.closeEditor}>
            ✕
          </button>
        </div>
        {shown ? (
          <CodeArea key={file.name} session={session} text={shown.text} />
        ) : (
          <p class="editor-code empty">{!file.name && texts.noFile}</p>
        )}
        <div class="editor-bar editor-foot">
          <div role="status" class={isCalm ? undefined : "undone"}>
            {status && (texts[status as keyof typeof texts] ?? `${texts.system} ${status}`)}
            {(status === "failed" || status === "needsNewObject") &&
              file.dryRun?.problems.map(({ line, message, needsNewObject }) => (
                <p key={message} class={line ? "said" : undefined}>
                  {line ? `${texts.line} ${line}: ${message}` : message}
                  {needsNewObject && `: ${texts.cannotChange}`}
                </p>
              ))}
          </div>
          {(status === "changed" || status === "deleted") &&
            button(texts.overwrite, () => session.save(file.disk?.version))}
          {drafts.has(file.name) && button(texts.discard, () => session.edit(undefined))}
          <p id="editor-keys">{texts.keys}</p>
        </div>
      </section>
    </Pane>
  );
}
