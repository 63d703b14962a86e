/**
 * Starts the web UI. All state is in one `PageState`, and `setState` merges a change into it and schedules a render.
 * `state.moment` is the past time being shown, or undefined in the live view. Wait reasons are the server's
 * explanations of why objects are not ready.
 */
import { render } from "preact";
import type { Actions } from "./actions.js";
import type { PageApi } from "./api.js";
import type { Kit } from "./class/state.js";
import { hasKit } from "./class/tokens.js";
import { type HistoryListener, subscribe, whileVisible } from "./follow.js";
import { ClusterHistory } from "./history/history.js";
import { createPlayer } from "./history/player.js";
import { appendReasons, recordedAt } from "./history/wait-reasons.js";
import { loadDetails } from "./inspect.js";
import { createLabActions } from "./lab/actions.js";
import { FIRST_TAB, terminalTabs } from "./lab/terminals.js";
import { initialLanguage, presetOf, saveLanguage } from "./language.js";
import { followLog } from "./log.js";
import { loadView, saveView } from "./saved-view.js";
import { type DnsLookup, namespaceFilter, type PageState } from "./state.js";
import { textsFor } from "./texts/index.js";
import { throttle } from "./throttle.js";
import { Notice } from "./views/notice.js";
import { Page } from "./views/page.js";
import { createWaitPoller } from "./waits.js";

const REFRESH_MS = 2000;

/** Ignores a failed request. The page already reports lost connections. */
const ignore = (): void => {};

function initialState(token: string): PageState {
  const { namespace, selected } = loadView(token);
  return {
    ...applyLanguage(initialLanguage()),
    history: new ClusterHistory({ at: Date.now(), scene: [], changes: [] }),
    isLive: true,
    moment: undefined,
    namespace,
    details: selected ? { key: selected } : undefined,
    isPlaying: false,
    speed: 1,
    reasonLog: [],
    dnsLookup: undefined,
    lab: undefined,
    terminals: FIRST_TAB,
  };
}

/** Runs the web UI until the signal is aborted. `token` comes from the page's URL. */
export function startApp(root: HTMLElement, server: PageApi, signal = new AbortController().signal, token = ""): void {
  let state = initialState(token);
  /** The language that was set with `--language`. */
  let presetLanguage: string | undefined;
  let isTokenRejected = false;
  let isRenderScheduled = false;

  /** Schedules one render for the next animation frame. */
  function scheduleRender(): void {
    if (isRenderScheduled || signal.aborted) return;
    isRenderScheduled = true;
    requestAnimationFrame(() => {
      isRenderScheduled = false;
      const focused = document.activeElement as HTMLElement | null;
      render(isTokenRejected ? <Notice text={state.texts.noToken} /> : <Page state={state} actions={actions} />, root);
      // Restore the focus, which an element loses when it is moved.
      if (focused?.isConnected && focused !== document.activeElement) focused.focus({ preventScroll: true });
    });
  }

  function setState(change: Partial<PageState>): void {
    const old = state;
    state = { ...state, ...change };
    if (state.lab && state.lab.course.name !== old.lab?.course.name) {
      // Reset the view when the class moves to another lab, which has different objects and files.
      if (old.lab) state = { ...state, namespace: "", details: undefined };
      // The kit is the kubeconfig and lab files that a learner in a class can download.
      if (hasKit(token)) server.request<Kit>("/kit").then((kit) => setState({ kit }), ignore);
    }
    const { namespace, details } = state;
    if (token && (namespace !== old.namespace || details?.key !== old.details?.key))
      saveView(token, { namespace, selected: details?.key });
    scheduleRender();
  }

  const pollWaitReasons = createWaitPoller(server, (waitReasons) => {
    const { history } = state;
    setState({
      reasonLog: appendReasons(state.reasonLog, {
        at: history.changes.at(-1)?.at ?? history.startTime,
        waitReasons,
      }),
    });
  });
  const refreshReasons = (): void => {
    if (state.moment === undefined) pollWaitReasons(state.history.now, namespaceFilter(state), state.texts);
  };
  async function updateDetails(key: string): Promise<void> {
    // If the request fails, keep the previous details.
    const details = await loadDetails(server, key, state.texts).catch(() => undefined);
    if (details && state.details?.key === key && JSON.stringify(details) !== JSON.stringify(state.details))
      setState({ details });
  }
  const updateDetailsThrottled = throttle(updateDetails, 500);
  function refresh(): void {
    refreshReasons();
    if (state.details && state.moment === undefined) updateDetailsThrottled(state.details.key);
  }
  // Refresh periodically, because explanations contain countdowns.
  const timer = setInterval(() => {
    if (!document.hidden && (recordedAt(state.reasonLog).size > 0 || state.details)) refresh();
  }, REFRESH_MS);
  signal.addEventListener("abort", () => clearInterval(timer));

  /** The element that had the focus before the details panel opened. It gets the focus back when the panel closes. */
  let previousFocus: Element | null = null;
  const player = createPlayer(() => state, setState, signal);
  const labActions = createLabActions(server, () => state, setState, signal);
  const actions: Actions = {
    ...labActions,
    ...player,
    ...terminalTabs(server, () => state, setState),
    setLanguage(language) {
      saveLanguage({ language, overrides: presetLanguage });
      setState(applyLanguage(language));
      labActions.translate();
      refresh();
    },
    select(key) {
      if (key === undefined) {
        setState({ details: undefined });
        (previousFocus as HTMLElement | null)?.focus();
        return;
      }
      if (!state.details) previousFocus = document.activeElement;
      setState({ details: { key } });
      // Wait until the details panel has rendered.
      requestAnimationFrame(() => document.getElementById("details")?.focus());
      void updateDetails(key);
    },
    showNamespace(namespace) {
      setState({ namespace });
      refreshReasons();
    },
    goTo(moment) {
      player.pause();
      setState({ moment });
    },
    followLog: (request) => followLog(server, request),
    async queryDns(name, from, type) {
      const lookup = await server
        .request<DnsLookup>(`/mockube/dns/query?${new URLSearchParams({ name, from, type })}`)
        .catch((error: Error) => ({ answers: [], tried: [], rule: error.message }));
      setState({ dnsLookup: { ...lookup, name, from, type } });
    },
  };

  // Clicking an element with a `data-choose` attribute selects the object with that key.
  root.addEventListener("click", (event) => {
    const key = (event.target as Element).closest("[data-choose]")?.getAttribute("data-choose");
    if (key) actions.select(key);
  });
  document.addEventListener("keydown", (event) => {
    // Escape closes the details, except in the terminal, where programs need that key.
    if (event.key === "Escape" && state.details && !(event.target as Element).closest?.(".terminal"))
      actions.select(undefined);
  });

  const listener: HistoryListener = {
    begin(history) {
      isTokenRejected = false;
      const { moment } = state;
      setState({
        history,
        isLive: true,
        moment: moment !== undefined && moment >= history.startTime ? moment : undefined,
      });
      refresh();
    },
    changed() {
      scheduleRender();
      refresh();
    },
    lost: () => setState({ isLive: false }),
    refused() {
      isTokenRejected = true;
      scheduleRender();
    },
  };
  whileVisible((visible) => void subscribe(server, visible, listener), signal);
  labActions
    .begin((course) => {
      presetLanguage = presetOf(course);
      setState(applyLanguage(initialLanguage(course)));
    })
    .catch(ignore);
}

/** Returns the texts for a language. Also sets the page's language for screen readers. */
function applyLanguage(language: string): Pick<PageState, "language" | "texts"> {
  const texts = textsFor(language);
  document.documentElement.lang = texts.language;
  return { language, texts };
}
