/** UDP between the cluster's pods. */
import { SystemError } from "../errors.js";
import type { Datagrams } from "../program.js";
import { isOwn, type NetworkAddress, type WiresOptions } from "./wires.js";

type Hear = (bytes: Uint8Array, from: NetworkAddress) => void;

/** An open UDP port. */
interface Box {
  readonly hear: Hear;
  /**
   * Connection tracking: maps each endpoint to the address that was sent to. Replies from these endpoints bypass
   * NetworkPolicies.
   */
  readonly asked: Map<string, NetworkAddress>;
}

const LOOPBACK = "127.0.0.1";
const [FIRST_PORT, LAST_PORT] = [32_768, 60_999];
/** How many endpoints a port remembers. */
const MOST = 1000;

const keyOf = ({ address, port }: NetworkAddress): string => `${address} ${port}`;

export class DatagramWires {
  private readonly boxes = new Map<string, Box>();
  private lastPort = LAST_PORT;

  constructor(private readonly options: WiresOptions) {}

  /** Throws SystemError EADDRINUSE. */
  bind(address: string, wanted: number, hear: Hear): Datagrams {
    const own = { address, port: wanted || this.freePort(address) };
    const key = keyOf(own);
    if (this.boxes.has(key)) throw new SystemError("EADDRINUSE");
    const box: Box = { hear, asked: new Map() };
    this.boxes.set(key, box);
    return {
      port: own.port,
      send: (bytes, to, port) => this.send(Uint8Array.from(bytes), own, box, { address: to, port }),
      close: () => void (this.boxes.get(key) === box && this.boxes.delete(key)),
    };
  }

  /** Whether a pod gets what is sent to an address, rather than a server outside of pods. */
  async reachesPod(from: string, to: NetworkAddress): Promise<boolean> {
    const route = this.options.route?.(to, from, "UDP");
    const place = route === "lost" ? undefined : route ? route.places[0] : to;
    if (!place || this.options.answers?.(place)) return false;
    return this.boxes.has(keyOf(place)) || (await this.options.wake?.(place.address)) === true;
  }

  portsOf(address: string): readonly number[] {
    const own = [...this.boxes.keys()].filter((key) => key.startsWith(`${address} `));
    return own.map((key) => Number(key.slice(address.length + 1))).sort((a, b) => a - b);
  }

  private freePort(address: string): number {
    for (let tries = FIRST_PORT; tries <= LAST_PORT; tries++) {
      this.lastPort = this.lastPort === LAST_PORT ? FIRST_PORT : this.lastPort + 1;
      if (!this.boxes.has(keyOf({ address, port: this.lastPort }))) return this.lastPort;
    }
    throw new SystemError("EADDRINUSE");
  }

  private async send(
    bytes: Uint8Array,
    own: NetworkAddress,
    { hear, asked }: Box,
    to: NetworkAddress,
  ): Promise<boolean> {
    const led = this.placeFor(own, asked, to);
    if (led === "refused" || led === "lost") return led === "lost";
    const isInner = isOwn(led.address);
    const place = isInner ? { address: own.address, port: to.port } : led;
    const isAnswer = this.boxes.get(keyOf(place))?.asked.has(keyOf(own));
    if (!isInner && !isAnswer && this.options.lets?.(own.address, place, "UDP") === false) return true;
    if (asked.size === MOST) asked.delete(asked.keys().next().value as string);
    asked.set(keyOf(place), to);
    const answerer = this.options.answers?.(place);
    if (answerer) {
      const answer = await answerer(bytes, own.address);
      if (answer) hear(answer, to);
      return true;
    }
    if (!this.boxes.has(keyOf(place)) && (await this.options.wake?.(place.address)) === false) return true;
    const box = this.boxes.get(keyOf(place));
    // replies appear to come from the address that the program sent to, such as a Service's
    box?.hear(bytes, box.asked.get(keyOf(own)) ?? { address: isInner ? LOOPBACK : own.address, port: own.port });
    return box !== undefined;
  }

  /** Picks the endpoint for an address. A Service keeps its previous endpoint while that exists. */
  private placeFor(
    own: NetworkAddress,
    asked: ReadonlyMap<string, NetworkAddress>,
    to: NetworkAddress,
  ): NetworkAddress | "lost" | "refused" {
    const route = this.options.route?.(to, own.address, "UDP");
    if (route === "lost") return "lost";
    if (!route) return to;
    const before = route.places.find((place) => {
      const last = asked.get(keyOf(place));
      return last?.address === to.address && last.port === to.port;
    });
    return before ?? route.places[0] ?? "refused";
  }
}
