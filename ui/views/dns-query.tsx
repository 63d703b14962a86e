/** A form that sends a query to the cluster's DNS as a pod would. */
import type { TargetedSubmitEvent } from "preact";
import { parseSummaryKey } from "../history/summary.js";
import { hidesCauses } from "../model/causes.js";
import { podAt } from "../model/services.js";
import type { DnsLookup, PageProps, PageState } from "../state/page-state.js";
import { ObjectButton } from "./object-button.js";
import { Reason } from "./reason.js";

const TYPES = ["A", "AAAA", "SRV", "PTR"];

/**
 * Renders the result of a DNS lookup: each name that was tried, and each record with a link to the pod that has its IP
 * address.
 */
function Answer({ of: { tried, answers, rule }, state }: { readonly of: DnsLookup; readonly state: PageState }) {
  const snapshot = state.history.currentSnapshot;
  // If no name was tried, the rule is the error of the request.
  const showsRule = tried.length === 0 || !hidesCauses(state);
  return (
    <div class="answers">
      <ul>
        {tried.map(({ name, rcode }) => (
          <li key={name}>
            <code>{name}</code> {rcode}
          </li>
        ))}
      </ul>
      {answers.map((record) => {
        // In an A or AAAA record, the last field is the IP address.
        const address = record.split(/\s+/).at(-1) ?? "";
        const podKey = podAt(snapshot, address);
        return (
          <p key={record}>
            <code>{record}</code>
            {podKey && " → "}
            {podKey && <ObjectButton objectKey={podKey}>{parseSummaryKey(podKey).name}</ObjectButton>}
          </p>
        );
      })}
      {rule && showsRule && <Reason text={rule} />}
    </div>
  );
}

export function DnsQueryForm({ state, actions }: PageProps) {
  const { texts, namespace, dnsLookup } = state;
  const submit = (event: TargetedSubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const { elements } = event.currentTarget;
    const fieldValue = (name: string): string =>
      (elements.namedItem(name) as HTMLInputElement | HTMLSelectElement).value.trim();
    actions.queryDns(fieldValue("name"), fieldValue("from"), fieldValue("type"));
  };
  return (
    <form class="question" onSubmit={submit}>
      <h3>
        {texts.ask}
        {state.moment !== undefined && <small> ({texts.now})</small>}
      </h3>
      <label>
        {texts.askName}{" "}
        <input
          name="name"
          required
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          placeholder="web-0.nginx"
        />
      </label>{" "}
      <label>
        {texts.askFrom}{" "}
        <input name="from" required autocapitalize="off" spellcheck={false} defaultValue={namespace || "default"} />
      </label>{" "}
      <select name="type" aria-label="type">
        {TYPES.map((type) => (
          <option key={type} value={type}>
            {type}
          </option>
        ))}
      </select>{" "}
      <button type="submit">{texts.askNow}</button>
      <div role="status">{dnsLookup && <Answer of={dnsLookup} state={state} />}</div>
    </form>
  );
}
