/** The protocol between replicas of a server: one JSON value per line. */
import type { Duplex } from "node:stream";
import type { Process } from "../program.js";
import { dialHost, NameError, Unreachable } from "../shell/system/connection.js";

/** The longest line that is accepted. */
const LONGEST = 64 * 1024 * 1024;
const [FIRST_MS, LAST_MS] = [1000, 10_000];

/** Runs `work` so that an unexpected error ends this server, not the sender. */
function guarded(process: Process, work: () => void): void {
  try {
    work();
  } catch (error) {
    process.after(0, () => {
      throw error;
    });
  }
}

export type SendValue = (value: unknown) => void;

/**
 * Reads values from a connection, and returns a function that writes one. A line that is not JSON ends the connection.
 */
function exchange(process: Process, connection: Duplex, hear: (value: unknown) => void): SendValue {
  let text = "";
  const read = (line: string): void => {
    let value: unknown;
    try {
      value = JSON.parse(line);
    } catch {
      connection.destroy();
      return;
    }
    guarded(process, () => hear(value));
  };
  connection.setEncoding("utf8");
  connection.on("error", () => connection.destroy());
  connection.on("data", (more: string) => {
    text += more;
    const lines = text.split("\n");
    text = lines.pop() ?? "";
    for (const line of lines) if (!connection.destroyed) read(line);
    // input that does not start with a JSON object belongs to another protocol
    if (text.length > LONGEST || (text !== "" && !text.startsWith("{"))) connection.destroy();
  });
  return (value) => {
    if (!connection.destroyed && !connection.writableEnded) connection.write(`${JSON.stringify(value)}\n`);
  };
}

interface CalledPlace {
  joined(connection: Duplex): void;
  /** Triggers a reconnect. Set while there is no connection. */
  wake?: (() => void) | undefined;
  /** The backoff has elapsed. */
  isRested: boolean;
}

/**
 * Connects to other servers. After a failure or disconnect, `again` is called with increasing backoff. The dialing
 * processes always wait for something, so that they do not count as busy.
 */
class PeerCalls {
  private readonly places = new Map<string, CalledPlace>();

  constructor(
    private readonly process: Process,
    private readonly again: () => void,
  ) {}

  /** Does nothing if the address is already being dialed. `isUrgent` skips the backoff. */
  call(host: string, port: number, joined: (connection: Duplex) => void, isUrgent: boolean): void {
    const name = `${host}:${port}`;
    const known = this.places.get(name);
    if (known) {
      known.joined = joined;
      if (known.isRested || isUrgent) known.wake?.();
      return;
    }
    const place: CalledPlace = { joined, isRested: false };
    this.places.set(name, place);
    this.run(host, port, place).catch((error: unknown) =>
      guarded(this.process, () => {
        throw error;
      }),
    );
  }

  private async run(host: string, port: number, place: CalledPlace): Promise<never> {
    const { process } = this;
    for (let wait = FIRST_MS; ; wait = Math.min(2 * wait, LAST_MS)) {
      try {
        const { stream } = await dialHost(process, host, port);
        const closed = new Promise<void>((resolve) => stream.once("close", resolve));
        place.joined(stream);
        await process.until(closed);
        wait = FIRST_MS;
      } catch (error) {
        if (!(error instanceof NameError || error instanceof Unreachable)) throw error;
      }
      const called = new Promise<void>((resolve) => (place.wake = resolve));
      const stop = process.after(wait, () => {
        place.isRested = true;
        this.again();
      });
      await process.until(called);
      stop();
      place.wake = undefined;
      place.isRested = false;
    }
  }
}

/** The callbacks through which a server handles its peers. */
export interface PeerTalk {
  /** Handles a message and returns the sender's name. Undefined rejects the sender and closes its connection. */
  hear(message: unknown): string | undefined;
  /** Builds the state message for a peer. `to`: its name, if known. */
  tell(to: string | undefined): unknown;
  /** The last connection to this peer has ended. */
  lose(name: string): void;
  /** Called after a change, and when a peer can be dialed again. */
  settle(): void;
  /** Answers a client that uses the same port. False if the message is a peer's. */
  serve?(message: unknown, send: SendValue): boolean;
}

interface PeerLink {
  readonly send: SendValue;
  name?: string | undefined;
  isGreeted: boolean;
}

/** The connections between a server and its peers. Either side can make them, and both use them. */
export class PeerLinks {
  private readonly links = new Map<Duplex, PeerLink>();
  private readonly calls: PeerCalls;
  private isOver = false;

  constructor(
    private readonly process: Process,
    private readonly talk: PeerTalk,
  ) {
    this.calls = new PeerCalls(process, () => talk.settle());
  }

  accept(connection: Duplex): PeerLink {
    const { talk, links } = this;
    const send = exchange(this.process, connection, (message) => {
      if (talk.serve?.(message, send)) return;
      link.name = talk.hear(message);
      if (link.name === undefined) connection.destroy();
      else {
        if (!link.isGreeted) this.greet(link);
        talk.settle();
      }
    });
    const link: PeerLink = { send, isGreeted: false };
    links.set(connection, link);
    connection.once("close", () => {
      links.delete(connection);
      const { name } = link;
      if (this.isOver || name === undefined || this.to(name)) return;
      talk.lose(name);
      talk.settle();
    });
    return link;
  }

  private greet(link: PeerLink, to = link.name): void {
    link.isGreeted = true;
    link.send(this.talk.tell(to));
  }

  private to = (name: string): PeerLink | undefined => [...this.links.values()].find((link) => link.name === name);

  /** Connects to a server, unless that is being tried already. `name`: absent when it is not known yet. */
  call(host: string, port: number, name?: string): void {
    this.calls.call(host, port, (connection) => this.greet(this.accept(connection), name), name === undefined);
  }

  /** Sends the current state to all peers. */
  tellAll(): void {
    for (const name of new Set([...this.links.values()].map((link) => link.name)))
      if (name !== undefined) this.to(name)?.send(this.talk.tell(name));
  }

  /** Sends something to one peer. */
  send(name: string, message: unknown): void {
    this.to(name)?.send(message);
  }

  /** Ends the connections to a peer. */
  part(name: string): void {
    for (const [connection, link] of this.links) if (link.name === name) connection.destroy();
  }

  close(): void {
    this.isOver = true;
    for (const connection of this.links.keys()) connection.destroy();
  }
}
