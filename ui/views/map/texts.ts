/** The text on a map's cards, other than their names. */

import { serviceIcon } from "../../components/icon.js";
import { keyOf } from "../../history/summary.js";
import { hasBlockedRoute, hasHttpRoute, hostsOf } from "../../model/ingresses.js";
import type { MapColumn } from "../../model/map/cards.js";
import { describeAccess, isHeadless, selectorOf } from "../../model/services.js";
import type { ViewModel } from "../../model/view-model.js";
import { claimStateLabel } from "../../model/volumes.js";
import type { Texts } from "../../texts/index.js";
import { claimLook, STATUS_CSS_CLASSES } from "../volumes.js";

export interface CardText {
  readonly detail?: string;
  /** The CSS class for the card's state, such as `failing`. */
  readonly look?: string;
  /** Overrides the default icon for the object's kind. */
  readonly icon?: string;
  /** Whether the object is from another namespace than the map's. */
  readonly isForeign?: boolean;
  readonly ports?: string;
  readonly warning?: string;
  /** The selected Service's selector, which may be empty. Absent on other cards. */
  readonly selector?: readonly string[];
}

type CardTexts = readonly (readonly [key: string, text: CardText])[];

const TEXT_BUILDERS: Readonly<Record<Exclude<MapColumn, "pods">, (model: ViewModel, texts: Texts) => CardTexts>> = {
  gateways: ({ gateways }) =>
    gateways.map(({ key, gateway: { ip, ports, problem }, isForeign }) => [
      key,
      {
        detail: ip,
        ports: ports.join(", "),
        look: problem === undefined ? undefined : "failing",
        isForeign,
      },
    ]),
  ingresses: ({ ingresses }, texts) =>
    ingresses.map((model) => {
      const { key, ingress, routes, isForeign } = model;
      const missing = routes.find(({ isMissing }) => isMissing);
      const isFailing = missing || ingress.problem !== undefined || routes.some(({ isRefused }) => isRefused);
      const detail = missing ? `${missing.name}: ${texts.notThere}` : hostsOf(ingress).join(", ");
      const warning = hasBlockedRoute(model) ? texts.access.blocked : undefined;
      return [key, { detail, look: isFailing ? "failing" : undefined, warning, isForeign }];
    }),
  services: ({ services, selected }, texts) =>
    services.map(({ key, service, condition }) => [
      key,
      {
        detail: isHeadless(service) ? texts.headless : describeAccess(service),
        ports: service.ports.join(", "),
        look: isHeadless(service) ? "headless" : undefined,
        icon: serviceIcon(service),
        warning: condition === "serving" ? undefined : texts.serviceConditions[condition],
        selector: key === selected?.key ? selectorOf(service) : undefined,
      },
    ]),
  claims: ({ volumes }, texts) =>
    volumes.claims.map((model) => {
      const look = claimLook(model);
      const state = { detail: claimStateLabel(model, texts), look: `${look} with-status` };
      return [model.key, look === "ready" ? { detail: model.claim.size } : state];
    }),
  volumes: ({ volumes }) => [
    ...volumes.claims.map(
      ({ claim }) => [keyOf("PersistentVolume", "", claim.volume ?? ""), { detail: claim.size }] as const,
    ),
    ...volumes.unbound.map(
      ({ key, volume, status }) => [key, { detail: volume.size, look: STATUS_CSS_CLASSES[status] ?? "kept" }] as const,
    ),
  ],
};

/** Returns the texts of a column's cards, by object key. */
export const cardTextsOf = (
  column: Exclude<MapColumn, "pods">,
  model: ViewModel,
  texts: Texts,
): ReadonlyMap<string, CardText> => new Map(TEXT_BUILDERS[column](model, texts));

/** HTTPRoutes share the column of Ingresses. */
export const columnTitle = (column: MapColumn, { ingresses }: ViewModel, texts: Texts): string =>
  column === "ingresses" && hasHttpRoute(ingresses) ? texts.routes : texts.mapColumns[column];
