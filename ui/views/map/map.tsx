/** The map of each namespace: objects in columns, and lines between those that belong together. */
import { useContext, useState } from "preact/hooks";
import type { ShownReason } from "../../film/told.js";
import { belongingTo } from "../../picture/belonging.js";
import type { MapColumn } from "../../picture/map/cards.js";
import { mapsOf, type NamespaceMap } from "../../picture/map/map.js";
import type { ScenePicture } from "../../picture/picture.js";
import type { Words } from "../../words/index.js";
import { Belonging } from "../choose.js";
import { Icon } from "../icon.js";
import { List } from "../list.js";
import { Cards } from "./cards.js";
import { Faults } from "./faults.js";
import { Ground } from "./ground.js";
import { Group } from "./group.js";
import { goByArrow } from "./keys.js";
import { Track } from "./track.js";
import { lengthOf } from "./units.js";

interface SheetProps {
  readonly of: NamespaceMap;
  readonly columns: readonly MapColumn[];
  readonly words: Words;
  readonly turn: (key: string) => void;
}

function Sheet({ of: { picture, height, groups, cards, tracks }, columns, words, turn }: SheetProps) {
  return (
    <div class="sheet" style={{ height: lengthOf(height) }}>
      {columns.map((column, i) => (
        <>
          <div key={column} class="column">
            {column === "pods" ? (
              <List class="boxes" label={words.mapColumns.pods}>
                {groups.map((one) => (
                  <Group key={one.group.key} of={one} picture={picture} words={words} turn={turn} />
                ))}
              </List>
            ) : (
              <Cards column={column} cards={cards[column]} picture={picture} words={words} />
            )}
          </div>
          {(i < columns.length - 1 || column === "pods") && <Track strokes={tracks[i] ?? []} height={height} />}
        </>
      ))}
    </div>
  );
}

const KINDS: Readonly<Record<MapColumn, string>> = {
  ingresses: "Ingress",
  services: "Service",
  pods: "Pod",
  claims: "PersistentVolumeClaim",
  volumes: "PersistentVolume",
};

const widthsOf = (columns: readonly MapColumn[]): string =>
  columns.map((column) => (column === "pods" ? "var(--pods)" : "var(--others)")).join(" var(--between) ") +
  (columns.at(-1) === "pods" ? " var(--between)" : "");

/** What the lines that are not continuous mean, if there are any. */
function Legend({ of, words }: { readonly of: readonly NamespaceMap[]; readonly words: Words }) {
  const lines = of.flatMap(({ tracks }) => tracks.flat()).map(({ line }) => line);
  const kinds = [
    { look: "silent", text: words.interrupted, isThere: lines.some(({ isSilent }) => isSilent) },
    { look: "allowed", text: words.mayReach, isThere: lines.some(({ isPolicy }) => isPolicy) },
  ];
  return (
    <p class="legend">
      {kinds.map(
        ({ look, text, isThere }) =>
          isThere && (
            <span key={look}>
              <svg class="track" viewBox="0 0 32 8" aria-hidden="true">
                <path class={look} d={look === "allowed" ? "M1 4H25" : "M1 4H31"} />
                {look === "allowed" && <path class="tip" d="M32 4L25 0V8Z" />}
              </svg>
              {text}
            </span>
          ),
      )}
    </p>
  );
}

/** In a scene with more objects, finding what belongs together takes too long for each move of the pointer. */
const MOST_POINTED = 3000;

interface MapProps {
  readonly picture: ScenePicture;
  readonly waits: ReadonlyMap<string, ShownReason>;
  readonly words: Words;
}

/** The object below the pointer, so that its way lights up before it is chosen. */
function usePointed() {
  const [pointed, setPointed] = useState<string>();
  const look = ({ target }: Event): void =>
    setPointed((target as Element).closest("[data-choose]")?.getAttribute("data-choose") ?? undefined);
  return { pointed, onPointerOver: look, onPointerLeave: () => setPointed(undefined) };
}

export function NamespaceMaps({ picture, waits, words }: MapProps) {
  const chosen = useContext(Belonging);
  const { pointed, ...pointer } = usePointed();
  const lit =
    chosen.size === 0 && pointed && picture.scene.size < MOST_POINTED ? belongingTo(picture.scene, pointed) : chosen;
  const [turned, setTurned] = useState<ReadonlySet<string>>(new Set());
  const { columns, maps, hidden, isDense } = mapsOf({ picture, waits, turned });
  const turn = (key: string): void =>
    setTurned((before) => new Set(before.has(key) ? [...before].filter((one) => one !== key) : [...before, key]));
  if (maps.length === 0) return null;
  return (
    <section class="map" aria-labelledby="map" onKeyDown={goByArrow} {...pointer}>
      <Belonging.Provider value={lit}>
        <div class="top">
          <h2 id="map">{words.map}</h2>
          <Faults groups={picture.groups} waits={waits} words={words} />
          <Ground machines={picture.machines} words={words} />
        </div>
        <div class={isDense ? "sheets dense" : "sheets"} style={{ "--columns": widthsOf(columns) }}>
          <div class="heads" aria-hidden="true">
            {columns.map((column, i) => (
              <span key={column} style={{ gridColumn: i * 2 + 1 }}>
                <Icon of={KINDS[column]} />
                {words.mapColumns[column]}
              </span>
            ))}
          </div>
          {maps.map((one) => (
            <div key={one.namespace} class="land">
              {maps.length > 1 && <h3>{one.namespace}</h3>}
              <Sheet of={one} columns={columns} words={words} turn={turn} />
              {one.hidden > 0 && <p class="empty">{words.more(one.hidden)}</p>}
            </div>
          ))}
        </div>
      </Belonging.Provider>
      <Legend of={maps} words={words} />
      {hidden > 0 && <p class="empty">{words.more(hidden)}</p>}
    </section>
  );
}
