/** The text area of the editor, which is CodeMirror. */
import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { indentService, syntaxHighlighting } from "@codemirror/language";
import { EditorState, StateEffect, StateField } from "@codemirror/state";
import {
  Decoration,
  type DecorationSet,
  EditorView,
  highlightSpecialChars,
  keymap,
  lineNumbers,
} from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { EditingSession } from "../state/editing-session.js";

const setProblems = StateEffect.define<DecorationSet>();
/** The errors of the last dry run, which move with their lines. */
const shownProblems = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update: (old, { effects, changes }) => effects.find((effect) => effect.is(setProblems))?.value ?? old.map(changes),
  provide: (field) => EditorView.decorations.from(field),
});

/** Indents the line after `key:`, which the YAML mode does only if that line already has a value. */
const indentBelowKey = indentService.of((context, position) => {
  const key = context.simulatedBreak === position && /^([ -]*)[^#]+:\s*$/.exec(context.lineAt(position, -1).text);
  return key ? key[1].length + context.unit : undefined;
});

/** Creates a state whose edits keep the text's byte order mark and line endings. */
function createState(name: string, text: string, onEdit: (text: string) => void): EditorState {
  const bom = text.startsWith("\ufeff") ? "\ufeff" : "";
  const isCrlf = text.includes("\r\n") && !/\r(?!\n)|(?<!\r)\n/.test(text);
  const extensions = [
    [lineNumbers(), highlightSpecialChars(), history(), syntaxHighlighting(classHighlighter), shownProblems],
    // After Escape, CodeMirror lets Tab move the focus.
    keymap.of([...defaultKeymap, ...historyKeymap, indentWithTab]),
    /\.ya?ml$/i.test(name) ? [yaml(), indentBelowKey] : [],
    // Where line endings are mixed, each CR stays in the text as a visible character.
    !isCrlf && text.includes("\r") ? EditorState.lineSeparator.of("\n") : [],
    EditorView.contentAttributes.of({ "aria-label": name, "aria-describedby": "editor-keys", tabindex: "0" }),
    EditorView.updateListener.of(({ docChanged, state: { doc } }) => {
      if (docChanged) onEdit(bom + doc.sliceString(0, doc.length, isCrlf ? "\r\n" : "\n"));
    }),
  ];
  return EditorState.create({ doc: text.slice(bom.length), extensions });
}

/** Shows the session's file. Use its name as the key. */
export function CodeArea({ session, text }: { readonly session: EditingSession; readonly text: string }) {
  const { file } = session;
  // If `text` differs from the one in CodeMirror, it came from disk.
  const area = useRef<{ view?: EditorView; text?: string }>({}).current;
  const parent = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => () => area.view?.destroy(), []);
  useLayoutEffect(() => {
    area.view ??= new EditorView({ parent: parent.current as HTMLElement });
    const onEdit = (edited: string): void => {
      area.text = edited;
      session.edit(edited, file);
    };
    if (text !== area.text) area.view.setState(createState(file.name, text, onEdit));
    area.text = text;
  });
  useLayoutEffect(() => {
    const { doc } = (area.view as EditorView).state;
    const problems = file.dryRun?.problems ?? [];
    const marks = [...new Set(problems.flatMap(({ line }) => line ?? []))].map((number) => {
      const messages = problems.flatMap(({ line, message }) => (line === number ? message : [])).join("\n");
      return Decoration.line({ attributes: { "data-problem": messages } }).range(
        doc.line(Math.min(number, doc.lines)).from,
      );
    });
    // Do not scroll away from where the user is typing.
    const revealed = session.drafts.has(file.name) ? [] : marks.slice(0, 1);
    const scroll = revealed.map(({ from }) => EditorView.scrollIntoView(from, { yMargin: 80 }));
    area.view?.dispatch({ effects: [setProblems.of(Decoration.set(marks, true)), ...scroll] });
  }, [file.dryRun]);
  return <div ref={parent} class="editor-code" />;
}
