import type { IngressPicture, RoutePicture } from "../picture/ingresses.js";
import { namespaceShown, type PageState } from "../state.js";
import type { Words } from "../words/index.js";
import { Choose } from "./choose.js";
import { List } from "./list.js";
import { usePaging } from "./paging.js";

const PAGE = 60;

interface RouteProps {
  readonly of: RoutePicture;
  readonly words: Words;
}

const Route = ({ of: { from, to, name, isMissing }, words }: RouteProps) => (
  <li>
    <code>{from}</code>
    {to && " → "}
    {to && <Choose of={to}>{name}</Choose>}
    {isMissing && <span class="nobody"> ({words.notThere})</span>}
  </li>
);

interface IngressProps {
  readonly of: IngressPicture;
  readonly state: PageState;
}

const Ingress = ({ of: { key, ingress, routes }, state }: IngressProps) => (
  <li>
    <Choose of={key} class="name">
      {ingress.name}
    </Choose>{" "}
    <small>{namespaceShown(state, ingress.namespace)}</small>
    <List class="routes">
      {routes.map((one) => (
        <Route key={`${one.from} ${one.name}`} of={one} words={state.words} />
      ))}
    </List>
  </li>
);

/** The hosts and paths of each Ingress, with the Services that they lead to. */
export function Ingresses({ all, state }: { readonly all: readonly IngressPicture[]; readonly state: PageState }) {
  const [shown, more] = usePaging(all, PAGE, state.words);
  if (all.length === 0) return null;
  return (
    <div class="ingresses">
      <h3>{state.words.ingresses}</h3>
      <List class="list">
        {shown.map((one) => (
          <Ingress key={one.key} of={one} state={state} />
        ))}
      </List>
      {more}
    </div>
  );
}
