/** The editor's styles. They are a string so that they load with the editor, and not with the page. */
export const STYLE = `.editor {
  display: flex; flex-direction: column; overflow: hidden; font-size: 0.8rem;
  background: var(--paper); border: 1px solid var(--line); border-radius: 0.5rem;
  :is(button, select):not(.tool) { padding: 0.15rem 0.5rem; font-size: inherit; white-space: nowrap; }
  select { flex: 1; width: 0; max-width: 22rem; margin-inline-end: auto; }
  .editor-bar { display: flex; align-items: center; gap: 0.3rem; padding: 0.3rem 0.6rem; }
  .editor-foot { flex-wrap: wrap; position: relative; max-height: 40%; overflow: auto; [role] { flex: 1 1 auto; } }
  .editor-code { flex: 1; position: relative; border-block: 1px solid var(--line); }
  p.editor-code { padding: 0.8rem; font-size: 0.9rem; }
  .editor-code:focus-within { border-color: var(--accent); box-shadow: 0 0 0 1px var(--accent); }
  .cm-editor { position: absolute !important; inset: 0; outline: none !important; font-size: 0.8125rem; }
  .cm-editor .cm-scroller { container-type: inline-size; font-family: ui-monospace, monospace; }
  .cm-editor .cm-content { caret-color: var(--text); }
  .cm-editor .cm-gutters { background: var(--ground); color: var(--quiet); border-color: var(--line); }
  .tok-propertyName { color: var(--accent); } .tok-string { color: var(--ready); } .tok-comment { color: var(--starting); }
  [data-problem] { box-shadow: inset 3px 0 var(--failing); background: color-mix(in srgb, var(--failing) 8%, transparent); }
  [data-problem]::after { content: attr(data-problem); display: block; max-width: calc(100cqi - 3rem); padding: 0.2rem;
    color: var(--failing); font-family: system-ui, sans-serif; white-space: pre-wrap; overflow-wrap: anywhere; }
  .undone { width: 100%; }
  #editor-keys { width: 100%; color: var(--quiet); font-size: 0.75rem; }
  @media (pointer: coarse) { .cm-editor, select:not(.tool) { font-size: 1rem; } #editor-keys { display: none; } }
}`;
