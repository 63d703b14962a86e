/** Starts real and simulated servers behind one interface. */
import { mkdirSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import { cluster } from "../../test/simulation/containers.js";
import { startRealServer } from "../compare/real-server.js";

export type ServerName = "primary" | "replica";

export interface LaunchedServer {
  readonly exited: Promise<unknown>;
  connect(): Promise<Duplex>;
  signal(name: "TERM" | "KILL"): void;
}

export interface ServerLauncher {
  /** The host and port at which the replica reaches the primary. */
  readonly primaryAddress: readonly string[];
  /** Each name has a data folder that outlives the server. */
  launch(name: ServerName, args: readonly string[]): Promise<LaunchedServer>;
  /** Moves a manual clock to the real time. */
  syncClock?(): void;
}

/** These remove pauses, and pings that would make a partial resynchronization depend on timing. */
const REAL_OPTIONS = "--bind 127.0.0.1 --hz 100 --repl-diskless-sync-delay 0 --repl-ping-replica-period 3600".split(
  " ",
);

export function realLauncher(program: string, folder: string, port: number): ServerLauncher {
  return {
    primaryAddress: ["127.0.0.1", String(port)],
    async launch(name, args) {
      const cwd = join(folder, name);
      mkdirSync(cwd, { recursive: true });
      // Commands go through a socket in our own folder, so they cannot reach another server that has the port.
      const socket = join(cwd, "socket");
      const addresses = ["--port", name === "primary" ? String(port) : "0", "--unixsocket", socket];
      const command = [program, ...REAL_OPTIONS, ...addresses, ...args];
      const server = await startRealServer(command, /ready to accept connections/i, { cwd });
      return { ...server, connect: async () => connect(socket) };
    },
  };
}

const POD_ADDRESSES = { primary: "10.244.1.2", replica: "10.244.1.3" };

export function simulatedLauncher(image: string, folder: string): ServerLauncher {
  const { clock, containers, start } = cluster(folder);
  return {
    primaryAddress: [POD_ADDRESSES.primary, "6379"],
    syncClock: () => clock.advance(Math.max(0, Date.now() - clock.now())),
    async launch(name, args) {
      const { container } = start({
        image: `docker.io/library/${image}`,
        address: POD_ADDRESSES[name],
        args: ["redis-server", "--hz", "100", ...args],
        mounts: [{ path: "/data", source: { kind: "folder", folder: join(folder, "volumes", name) } }],
      });
      await container.whenIdle();
      return {
        exited: container.exited,
        connect: () => containers.connect(POD_ADDRESSES[name], 6379),
        signal: (signal) => (signal === "KILL" ? container.kill() : container.signal(signal)),
      };
    },
  };
}
