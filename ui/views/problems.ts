/** Polls the server's diagnosis. It also depends on objects that the page does not watch, such as ReferenceGrants. */
import { useEffect, useState } from "preact/hooks";
import type { ViewModel } from "../model/view-model.js";
import type { ReportedProblem } from "../protocol/problems.js";
import type { Actions } from "../state/actions.js";
import type { PageState } from "../state/page-state.js";

const MIN_PAUSE_MS = 1500;
/** The pause is at least this multiple of a request's time, so that a page never keeps a large cluster busy. */
const PAUSE_FACTOR = 10;
const NONE: readonly never[] = [];

/** Returns the current problems, which are the errors and warnings of `check`. */
export function useProblems(
  { moment, texts }: PageState,
  { hidesCauses }: ViewModel,
  actions: Actions,
): readonly ReportedProblem[] {
  const isNeeded = moment === undefined && !hidesCauses;
  return usePolledList(isNeeded, () => actions.loadProblems(), [texts]);
}

/** Polls while `isNeeded`, and starts over when one of the `inputs` changes. */
export const usePolledList = <T>(...args: Parameters<typeof usePolledOrPending<T>>): readonly T[] =>
  usePolledOrPending(...args) ?? NONE;

/** Like `usePolledList`, but returns undefined while the server has not answered. */
export function usePolledOrPending<T>(
  isNeeded: boolean,
  load: () => Promise<readonly T[]>,
  inputs: readonly unknown[],
): readonly T[] | undefined {
  const [items, setItems] = useState<readonly T[]>();
  useEffect(() => {
    if (!isNeeded) return setItems(undefined);
    let isStopped = false;
    let timer: ReturnType<typeof setTimeout> | undefined;
    async function poll(): Promise<void> {
      const startedAt = performance.now();
      // The page already reports a lost connection.
      const latest = document.hidden ? undefined : await load().catch(() => undefined);
      if (isStopped) return;
      if (latest) setItems((old) => (JSON.stringify(old) === JSON.stringify(latest) ? old : latest));
      timer = setTimeout(poll, Math.max(MIN_PAUSE_MS, PAUSE_FACTOR * (performance.now() - startedAt)));
    }
    void poll();
    return () => {
      isStopped = true;
      clearTimeout(timer);
    };
  }, [isNeeded, ...inputs]);
  return isNeeded ? items : undefined;
}
