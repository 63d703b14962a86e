/** Manages a lab's terminal tabs, and decides which terminal receives pasted commands. */

import type { PageApi } from "../requests/api.js";
import type { Actions } from "../state/actions.js";
import type { PageState, TerminalTabs } from "../state/page-state.js";
import type { TerminalScreen } from "../terminal/index.js";

export const FIRST_TAB: TerminalTabs = { ids: [1], activeId: 1 };

/** Commands that work only in the lab's own shell. Others may be meant for a shell in a pod. */
const FOR_LAB_SHELL = /\b(?:kubectl|mockube)\b/;

/** How long a block waits for a running command to end, before it gets a new terminal. */
const PROMPT_WAIT_MS = 1500;
const PROMPT_POLL_MS = 50;

type TerminalActions = Pick<
  Actions,
  "openTerminal" | "addTerminal" | "showTerminal" | "closeTerminal" | "paste" | "run"
>;

export function createTerminalActions(
  server: PageApi,
  getState: () => Pick<PageState, "terminals" | "texts" | "language" | "maximized">,
  setState: (change: Pick<PageState, "terminals" | "maximized">) => void,
): TerminalActions {
  const screens = new Map<number, Promise<TerminalScreen>>();
  /** What to do in each new terminal once it has opened, by terminal ID. */
  const pendingActions = new Map<number, (screen: TerminalScreen) => void>();
  /**
   * The ID of the last terminal that was opened to receive a pasted command. Cleared when the user types in that
   * terminal.
   */
  let untouchedId: number | undefined;
  let untouchedCommands = "";
  /** Blocks run in the order in which they were clicked. */
  let lastRun = Promise.resolve();
  let lastId = FIRST_TAB.activeId;

  function setTabs(terminals: TerminalTabs): void {
    setState({ terminals, maximized: getState().maximized === "terminal" ? "terminal" : undefined });
  }

  function addTerminal(commands = "", action: "paste" | "run" = "paste"): void {
    const { ids: oldIds } = getState().terminals;
    // After a double click, a replacement would look like the old terminal, and lose the keys typed in the meantime.
    if (
      action === "paste" &&
      untouchedId !== undefined &&
      commands === untouchedCommands &&
      oldIds.includes(untouchedId)
    ) {
      showTerminal(untouchedId);
      return;
    }
    // A terminal that is opened for pasted commands replaces the last one opened that way, unless the user has typed
    // there.
    const replacedId = commands ? untouchedId : undefined;
    const ids = oldIds.filter((id) => id !== replacedId);
    const id = ++lastId;
    if (commands && action === "paste") [untouchedId, untouchedCommands] = [id, commands];
    pendingActions.set(id, (screen) => screen[action](commands.trim()));
    setTabs({ ids: [...ids, id], activeId: id });
  }

  function showTerminal(id: number, ids = getState().terminals.ids): void {
    setTabs({ ids, activeId: id });
    const focus = (): void => void screens.get(id)?.then((screen) => screen.focus());
    // A visible terminal takes the next key. A hidden one can be focused only after it has rendered.
    focus();
    requestAnimationFrame(focus);
  }

  async function runAtPrompt(commands: string): Promise<void> {
    for (let waitedMs = 0; waitedMs < PROMPT_WAIT_MS; waitedMs += PROMPT_POLL_MS) {
      const screen = await screens.get(getState().terminals.activeId);
      if (screen?.canRun(!FOR_LAB_SHELL.test(commands))) return screen.run(commands.trim());
      await new Promise((resolve) => setTimeout(resolve, PROMPT_POLL_MS));
    }
    addTerminal(commands, "run");
  }

  return {
    addTerminal,
    showTerminal,
    closeTerminal(id) {
      const { ids, activeId } = getState().terminals;
      const remainingIds = ids.filter((other) => other !== id);
      const last = remainingIds.at(-1);
      if (last !== undefined) showTerminal(id === activeId ? last : activeId, remainingIds);
    },
    openTerminal(id, container) {
      const opened = import("../terminal/index.js").then(({ openTerminalScreen }) =>
        openTerminalScreen(container, {
          connect: () => server.openSocket("/terminal"),
          texts: () => getState().texts,
          language: () => getState().language,
          onInput() {
            if (untouchedId === id) untouchedId = undefined;
          },
        }),
      );
      screens.set(id, opened);
      void opened.then(pendingActions.get(id));
      pendingActions.delete(id);
      return () => {
        screens.delete(id);
        void opened.then((screen) => screen.close());
      };
    },
    async paste(commands) {
      const { activeId } = getState().terminals;
      // If the visible terminal still has an earlier pasted command at its prompt, replace the terminal instead of
      // pasting into it.
      const screen = activeId === untouchedId ? undefined : await screens.get(activeId);
      // Open a new terminal if a running program would receive commands that are not meant for it.
      if (!screen || screen.isFullScreen() || (screen.isBusy() && FOR_LAB_SHELL.test(commands))) addTerminal(commands);
      else screen.paste(commands.trim());
    },
    run(commands) {
      lastRun = lastRun.then(() => runAtPrompt(commands)).catch(() => {});
    },
  };
}
