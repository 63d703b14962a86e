/** Asks for a learner's code, and opens the learner's page. */
import { render } from "preact";
import { initialLanguage } from "../browser/language.js";
import type { JoinResponse } from "../protocol/class.js";
import type { PageApi } from "../requests/api.js";
import { type BoardTexts, textsFor } from "../texts/class.js";

interface JoinFormProps {
  readonly texts: BoardTexts;
  /** The error message from the previous attempt to join. */
  readonly problem: string | undefined;
  readonly joinWithCode: (code: string) => void;
}

const JoinForm = ({ texts, problem, joinWithCode }: JoinFormProps) => (
  <main class="alone">
    <h1>mockube</h1>
    <form
      class="door"
      onSubmit={(event) => {
        event.preventDefault();
        joinWithCode((event.currentTarget.elements.namedItem("code") as HTMLInputElement).value);
      }}
    >
      <label for="code">{texts.code}</label>
      <input id="code" name="code" required autocomplete="off" autocapitalize="none" spellcheck={false} size={8} />
      <button type="submit" class="main">
        {texts.enter}
      </button>
    </form>
    <p role="alert" class="undone">
      {problem}
    </p>
  </main>
);

/** Whether this server lets learners join by entering a code, rather than only through a personal link. */
export const hasJoinPage = (server: PageApi): Promise<boolean> =>
  server.request("/door").then(
    () => true,
    () => false,
  );

/** Shows the join page, and calls `open` with the learner's token after a valid code. */
export function showJoinPage(root: HTMLElement, server: PageApi, open: (token: string) => void): void {
  const texts = textsFor(initialLanguage());
  document.documentElement.lang = texts.language;
  const draw = (problem?: string): void =>
    render(<JoinForm texts={texts} problem={problem} joinWithCode={(code) => void joinWithCode(code)} />, root);
  async function joinWithCode(code: string): Promise<void> {
    try {
      const { token, waitMs } = await server.request<JoinResponse>(`/door?${new URLSearchParams({ code })}`, {});
      if (token) return open(token);
      if (!waitMs) return draw(texts.wrongCode);
      // There were too many wrong codes. The server says how long to wait before the next attempt.
      draw(texts.manyCodes);
      setTimeout(() => void joinWithCode(code), waitMs);
    } catch {
      draw(texts.lost);
    }
  }
  draw();
  document.getElementById("code")?.focus();
}
