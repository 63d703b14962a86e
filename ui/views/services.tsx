import type { ScenePicture } from "../picture/picture.js";
import { type Answering, isHeadless, selectorOf, shortDnsName } from "../picture/services.js";
import { namespaceShown, type PageState } from "../state.js";
import type { Words } from "../words/index.js";
import { Choose } from "./choose.js";
import { Icon, serviceIcon } from "./icon.js";
import { Ingresses } from "./ingresses.js";
import { List } from "./list.js";
import { usePaging } from "./paging.js";

const PAGE = 60;
/** The most endpoints to name for a Service. */
const MOST_ENDPOINTS = 6;

interface AnswererProps {
  readonly of: Answering["answers"][number];
  readonly words: Words;
}

/** An endpoint of a service. An address without a pod has no link. */
function Answerer({ of: { key, name, ready, dnsName }, words }: AnswererProps) {
  const look = ready ? "answer" : "answer silent";
  const text = (
    <>
      <span aria-hidden="true">{ready ? "● " : "◐ "}</span>
      {name}
      {!ready && ` (${words.notReady})`}
      {dnsName && <code title={dnsName}> {shortDnsName(dnsName)}</code>}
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

function Service({ of: { key, service, condition, answers }, state }: ServiceProps) {
  const { words } = state;
  const { name, namespace, ip, type, ports } = service;
  const shown = answers.toSorted((a, b) => Number(a.ready) - Number(b.ready)).slice(0, MOST_ENDPOINTS);
  return (
    <li>
      <span>
        <Icon of={serviceIcon(service)} />{" "}
        <Choose of={key} class="name">
          {name}
        </Choose>
      </span>{" "}
      <small>
        {[namespaceShown(state, namespace), isHeadless(service) ? words.headless : (ip ?? type), ...ports]
          .filter(Boolean)
          .join(" · ")}
      </small>{" "}
      <code>{selectorOf(service).join(", ")}</code>{" "}
      <span class="endpoints">
        {condition !== "serving" && <span class="lacks">{words.serviceConditions[condition]} </span>}
        {shown.map((one) => (
          <>
            <Answerer of={one} words={words} />{" "}
          </>
        ))}
        {answers.length > shown.length && <span class="empty">{words.more(answers.length - shown.length)}</span>}
      </span>
    </li>
  );
}

interface ServicesProps {
  readonly state: PageState;
  readonly picture: ScenePicture;
}

export function Services({ state, picture: { services, ingresses } }: ServicesProps) {
  const [shown, more] = usePaging(services, PAGE, state.words);
  return (
    <div class="services">
      <List class="list rows">
        {shown.map((one) => (
          <Service key={one.key} of={one} state={state} />
        ))}
      </List>
      {more}
      <Ingresses all={ingresses} state={state} />
    </div>
  );
}
