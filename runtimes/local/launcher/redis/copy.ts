/**
 * Takes what a Redis or Valkey has in memory to a copy of the cluster, without stopping the server.
 *
 * The origin writes that to a folder of its pod, for the duration of the copy. In the copy, the entry point finds the
 * folder's files, and the rest is applied before the first client can connect.
 */
import {
  copyFileSync,
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from "node:fs";
import type { Socket } from "node:net";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { removeTreeSync } from "../../../../host/files/remove-tree.js";
import type { RunContainer, SaveFailure } from "../../messages.js";
import { type CallServer, createRedisClient, isLoading } from "./client.js";
import { findVolume, type RedisSettings, saveSnapshot } from "./save.js";
import {
  followsPrimary,
  isSentinel,
  listStartDirectives,
  parseConfig,
  parseInfo,
  planRestore,
  type RedisSetup,
  type RedisState,
} from "./state.js";

const POLL_MS = 10;
/** How long a replica may take to reach its primary. The transfer of the keys has no limit. */
const LINK_TIMEOUT_MS = 15_000;
const SYNC_DELAY = "repl-diskless-sync-delay";

/** It is written last, so it shows that the folder is complete. `redis.sh` reads the other files. */
const STATE_FILE = "state.json";
const KEYS_FILE = "keys.rdb";
/** The server's own RDB file has this suffix while another takes its place. */
const SET_ASIDE = ".mockube-set-aside";

interface RedisCopyOptions {
  readonly container: RunContainer;
  /** The folder that is copied with the pod's volumes. */
  readonly carryFolder: string;
  /** Where the entry point looks for that folder's files, on this machine. */
  readonly startFolder: string;
  /** Resolves to undefined until the server listens. */
  findSettings(): Promise<RedisSettings | undefined>;
  connect(port: number): Promise<Socket | undefined>;
  onHost(file: string): string;
}

interface ResumeContext {
  listRedisCopies(): RedisCopy[];
  warn(line: string): void;
}

/** Clients are refused while it is `restoring`. While it is `catchingUp`, only its ports are not reported yet. */
type ResumeStage = "restoring" | "catchingUp" | "serving" | "closed";

async function readSetup(call: CallServer): Promise<RedisSetup> {
  const config = await call("CONFIG", "GET", "*");
  const users = await call("ACL", "LIST");
  return { config: config.isError ? {} : parseConfig(config.items), users: users.isError ? [] : users.items };
}

function putDumpBack(dump: string): void {
  if (existsSync(dump + SET_ASIDE)) renameSync(dump + SET_ASIDE, dump);
  else removeTreeSync(dump);
  // A rename does nothing if both names are links to one file.
  removeTreeSync(dump + SET_ASIDE);
}

export class RedisCopy {
  private stage: ResumeStage = "serving";
  private hasCapture = false;
  private hurrying: Promise<void> | undefined;

  constructor(private readonly options: RedisCopyOptions) {
    const { carryFolder, startFolder } = options;
    if (!existsSync(path.join(carryFolder, STATE_FILE))) return;
    this.stage = "restoring";
    mkdirSync(startFolder);
    for (const name of readdirSync(carryFolder))
      copyFileSync(path.join(carryFolder, name), path.join(startFolder, name));
  }

  get refusesClients(): boolean {
    return this.stage === "restoring";
  }

  get isResuming(): boolean {
    return this.stage === "restoring" || this.stage === "catchingUp";
  }

  close(): void {
    this.discardCapture();
    this.stage = "closed";
  }

  /** Fills the folder. Call it after `saveRedis`, with the same connection. */
  async capture(call: CallServer, { dumpFile, takesSnapshots }: RedisSettings): Promise<SaveFailure | undefined> {
    const { carryFolder, container, onHost } = this.options;
    const reply = await call("INFO");
    if (isLoading(reply)) return undefined;
    if (reply.isError) return { reason: `the server answered INFO with "${reply.text}"` };
    const info = parseInfo(reply.text);
    const write = (name: string, text: string): void => writeFileSync(path.join(carryFolder, name), text);
    this.hasCapture = true;
    removeTreeSync(carryFolder);
    mkdirSync(carryFolder, { recursive: true, mode: 0o700 });

    const setup = isSentinel(info) ? { config: {}, users: [] } : await readSetup(call);
    if (isSentinel(info)) {
      // A sentinel keeps all that it knows in its configuration file.
      copyFileSync(onHost(info.config_file ?? ""), path.join(carryFolder, "sentinel.conf"));
    } else {
      const isPersistent = info.aof_enabled === "1" || Boolean(setup.config.save ?? takesSnapshots);
      const hasOwnKeys = isPersistent && findVolume(container, setup.config.dir ?? dumpFile ?? "") !== undefined;
      const failure = hasOwnKeys ? undefined : await this.captureKeys(call, dumpFile);
      if (failure) return failure;
      write("directives", `${listStartDirectives(info, { hasOwnKeys }).join("\n")}\n`);
    }
    const hasHealthyCluster = info.cluster_enabled === "1" && (await isClusterHealthy(call));
    const state: RedisState = { format: 1, ...setup, followsPrimary: followsPrimary(info), hasHealthyCluster };
    write(STATE_FILE, JSON.stringify(state));
    return undefined;
  }

  /** Leaves the server's folder as it was, so that a restart still loses the keys. */
  private async captureKeys(call: CallServer, dumpFile: string | undefined): Promise<SaveFailure | undefined> {
    if (!dumpFile) return { reason: "it saves to no volume, and was started by a path that its image does not have" };
    const dump = this.options.onHost(dumpFile);
    removeTreeSync(dump + SET_ASIDE);
    if (existsSync(dump)) linkSync(dump, dump + SET_ASIDE);
    try {
      const failure = await saveSnapshot(call, undefined);
      if (!failure) copyFileSync(dump, path.join(this.options.carryFolder, KEYS_FILE));
      return failure;
    } finally {
      putDumpBack(dump);
    }
  }

  discardCapture(): void {
    if (this.hasCapture) removeTreeSync(this.options.carryFolder);
    this.hasCapture = false;
  }

  /** Call it when the container's process has started. Resolves when the server is as it was in the origin. Never rejects. */
  async resume(context: ResumeContext): Promise<void> {
    if (this.stage !== "restoring") return;
    const { carryFolder, startFolder, container } = this.options;
    const report = (problem: string): void =>
      context.warn(`the server of pod ${container.pod} differs after the fork or restore: ${problem}`);
    try {
      const state: RedisState = JSON.parse(readFileSync(path.join(carryFolder, STATE_FILE), "utf8"));
      await this.whenLoaded(async (call, { dumpFile }) => {
        if (dumpFile && existsSync(path.join(carryFolder, KEYS_FILE))) putDumpBack(this.options.onHost(dumpFile));
        // A script that starts the server again would get the keys of the past.
        removeTreeSync(startFolder);
        for (const command of planRestore(state, await readSetup(call))) {
          const { isError } = await call(...command);
          if (isError) report(`it has refused ${command.slice(0, 3).join(" ")}`);
        }
        if (this.refusesClients) this.stage = "catchingUp";
        const problem = await catchUp(call, state, context);
        if (problem) report(problem);
      });
    } catch (error) {
      if (this.isResuming) report((error as Error).message);
    }
    // If the container has ended first, its next start needs the folder.
    if (!this.isResuming) return;
    removeTreeSync(carryFolder);
    this.stage = "serving";
  }

  /** Returns false if the server does not listen. */
  private async withClient(use: (call: CallServer, settings: RedisSettings) => Promise<void>): Promise<boolean> {
    const settings = await this.options.findSettings();
    const socket = settings && (await this.options.connect(settings.port));
    if (!socket) return false;
    try {
      const call = createRedisClient(socket);
      if (settings.password) await call("AUTH", settings.password);
      await use(call, settings);
      return true;
    } finally {
      socket.destroy();
    }
  }

  private async whenLoaded(use: (call: CallServer, settings: RedisSettings) => Promise<void>): Promise<void> {
    const useLoaded = async (call: CallServer, settings: RedisSettings): Promise<void> => {
      while (parseInfo((await call("INFO", "persistence")).text).loading === "1") await sleep(POLL_MS);
      await use(call, settings);
    };
    while (this.isResuming && !(await this.withClient(useLoaded))) await sleep(POLL_MS);
  }

  /** By default, a primary waits five seconds for more replicas before it sends its keys. Never rejects. */
  hurryReplicas(): Promise<void> {
    const hurry = async (call: CallServer): Promise<void> => {
      const isAwaited = async (): Promise<boolean> =>
        (await call("INFO", "replication")).text.includes("state=wait_bgsave");
      if (!(await isAwaited())) return;
      const delay = await call("CONFIG", "GET", SYNC_DELAY);
      if (delay.isError) return;
      await call("CONFIG", "SET", SYNC_DELAY, "0");
      while (await isAwaited()) await sleep(POLL_MS);
      await call("CONFIG", "SET", SYNC_DELAY, delay.text);
    };
    if (this.stage !== "serving") return Promise.resolve();
    // If the server has gone, its replica reports that.
    this.hurrying ??= Promise.allSettled([this.withClient(hurry)]).then(() => {
      this.hurrying = undefined;
    });
    return this.hurrying;
  }
}

const isClusterHealthy = async (call: CallServer): Promise<boolean> =>
  parseInfo((await call("CLUSTER", "INFO")).text).cluster_state === "ok";

/** Waits until a replica is in step, and a cluster takes commands. Returns what is still wrong otherwise. */
async function catchUp(call: CallServer, state: RedisState, context: ResumeContext): Promise<string | undefined> {
  let deadline = performance.now() + LINK_TIMEOUT_MS;
  const pause = (): Promise<boolean> => sleep(POLL_MS * 3, performance.now() < deadline);
  while (state.followsPrimary) {
    const info = parseInfo((await call("INFO", "replication")).text);
    if (info.master_link_status !== "down") break;
    if (info.master_sync_in_progress === "1") deadline = performance.now() + LINK_TIMEOUT_MS;
    await Promise.all(context.listRedisCopies().map((other) => other.hurryReplicas()));
    if (!(await pause())) return `it has not reached its primary ${info.master_host}`;
  }
  while (state.hasHealthyCluster && !(await isClusterHealthy(call))) {
    if (!(await pause())) return "its cluster is down";
  }
  return undefined;
}
