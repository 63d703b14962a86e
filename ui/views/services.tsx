import { type Answering, isHeadless, selectorOf, shortDnsName } from "../model/services.js";
import type { ScenePicture } from "../model/view-model.js";
import { namespaceShown, type PageState } from "../state.js";
import type { Words } from "../texts/index.js";
import { Icon, serviceIcon } from "./icon.js";
import { Ingresses } from "./ingresses.js";
import { List } from "./list.js";
import { ObjectButton } from "./object-button.js";
import { usePaging } from "./paging.js";

const PAGE = 60;
/** The most endpoints to name for a Service. */
const MAX_ENDPOINTS = 6;

interface EndpointProps {
  readonly of: Answering["answers"][number];
  readonly words: Words;
}

/** An endpoint of a service. An address without a pod has no link. */
function Endpoint({ of: { key, name, ready, dnsName }, words }: EndpointProps) {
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
    <ObjectButton of={key} class={look}>
      {text}
    </ObjectButton>
  );
}

interface ServiceProps {
  readonly of: Answering;
  readonly state: PageState;
}

function Service({ of: { key, service, condition, answers }, state }: ServiceProps) {
  const { words } = state;
  const { name, namespace, ip, type, ports } = service;
  const shown = answers.toSorted((a, b) => Number(a.ready) - Number(b.ready)).slice(0, MAX_ENDPOINTS);
  return (
    <li>
      <span>
        <Icon of={serviceIcon(service)} />{" "}
        <ObjectButton of={key} class="name">
          {name}
        </ObjectButton>
      </span>{" "}
      <small>
        {[namespaceShown(state, namespace), isHeadless(service) ? words.headless : (ip ?? type), ...ports]
          .filter(Boolean)
          .join(" · ")}
      </small>{" "}
      <code>{selectorOf(service).join(", ")}</code>{" "}
      <span class="endpoints">
        {condition !== "serving" && <span class="lacks">{words.serviceConditions[condition]} </span>}
        {shown.map((endpoint) => (
          <>
            <Endpoint of={endpoint} words={words} />{" "}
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
        {shown.map((service) => (
          <Service key={service.key} of={service} state={state} />
        ))}
      </List>
      {more}
      <Ingresses all={ingresses} state={state} />
    </div>
  );
}
