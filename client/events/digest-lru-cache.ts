/** Stands for a text, and takes a fifth of its memory: a cluster remembers thousands of Events. */
export type Digest = number;

/** 52 bits: among ten thousand texts, the chance that two have the same digest is one in a hundred million. */
export function digest(text: string): Digest {
  let [a, b] = [0x811c9dc5, 0x9747b28c];
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    a = Math.imul(a ^ unit, 0x01000193);
    b = Math.imul(b ^ unit, 0x85ebca6b);
    b ^= b >>> 13;
  }
  return (a >>> 0) * 2 ** 20 + (b >>> 12);
}

/** What is remembered about a text. */
interface DigestLruEntry<V> {
  /** Milliseconds since the epoch. */
  readonly time: number;
  readonly value: V;
}

const NONE = -1;
/**
 * The links of each place: the next place with the same remainder, the one used before, the one used after, and the
 * first place with this remainder.
 */
const [NEXT, OLDER, NEWER, FIRST, LINKS] = [0, 1, 2, 3, 4];

/**
 * Forgets the entry that was not used for longest. It takes a quarter of the memory of a Map, as a cluster can have
 * tens of thousands of these.
 */
export class DigestLruCache<V> {
  readonly #keys: Digest[] = [];
  readonly #times: number[] = [];
  readonly #values: V[] = [];
  #links = new Int16Array(0);
  #oldest = NONE;
  #newest = NONE;

  /** `limit`: a power of two. */
  constructor(private readonly limit: number) {}

  get(key: Digest): DigestLruEntry<V> | undefined {
    const place = this.#find(key);
    if (place === NONE) return undefined;
    this.#leave(place);
    this.#join(place);
    return { time: this.#times[place], value: this.#values[place] };
  }

  set(key: Digest, time: number, value: V): void {
    let place = this.#find(key);
    if (place !== NONE) this.#leave(place);
    else {
      place = this.#free();
      this.#keys[place] = key;
      this.#enter(place);
    }
    this.#join(place);
    this.#times[place] = time;
    this.#values[place] = value;
  }

  /** The index of the link to the first place with the same remainder. */
  #bucket(key: Digest): number {
    return (key % (this.#links.length / LINKS)) * LINKS + FIRST;
  }

  #find(key: Digest): number {
    if (this.#links.length === 0) return NONE;
    let place = this.#links[this.#bucket(key)];
    while (place !== NONE && this.#keys[place] !== key) place = this.#links[place * LINKS + NEXT];
    return place;
  }

  #enter(place: number): void {
    const bucket = this.#bucket(this.#keys[place]);
    this.#links[place * LINKS + NEXT] = this.#links[bucket];
    this.#links[bucket] = place;
  }

  /** A free place, or the one that was not used for longest. */
  #free(): number {
    const places = this.#keys.length;
    if (places < this.limit) {
      if (places * LINKS === this.#links.length) this.#grow();
      return places;
    }
    const place = this.#oldest;
    this.#leave(place);
    let link = this.#bucket(this.#keys[place]);
    while (this.#links[link] !== place) link = this.#links[link] * LINKS + NEXT;
    this.#links[link] = this.#links[place * LINKS + NEXT];
    return place;
  }

  #grow(): void {
    const before = this.#links;
    this.#links = new Int16Array(Math.max(8 * LINKS, before.length * 2)).fill(NONE);
    for (let place = 0; place < this.#keys.length; place++) {
      for (const link of [OLDER, NEWER]) this.#links[place * LINKS + link] = before[place * LINKS + link];
      this.#enter(place);
    }
  }

  /** Removes a place from the order of use. */
  #leave(place: number): void {
    const older = this.#links[place * LINKS + OLDER];
    const newer = this.#links[place * LINKS + NEWER];
    if (older === NONE) this.#oldest = newer;
    else this.#links[older * LINKS + NEWER] = newer;
    if (newer === NONE) this.#newest = older;
    else this.#links[newer * LINKS + OLDER] = older;
  }

  /** Puts a place at the end of the order of use. */
  #join(place: number): void {
    this.#links[place * LINKS + OLDER] = this.#newest;
    this.#links[place * LINKS + NEWER] = NONE;
    if (this.#newest === NONE) this.#oldest = place;
    else this.#links[this.#newest * LINKS + NEWER] = place;
    this.#newest = place;
  }
}
