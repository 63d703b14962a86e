/**
 * Records the changes so far, so that any moment can be shown again. The server has one for pages that are opened
 * later, and each page has its own.
 */
import type { ObjectSummary } from "./summary.js";

export interface FilmChange {
  /** Milliseconds since the epoch. */
  readonly at: number;
  readonly key: string;
  /** Absent if the object was deleted. */
  readonly now?: ObjectSummary;
}

/** All objects at one moment, by key. */
export type Scene = ReadonlyMap<string, ObjectSummary>;

/** The first message for a page; changes follow. */
export interface FilmStart {
  readonly at: number;
  readonly scene: readonly (readonly [string, ObjectSummary])[];
  readonly changes: readonly FilmChange[];
}

/** How many changes are kept. The oldest half is dropped at once, which is faster than one by one. */
const MAX_CHANGES = 8000;
const KEPT_CHANGES = MAX_CHANGES / 2;

/** A new page gets only this many of the latest Events, because large clusters have thousands. */
const MAX_INITIAL_EVENTS = 1000;

function withoutOldEvents(scene: Scene): FilmStart["scene"] {
  const all = [...scene];
  const times = all.flatMap(([, object]) => (object.kind === "Event" ? object.last : [])).sort((a, b) => b - a);
  const oldest = times[MAX_INITIAL_EVENTS - 1] ?? 0;
  return all.filter(([, object]) => object.kind !== "Event" || object.last >= oldest);
}

function apply(scene: Map<string, ObjectSummary>, changes: readonly FilmChange[]): void {
  for (const { key, now } of changes)
    if (now) scene.set(key, now);
    else scene.delete(key);
}

export class Film {
  #begins: number;
  readonly #first: Map<string, ObjectSummary>;
  readonly #now: Map<string, ObjectSummary>;
  #changes: FilmChange[];
  /** The last two moments that were asked for, because all parts of the page ask for the same ones. */
  #cache: readonly (readonly [moment: number, scene: Scene])[] = [];

  constructor({ at, scene, changes }: FilmStart) {
    this.#begins = at;
    this.#first = new Map(scene);
    this.#now = new Map(scene);
    this.#changes = [...changes];
    apply(this.#now, changes);
  }

  /** The oldest moment that can be shown. */
  get begins(): number {
    return this.#begins;
  }
  /** The objects at that moment. */
  get first(): Scene {
    return this.#first;
  }
  get now(): Scene {
    return this.#now;
  }
  get changes(): readonly FilmChange[] {
    return this.#changes;
  }

  add(changes: readonly FilmChange[]): void {
    for (const change of changes) this.#changes.push(change);
    this.#cache = [];
    apply(this.#now, changes);
    if (this.#changes.length <= MAX_CHANGES) return;
    const old = this.#changes.slice(0, -KEPT_CHANGES);
    this.#changes = this.#changes.slice(-KEPT_CHANGES);
    apply(this.#first, old);
    this.#begins = old.at(-1)?.at ?? this.#begins;
  }

  /** The objects at a moment, including its own changes. */
  at(moment: number): Scene {
    const known = this.#cache.find(([at]) => at === moment);
    if (known) return known[1];
    const scene = new Map(this.#first);
    const later = this.#changes.findIndex(({ at }) => at > moment);
    apply(scene, later < 0 ? this.#changes : this.#changes.slice(0, later));
    this.#cache = [...this.#cache.slice(-1), [moment, scene]];
    return scene;
  }

  /** Serializes the history, for the constructor of a copy. */
  start(): FilmStart {
    return { at: this.#begins, scene: withoutOldEvents(this.#first), changes: this.#changes };
  }
}
