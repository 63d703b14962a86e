import type { GatewaySummary } from "../history/summary.js";
import type { Texts } from "../texts/index.js";

/** Renders a Gateway's address and listeners. */
export function GatewayFacts({ of: gateway, texts }: { readonly of: GatewaySummary; readonly texts: Texts }) {
  const { ip = "–", listeners = [] } = gateway;
  return (
    <dl class="pod-facts">
      <dt>{texts.facts.address}</dt>
      <dd>{ip}</dd>
      <dt>{texts.listeners}</dt>
      <dd>
        {listeners.map(({ name, port, protocol, hostname }) => (
          <div key={name}>
            <span class="part-name">{name}:</span> {[`${port}/${protocol}`, hostname].filter(Boolean).join(" · ")}
          </div>
        ))}
      </dd>
    </dl>
  );
}
