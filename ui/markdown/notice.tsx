import { Markdown } from "./markdown.js";

/** Renders a message in place of the page. */
export const Notice = ({ text }: { readonly text: string }) => (
  <main class="alone">
    <h1>mockube</h1>
    <Markdown text={text} />
  </main>
);
