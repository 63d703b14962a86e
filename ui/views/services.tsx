import type { Actions } from "../actions.js";
import type { ScenePicture } from "../picture/picture.js";
import type { Answering } from "../picture/services.js";
import { namespaceShown, type PageState } from "../state.js";
import type { Words } from "../words/index.js";
import { Choose } from "./choose.js";
import { Ingresses } from "./ingresses.js";
import { List } from "./list.js";
import { Question } from "./question.js";

interface AnswererProps {
  readonly of: Answering["answers"][number];
  readonly words: Words;
}

/** An endpoint of a service. An address without a pod has no link. */
function Answerer({ of: { key, name, ready }, words }: AnswererProps) {
  const look = ready ? "answer" : "answer silent";
  const text = (
    <>
      <span aria-hidden="true">{ready ? "● " : "◐ "}</span>
      {name}
      {!ready && ` (${words.notReady})`}
    </>
  );
  return key === "" ? (
    <span class={look}>{text}</span>
  ) : (
    <Choose of={key} class={look}>
      {text}
    </Choose>
  );
}

interface ServiceProps {
  readonly of: Answering;
  readonly state: PageState;
}

function Service({ of: { key, service, answers }, state }: ServiceProps) {
  const { words } = state;
  const { name, namespace, ip, type, ports } = service;
  const isElsewhere = type === "ExternalName";
  return (
    <li>
      <Choose of={key} class="name">
        {name}
      </Choose>{" "}
      <small>
        {[namespaceShown(state, namespace), ip ?? (isElsewhere ? type : words.headless), ...ports]
          .filter(Boolean)
          .join(" · ")}
      </small>
      {!isElsewhere && " → "}
      {!isElsewhere && answers.length === 0 && <span class="nobody">{words.nobody}</span>}
      {!isElsewhere &&
        answers.map((one) => (
          <>
            <Answerer of={one} words={words} />{" "}
          </>
        ))}
    </li>
  );
}

interface ServicesProps {
  readonly state: PageState;
  readonly picture: ScenePicture;
  readonly actions: Actions;
}

export function Services({ state, picture: { services: all, ingresses }, actions }: ServicesProps) {
  const { words } = state;
  return (
    <section class="services" aria-labelledby="services">
      <h2 id="services">{words.services}</h2>
      {all.length === 0 && <p class="empty">{words.noServices}</p>}
      <List class="list">
        {all.map((one) => (
          <Service key={one.key} of={one} state={state} />
        ))}
      </List>
      <Ingresses all={ingresses} state={state} />
      <Question state={state} actions={actions} />
    </section>
  );
}
