/** Starts the page, which follows the cluster and is drawn again after changes. */
import { render } from "preact";
import type { Actions } from "./actions.js";
import type { PageApi } from "./api.js";
import { throttle } from "./calm.js";
import { Film } from "./film/film.js";
import { playerOf } from "./film/player.js";
import { toldAt, withTold } from "./film/told.js";
import { type FilmListener, follow, followWhileSeen } from "./follow.js";
import { detailsOf } from "./inspect.js";
import { labDesk } from "./lab/desk.js";
import { followLog } from "./log.js";
import { type DnsLookup, type PageState, shows } from "./state.js";
import { Notice } from "./views/notice.js";
import { Page } from "./views/page.js";
import { lookForWaits } from "./waits.js";
import { type Words, wordsFor } from "./words/index.js";

const LOOK_AGAIN_MS = 2000;

/** Runs until the signal is aborted. */
export function startApp(root: HTMLElement, server: PageApi, signal = new AbortController().signal): void {
  let state: PageState = {
    words: speak(navigator.language),
    film: new Film({ at: Date.now(), scene: [], changes: [] }),
    isLive: true,
    moment: undefined,
    namespace: "",
    details: undefined,
    isPlaying: false,
    speed: 1,
    told: [],
    asked: undefined,
    lab: undefined,
  };
  let isRefused = false;
  let isDue = false;

  /** Draws once for all changes before the next frame. */
  function draw(): void {
    if (isDue || signal.aborted) return;
    isDue = true;
    requestAnimationFrame(() => {
      isDue = false;
      const focused = document.activeElement as HTMLElement | null;
      render(isRefused ? <Notice text={state.words.noToken} /> : <Page state={state} actions={actions} />, root);
      // an element that was moved loses the focus
      if (focused?.isConnected && focused !== document.activeElement) focused.focus({ preventScroll: true });
    });
  }

  function set(change: Partial<PageState>): void {
    state = { ...state, ...change };
    draw();
  }

  const waits = lookForWaits(server, (told) => {
    const { film } = state;
    set({ told: withTold(state.told, { at: film.changes.at(-1)?.at ?? film.begins, waits: told }) });
  });
  const lookForReasons = (): void => {
    if (state.moment === undefined) waits(state.film.now, shows(state), state.words);
  };
  async function inspect(key: string): Promise<void> {
    // without an answer, the old details stay
    const details = await detailsOf(server, key, state.words).catch(() => undefined);
    if (details && state.details?.key === key && JSON.stringify(details) !== JSON.stringify(state.details))
      set({ details });
  }
  const inspectAgain = throttle(inspect, 500);
  function lookAgain(): void {
    lookForReasons();
    if (state.details && state.moment === undefined) inspectAgain(state.details.key);
  }
  // reasons contain remaining times, which change
  const timer = setInterval(() => {
    if (!document.hidden && (toldAt(state.told).size > 0 || state.details)) lookAgain();
  }, LOOK_AGAIN_MS);
  signal.addEventListener("abort", () => clearInterval(timer));

  let before: Element | null = null;
  const player = playerOf(() => state, set, signal);
  const lab = labDesk(server, () => state, set, signal);
  const actions: Actions = {
    ...lab,
    ...player,
    choose(key) {
      if (key === undefined) {
        set({ details: undefined });
        (before as HTMLElement | null)?.focus();
        return;
      }
      if (!state.details) before = document.activeElement;
      set({ details: { key } });
      // only after the details have been drawn
      requestAnimationFrame(() => document.getElementById("details")?.focus());
      void inspect(key);
    },
    showNamespace(namespace) {
      set({ namespace });
      lookForReasons();
    },
    goTo(moment) {
      player.pause();
      set({ moment });
    },
    followLog: (asked) => followLog(server, asked),
    async ask(name, from, type) {
      const asked = await server
        .ask<DnsLookup>(`/mockube/dns/query?${new URLSearchParams({ name, from, type })}`)
        .catch((error: Error) => ({ answers: [], tried: [], rule: error.message }));
      set({ asked: { ...asked, name, from, type } });
    },
  };

  root.addEventListener("click", (event) => {
    const key = (event.target as Element).closest("[data-choose]")?.getAttribute("data-choose");
    if (key) actions.choose(key);
  });
  document.addEventListener("keydown", (event) => {
    if (event.key === "Escape" && state.details) actions.choose(undefined);
  });

  const follower: FilmListener = {
    begin(film) {
      isRefused = false;
      const { moment } = state;
      set({ film, isLive: true, moment: moment !== undefined && moment >= film.begins ? moment : undefined });
      lookForReasons();
    },
    changed() {
      draw();
      lookAgain();
    },
    lost: () => set({ isLive: false }),
    refused() {
      isRefused = true;
      draw();
    },
  };
  followWhileSeen((seen) => void follow(server, seen, follower), signal);
  lab.begin().then(
    (course) => course && set({ words: speak(course.language) }),
    () => {},
  );
}

/** The texts for a language. Also sets the page's language for screen readers. */
function speak(language: string): Words {
  const words = wordsFor(language);
  document.documentElement.lang = words.language;
  return words;
}
