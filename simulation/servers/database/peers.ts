/** The protocol between replicas of a server: one JSON value per line. */

import type { Duplex } from "node:stream";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import { closeWhenSilent } from "../../kernel/network/stalls.js";
import type { Process } from "../../kernel/program.js";
import { dialHost, HostUnreachableError, NameResolutionError } from "../../lib/net/connection.js";

/** The longest line that is accepted. */
const MAX_LINE_LENGTH = 64 * 1024 * 1024;
const MIN_BACKOFF_MS = 1000;
const MAX_BACKOFF_MS = 10_000;
/** A server starts its own timeout for a peer when the link closes, so that happens at the first missed heartbeat. */
const HEARTBEAT_MS = 1000;

/**
 * Throws an error from a timer of `process`. The error then ends that process, instead of propagating to the caller,
 * which can be the sender of a message.
 */
function throwInProcess(process: Process, error: unknown): void {
  process.after(0, () => {
    throw error;
  });
}

export type SendValue = (value: unknown) => void;

/**
 * Reads values from a connection, and returns a function that writes one. A line that is not JSON ends the connection.
 */
function openJsonChannel(
  process: Process,
  connection: Duplex,
  onMessage: (value: unknown) => void,
  refuseForeign?: PeerHandler["refuseForeign"],
): SendValue {
  const decoder = new TextDecoder();
  let partialLine = "";
  let isFirst = true;
  let isRefused = false;
  const handleLine = (line: string): void => {
    const value: unknown = unlessThrows(() => JSON.parse(line));
    if (value === undefined) return void connection.destroy();
    try {
      onMessage(value);
    } catch (error) {
      throwInProcess(process, error);
    }
  };

  connection.on("error", () => connection.destroy());
  connection.on("data", (chunk: Buffer) => {
    isRefused ||= isFirst && refuseForeign?.(connection, chunk) === true;
    isFirst = false;
    if (isRefused) return;
    partialLine += decoder.decode(chunk, { stream: true });
    const lines = partialLine.split("\n");
    partialLine = lines.pop() ?? "";
    for (const line of lines) if (!connection.destroyed) handleLine(line);

    const isOtherProtocol = partialLine !== "" && !partialLine.startsWith("{");
    if (partialLine.length > MAX_LINE_LENGTH || isOtherProtocol) connection.destroy();
  });

  return (value) => {
    if (!connection.destroyed && !connection.writableEnded) connection.write(`${JSON.stringify(value)}\n`);
  };
}

interface DialTarget {
  onConnect(connection: Duplex): void;
  /** Triggers a reconnect. Set while there is no connection. */
  wake?: (() => void) | undefined;
  isBackoffOver: boolean;
}

/**
 * Maintains outgoing connections to other servers. After a failure or disconnect, it waits for an increasing backoff
 * and then calls `onRetry`. It reconnects only when `dial` is called again. While waiting, the process counts as idle.
 */
class PeerDialer {
  private readonly targets = new Map<string, DialTarget>();

  constructor(
    private readonly process: Process,
    private readonly onRetry: () => void,
  ) {}

  /** Dials an address, unless it is already being dialed. `isUrgent` skips the backoff. */
  dial(host: string, port: number, onConnect: (connection: Duplex) => void, isUrgent: boolean): void {
    const name = `${host}:${port}`;
    const existing = this.targets.get(name);
    if (existing) {
      existing.onConnect = onConnect;
      if (existing.isBackoffOver || isUrgent) existing.wake?.();
      return;
    }
    const target: DialTarget = { onConnect, isBackoffOver: false };
    this.targets.set(name, target);
    this.runDialLoop(host, port, target).catch((error: unknown) => throwInProcess(this.process, error));
  }

  private async runDialLoop(host: string, port: number, target: DialTarget): Promise<never> {
    const { process } = this;
    for (let backoffMs = MIN_BACKOFF_MS; ; backoffMs = Math.min(2 * backoffMs, MAX_BACKOFF_MS)) {
      try {
        const { stream } = await dialHost(process, host, port);
        const closed = new Promise<void>((resolve) => stream.once("close", resolve));
        target.onConnect(stream);
        await process.until(closed);
        backoffMs = MIN_BACKOFF_MS;
      } catch (error) {
        if (!(error instanceof NameResolutionError || error instanceof HostUnreachableError)) throw error;
      }

      // Wait until `dial` asks for another attempt.
      const woken = new Promise<void>((resolve) => (target.wake = resolve));
      const cancelBackoff = process.after(backoffMs, () => {
        target.isBackoffOver = true;
        this.onRetry();
      });
      await process.until(woken);
      cancelBackoff();
      target.wake = undefined;
      target.isBackoffOver = false;
    }
  }
}

