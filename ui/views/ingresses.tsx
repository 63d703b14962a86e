import type { IngressPicture, RoutePicture } from "../model/ingresses.js";
import { namespaceShown, type PageState } from "../state.js";
import type { Words } from "../texts/index.js";
import { List } from "./list.js";
import { ObjectButton } from "./object-button.js";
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
    {to && <ObjectButton of={to}>{name}</ObjectButton>}
    {isMissing && <span class="nobody"> ({words.notThere})</span>}
  </li>
);

interface IngressProps {
  readonly of: IngressPicture;
  readonly state: PageState;
}

const Ingress = ({ of: { key, ingress, routes }, state }: IngressProps) => (
  <li>
    <ObjectButton of={key} class="name">
      {ingress.name}
    </ObjectButton>{" "}
    <small>{namespaceShown(state, ingress.namespace)}</small>
    <List class="routes">
      {routes.map((route) => (
        <Route key={`${route.from} ${route.name}`} of={route} words={state.words} />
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
        {shown.map((ingress) => (
          <Ingress key={ingress.key} of={ingress} state={state} />
        ))}
      </List>
      {more}
    </div>
  );
}
