/** Polls which pods have placeholders, because no API object says so. */
import { useMemo } from "preact/hooks";
import { keyOf } from "../history/summary.js";
import { hidesCauses } from "../model/causes.js";
import type { ViewModel } from "../model/view-model.js";
import type { Actions } from "../state/actions.js";
import type { PageState } from "../state/page-state.js";
import { usePolledList } from "./problems.js";

export function usePlaceholders(state: PageState, actions: Actions): ViewModel["placeholders"] {
  const pods = usePolledList(state.moment === undefined && !hidesCauses(state), () => actions.loadPlaceholders(), []);
  return useMemo(
    () => new Map(pods.map(({ namespace, name, images }) => [keyOf("Pod", namespace, name), images])),
    [pods],
  );
}