/** The callbacks through which a server handles its peers. */
export interface PeerHandler {
  /**
   * Handles a peer's message and returns the peer's name. Returning undefined rejects the peer and closes its
   * connection.
   */
  onMessage(message: unknown): string | undefined;
  /** Builds the state message for a peer, whose name may not be known yet. */
  stateFor(peerName: string | undefined): unknown;
  /** Called when the last connection to a peer has closed. */
  onDisconnect(name: string): void;
  /** Called after a peer's message or disconnect, and when a backoff ends so that a peer can be dialed again. */
  onChange(): void;
  /**
   * Handles a message from a client, since clients and peers share one port. Returns false if the message is from a
   * peer.
   */
  serve?(message: unknown, send: SendValue, connection: Duplex): boolean;
  /** Sees the first bytes of a connection. Returns true if they are in another protocol, and it has answered them. */
  readonly refuseForeign?: (connection: Duplex, bytes: Buffer) => boolean;
}

interface PeerLink {
  readonly connection: Duplex;
  readonly send: SendValue;
  /** The peer's name, which is unknown until its first message arrives. */
  name?: string | undefined;
  /** Whether this server has sent its first state message on the link. */
  isGreeted: boolean;
}

/** The connections between a server and its peers. Either side can open one, and both send over it. */
export class PeerLinks {
  private readonly links = new Map<Duplex, PeerLink>();
  private readonly dialer: PeerDialer;
  private isClosed = false;

  constructor(
    private readonly process: Process,
    private readonly handler: PeerHandler,
  ) {
    this.dialer = new PeerDialer(process, () => handler.onChange());
  }

  /** Starts to handle the messages of a connection, whichever side opened it. */
  accept(connection: Duplex): PeerLink {
    const send = openJsonChannel(
      this.process,
      connection,
      (message) => this.handleMessage(connection, link, message),
      this.handler.refuseForeign,
    );
    const link: PeerLink = { connection, send, isGreeted: false };
    this.links.set(connection, link);
    connection.once("close", () => this.handleClose(connection, link));
    return link;
  }

  private handleMessage(connection: Duplex, link: PeerLink, message: unknown): void {
    const wasFromClient = this.handler.serve?.(message, link.send, connection);
    if (wasFromClient) return;

    link.name = this.handler.onMessage(message);
    if (link.name === undefined) {
      connection.destroy();
      return;
    }
    if (!link.isGreeted) this.greet(link);
    this.handler.onChange();
  }

  private handleClose(connection: Duplex, { name }: PeerLink): void {
    this.links.delete(connection);
    if (this.isClosed || name === undefined) return;

    const hasOtherLink = this.findLink(name) !== undefined;
    if (hasOtherLink) return;
    this.handler.onDisconnect(name);
    this.handler.onChange();
  }

  private greet(link: PeerLink, peerName = link.name): void {
    link.isGreeted = true;
    closeWhenSilent(this.process, link.connection, () => HEARTBEAT_MS);
    link.send(this.handler.stateFor(peerName));
  }

  private findLink = (name: string): PeerLink | undefined =>
    [...this.links.values()].find((link) => link.name === name);

  /**
   * Connects to a server, unless an attempt is in progress. Omit `name` if the peer's name is not known yet, which also
   * skips any backoff.
   */
  dial(host: string, port: number, name?: string): void {
    const isUrgent = name === undefined;
    this.dialer.dial(host, port, (connection) => this.greet(this.accept(connection), name), isUrgent);
  }

  /** Sends the current state to all peers. */
  broadcast(): void {
    const peerNames = new Set([...this.links.values()].map((link) => link.name));
    for (const name of peerNames) {
      if (name !== undefined) this.findLink(name)?.send(this.handler.stateFor(name));
    }
  }

  send(name: string, message: unknown): void {
    this.findLink(name)?.send(message);
  }

  /** Ends the connections to a peer. */
  disconnect(name: string): void {
    for (const [connection, link] of this.links) if (link.name === name) connection.destroy();
  }

  close(): void {
    this.isClosed = true;
    for (const connection of this.links.keys()) connection.destroy();
  }
}
