/** Streams the cluster's changes, and reconnects when the connection is lost. */

import { ClusterHistory, type HistoryChange, type HistoryStart } from "../history/history.js";
import { type PageApi, PageRequestError } from "./api.js";

export interface HistoryListener {
  /** Called with a new history each time the stream connects or reconnects. */
  onConnect(history: ClusterHistory): void;
  /** Called after new changes were added to the history. */
  onChange(): void;
  /** Called when the connection is lost, before each attempt to reconnect. */
  onDisconnect(): void;
  /** Called when the server rejects the token. */
  onUnauthorized(message: string): void;
}

const RECONNECT_MS = 1000;

export const pauseBeforeReconnecting = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, RECONNECT_MS));

/**
 * Calls `begin` whenever the page becomes visible, with a signal that aborts when it is hidden. Browsers allow only six
 * connections per server across all tabs, so hidden pages must release theirs.
 */
export function whileVisible(begin: (visible: AbortSignal) => void, signal: AbortSignal): void {
  let visible = new AbortController();
  const restart = (): void => {
    visible.abort();
    if (document.hidden || signal.aborted) return;
    visible = new AbortController();
    begin(visible.signal);
  };
  document.addEventListener("visibilitychange", restart);
  signal.addEventListener("abort", restart);
  restart();
}

export async function subscribe(server: PageApi, signal: AbortSignal, listener: HistoryListener): Promise<void> {
  while (!signal.aborted) {
    try {
      // The stream's first line is the history so far. Each later line is a batch of changes.
      let history: ClusterHistory | undefined;
      for await (const line of server.streamLines("/film", signal)) {
        if (history) {
          history.add(JSON.parse(line) as HistoryChange[]);
          listener.onChange();
        } else {
          history = new ClusterHistory(JSON.parse(line) as HistoryStart);
          listener.onConnect(history);
        }
      }
    } catch (error) {
      if (error instanceof PageRequestError && error.code === 401) return listener.onUnauthorized(error.message);
    }
    if (signal.aborted) return;
    listener.onDisconnect();
    await pauseBeforeReconnecting();
  }
}
