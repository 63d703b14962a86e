import { Icon, serviceIcon } from "../components/icon.js";
import { List } from "../components/list.js";
import { usePaging } from "../components/paging.js";
import { problemTextOf } from "../model/problems.js";
import { describeAccess, isHeadless, type ServiceModel, selectorOf, shortDnsName } from "../model/services.js";
import type { ViewModel } from "../model/view-model.js";
import { namespaceToDisplay, type PageState } from "../state/page-state.js";
import type { Texts } from "../texts/index.js";
import { Ingresses } from "./ingresses.js";
import { ObjectButton } from "./object-button.js";
import { Reason } from "./reason.js";
import { ShownCount } from "./shown-count.js";

const PAGE_SIZE = 60;
/** The maximum number of endpoints listed per Service. */
const MAX_ENDPOINTS = 6;

interface EndpointProps {
  readonly of: ServiceModel["endpoints"][number];
  readonly texts: Texts;
}

/** Renders an endpoint of a service. An address without a pod has no link. */
function Endpoint({ of: { key, name, ready, dnsName }, texts }: EndpointProps) {
  const className = ready ? "answer" : "answer silent";
  const text = (
    <>
      <span aria-hidden="true">{ready ? "● " : "◐ "}</span>
      {name}
      {!ready && ` (${texts.notReady})`}
      {dnsName && <code title={dnsName}> {shortDnsName(dnsName)}</code>}
    </>
  );
  return key === "" ? (
    <span class={className}>{text}</span>
  ) : (
    <ObjectButton objectKey={key} class={className}>
      {text}
    </ObjectButton>
  );
}

interface ServiceProps {
  readonly of: ServiceModel;
  readonly problem: string;
  readonly state: PageState;
}

function Service({ of: { key, service, condition, endpoints, unfilteredCount }, problem, state }: ServiceProps) {
  const { texts } = state;
  const { name, namespace, ports } = service;
  const address = isHeadless(service) ? texts.headless : describeAccess(service);
  const details = [namespaceToDisplay(state, namespace), address, ...ports].filter(Boolean);
  // List the endpoints that are not ready first.
  const shown = endpoints.toSorted((a, b) => Number(a.ready) - Number(b.ready)).slice(0, MAX_ENDPOINTS);
  return (
    <li>
      <span>
        <Icon of={serviceIcon(service)} />{" "}
        <ObjectButton objectKey={key} class="name">
          {name}
        </ObjectButton>
      </span>{" "}
      <small>{details.join(" · ")}</small> <code>{selectorOf(service).join(", ")}</code>{" "}
      <span class="endpoints">
        {condition !== "serving" && <span class="lacks">{texts.serviceConditions[condition]} </span>}
        {shown.map((endpoint) => (
          <>
            <Endpoint of={endpoint} texts={texts} />{" "}
          </>
        ))}
        {endpoints.length > shown.length && <span class="empty">{texts.more(endpoints.length - shown.length)}</span>}
        <ShownCount shown={endpoints.length} total={unfilteredCount} texts={texts} />
      </span>
      {problem && <Reason text={problem} />}
    </li>
  );
}

export function Services({ state, model }: { readonly state: PageState; readonly model: ViewModel }) {
  const { services } = model;
  const [shown, showMoreButton] = usePaging(services, PAGE_SIZE, state.texts);
  return (
    <div class="services">
      <List class="list rows">
        {shown.map((service) => (
          <Service key={service.key} of={service} problem={problemTextOf(model, service.key)} state={state} />
        ))}
      </List>
      {showMoreButton}
      <Ingresses model={model} state={state} />
    </div>
  );
}
