/** Lists the injected faults above a view. They are polled, because partitions and freezes are in no API object. */
import { createContext } from "preact";
import { useContext } from "preact/hooks";
import { KubeconfigFlag } from "../components/kubeconfig-flag.js";
import { List } from "../components/list.js";
import { keyOf } from "../history/summary.js";
import { hidesCauses } from "../model/causes.js";
import type { ShownFault } from "../model/injected-faults.js";
import type { Actions } from "../state/actions.js";
import type { PageState } from "../state/page-state.js";
import type { Texts } from "../texts/index.js";
import { ObjectButton } from "./object-button.js";
import { usePolledList } from "./problems.js";

const MAX_LISTED = 4;

export const ShownFaults = createContext<readonly ShownFault[]>([]);

export const useInjectedFaults = (state: PageState, actions: Actions): readonly ShownFault[] =>
  usePolledList(state.moment === undefined && !hidesCauses(state), () => actions.loadFaults(), [state.texts]);

export function InjectedFaults({ of: faults, texts }: { readonly of: readonly ShownFault[]; readonly texts: Texts }) {
  const flag = useContext(KubeconfigFlag);
  if (faults.length === 0) return null;
  return (
    <List class="faults injected" label={texts.injectedFaults}>
      {faults.slice(0, MAX_LISTED).map(({ id, text, targets: [{ kind, namespace = "", name }] }) => (
        <li key={id}>
          <ObjectButton
            objectKey={keyOf(kind, namespace, name)}
            title={flag === undefined ? undefined : `mockube fault remove${flag} ${id}`}
          >
            <span aria-hidden="true">↯</span> {text}
          </ObjectButton>
        </li>
      ))}
      {faults.length > MAX_LISTED && <li class="empty">{texts.more(faults.length - MAX_LISTED)}</li>}
    </List>
  );
}
