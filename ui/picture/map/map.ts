/** Lays out the map of a namespace: what leads to its pods, and what these use. Pure. */
import { parseSummaryKey } from "../../film/summary.js";
import type { ShownReason } from "../../film/told.js";
import type { ScenePicture } from "../picture.js";
import { leadsInside, type MapCard, type MapColumn, placeEntrances, TALL } from "./cards.js";
import { isLarge, type MapGroup, placeGroups, ROW } from "./groups.js";
import { endsOfCards, endsOfPods, linesBetween, type MapStroke, reachLines, strokesOf } from "./lines.js";
import { orderOf } from "./order.js";
import { placeStorage } from "./storage.js";

export interface NamespaceMap {
  readonly namespace: string;
  /** The part of the picture that is about the namespace. */
  readonly picture: ScenePicture;
  readonly height: number;
  readonly groups: readonly MapGroup[];
  readonly cards: Readonly<Record<Exclude<MapColumn, "pods">, readonly MapCard[]>>;
  readonly tracks: readonly (readonly MapStroke[])[];
  /** How many workloads are left out. */
  readonly hidden: number;
}

/** The most maps, and the most workloads in each. */
const MOST_MAPS = 20;
const MOST_GROUPS = 60;
/** The room between pods and what belongs to none of them. */
const BELOW = 1;
const COLUMNS: readonly MapColumn[] = ["ingresses", "services", "pods", "claims", "volumes"];

/** The part of the picture that is about one namespace. */
function partOf(picture: ScenePicture, namespace: string): ScenePicture {
  const begin = `${namespace}/`;
  const isOwn = ({ key }: { readonly key: string }): boolean => key.startsWith(begin, key.indexOf("/") + 1);
  const { claims, loose } = picture.volumes;
  return {
    ...picture,
    ingresses: picture.ingresses.filter(isOwn),
    services: picture.services.filter(isOwn),
    groups: picture.groups.filter(isOwn),
    policies: picture.policies.filter(isOwn),
    volumes: {
      claims: claims.filter(isOwn),
      loose: loose.filter(({ volume }) => parseSummaryKey(volume.claim ?? "").namespace === namespace),
    },
  };
}

export interface MapAsked {
  readonly picture: ScenePicture;
  readonly waits: ReadonlyMap<string, ShownReason>;
  readonly turned: ReadonlySet<string>;
}

function layOut(
  namespace: string,
  { picture: all, waits, turned }: MapAsked,
  columns: readonly MapColumn[],
): NamespaceMap {
  const own = partOf(all, namespace);
  const { groups: ordered, behind } = orderOf(own);
  const picture = { ...own, groups: ordered.slice(0, MOST_GROUPS) };
  const groups = placeGroups({ ...picture, waits, turned });
  const at = (column: MapColumn): number => columns.indexOf(column);
  const pods = endsOfPods(groups, at("pods"));
  const bottom = groups.reduce((most, { top, height }) => Math.max(most, top + height), 0);
  const storage = placeStorage(picture, groups, bottom === 0 ? 0 : bottom + BELOW);
  const boxes = new Map(groups.map(({ group, top, height }) => [group, top + height / 2]));
  const middleOf = (key: string): number | undefined => pods.get(key)?.middle;
  const middlesBehind = (service: string): readonly number[] =>
    (behind.get(service) ?? []).flatMap((group) => boxes.get(group) ?? []);
  const entrances = placeEntrances(picture, { middleOf, middlesBehind }, bottom);
  const lowest = (cards: readonly MapCard[], height: number): number =>
    cards.reduce((most, { top }) => Math.max(most, top + height), 0);
  const high = Math.max(
    bottom,
    lowest([...storage.claims, ...storage.volumes], ROW),
    lowest([...entrances.services, ...entrances.ingresses], TALL),
  );
  const cards = { ...entrances, ...storage };
  const ends = new Map([
    ...pods,
    ...endsOfCards(cards.ingresses, at("ingresses"), true),
    ...endsOfCards(cards.services, at("services"), true),
    ...endsOfCards(cards.claims, at("claims"), false),
    ...endsOfCards(cards.volumes, at("volumes"), false),
  ]);
  const tracks = strokesOf([...linesBetween(picture, groups, ends), ...reachLines(groups, at("pods"))], columns.length);
  return { namespace, picture, height: high, groups, cards, tracks, hidden: ordered.length - picture.groups.length };
}

export interface AllMaps {
  /** The columns that have content. */
  readonly columns: readonly MapColumn[];
  readonly maps: readonly NamespaceMap[];
  /** Many pods need the room more than large letters. */
  readonly isDense: boolean;
  /** How many namespaces are left out. */
  readonly hidden: number;
}

/** A map for each namespace with pods, Services or claims. */
export function mapsOf(asked: MapAsked): AllMaps {
  const { ingresses, services, groups, volumes } = asked.picture;
  const full: Readonly<Record<MapColumn, boolean>> = {
    ingresses: ingresses.length > 0,
    services: services.some(leadsInside),
    pods: true,
    claims: volumes.claims.length > 0 || groups.some(({ slots }) => slots.some(({ claims }) => claims.length > 0)),
    volumes: volumes.claims.some(({ claim }) => claim.volume) || volumes.loose.length > 0,
  };
  const columns = COLUMNS.filter((one) => full[one]);
  const namespaces = new Set(
    [...groups, ...volumes.claims, ...ingresses, ...services.filter(leadsInside)].map(
      ({ key }) => parseSummaryKey(key).namespace,
    ),
  );
  const maps = [...namespaces]
    .sort()
    .slice(0, MOST_MAPS)
    .map((namespace) => layOut(namespace, asked, columns));
  return { columns, maps, isDense: isLarge(groups), hidden: namespaces.size - maps.length };
}
