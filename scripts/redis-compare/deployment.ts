/** One side of the comparison: a primary, an optional replica, and their clients. */
import { setTimeout as sleep } from "node:timers/promises";
import { type CommandWords, WireConnection, type WireReply } from "./connection.js";
import { normalizeReply } from "./replies.js";
import type { LaunchedServer, ServerLauncher, ServerName } from "./servers.js";

const CONTENT_COMMANDS: Readonly<Record<string, (key: string) => CommandWords>> = {
  "+list": (key) => ["LRANGE", key, "0", "-1"],
  "+hash": (key) => ["HGETALL", key],
  "+set": (key) => ["SMEMBERS", key],
  "+zset": (key) => ["ZRANGE", key, "0", "-1", "WITHSCORES"],
};

async function pollUntil(what: string, isDone: () => Promise<boolean>): Promise<void> {
  const deadline = Date.now() + 20_000;
  while (!(await isDone())) {
    if (Date.now() > deadline) throw new Error(`Timed out waiting for ${what}`);
    await sleep(20);
  }
}

interface ConnectedServer {
  readonly process: LaunchedServer;
  /** Runs the generated commands. */
  readonly client: WireConnection;
  /** Reads the state, without changing the client's database or protocol. */
  readonly observer: WireConnection;
}

export class RedisDeployment {
  private readonly servers = new Map<ServerName, ConnectedServer>();

  constructor(readonly launcher: ServerLauncher) {}

  get names(): ServerName[] {
    return [...this.servers.keys()];
  }

  server(name: ServerName): ConnectedServer {
    const server = this.servers.get(name);
    if (!server) throw new Error(`The ${name} is not running`);
    return server;
  }

  async connect(name: ServerName): Promise<WireConnection> {
    return new WireConnection(await this.server(name).process.connect());
  }

  async start(name: ServerName, args: readonly string[]): Promise<void> {
    const process = await this.launcher.launch(name, args);
    const [client, observer] = [
      new WireConnection(await process.connect()),
      new WireConnection(await process.connect()),
    ];
    this.servers.set(name, { process, client, observer });
  }

  /** `how` is a signal, or a `SHUTDOWN` command. */
  async stop(name: ServerName, how: string): Promise<void> {
    const { process, client, observer } = this.server(name);
    if (how === "TERM" || how === "KILL") process.signal(how);
    else observer.send(how.split(" "));
    await process.exited;
    client.close();
    observer.close();
    this.servers.delete(name);
  }

  async info(name: ServerName, section: string): Promise<Record<string, string>> {
    const text = String(await this.server(name).observer.run("INFO", section));
    if (!text.startsWith("$")) throw new Error(`INFO failed on the ${name}: ${text}`);
    return Object.fromEntries(text.split("\r\n").map((line) => line.split(":")));
  }

  /** Waits until `count` clients are blocked on the primary, or `connection` has a reply. */
  waitForBlocked(count: number, connection?: WireConnection): Promise<void> {
    const isDone = async () =>
      connection?.hasReply || (await this.info("primary", "clients")).blocked_clients === String(count);
    return pollUntil(`${count} blocked clients`, isDone);
  }

  private async isReplicated(): Promise<boolean> {
    if (this.servers.size < 2) return true;
    const primary = await this.info("primary", "replication");
    const replica = await this.info("replica", "replication");
    if (replica.role === "master") return true;
    const isLinked = replica.master_link_status === "up" && replica.master_replid === primary.master_replid;
    return isLinked && replica.master_repl_offset === primary.master_repl_offset;
  }

  /** Waits for replication and for background saves. */
  async settle(): Promise<void> {
    await pollUntil("the replica", () => this.isReplicated());
    for (const name of this.names)
      await pollUntil("a background save", async () => {
        const info = await this.info(name, "persistence");
        return ![info.rdb_bgsave_in_progress, info.aof_rewrite_in_progress, info.aof_rewrite_scheduled].includes("1");
      });
  }

  /** Returns the database, name, value and expiry time of every key. */
  async readData(name: ServerName): Promise<WireReply[]> {
    const { observer } = this.server(name);
    const rows: WireReply[] = [];
    for (const db of ["0", "1"]) {
      const [, names] = await observer.pipeline([
        ["SELECT", db],
        ["KEYS", "*"],
      ]);
      const keys = [...names]
        .slice(1)
        .map((key) => String(key).slice(1))
        .sort();
      const types = await observer.pipeline(keys.map((key) => ["TYPE", key]));
      const commands = keys.flatMap((key, i) => [
        CONTENT_COMMANDS[String(types[i])]?.(key) ?? ["GET", key],
        ["PEXPIRETIME", key],
      ]);
      const replies = (await observer.pipeline(commands)).map((reply, i) => normalizeReply(commands[i], reply));
      rows.push(...keys.map((key, i) => [db, key, types[i], replies[2 * i], replies[2 * i + 1]]));
    }
    return rows;
  }
}
