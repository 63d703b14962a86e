/** A real server in a temporary folder, and a real mongosh that is connected to it. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startRealServer } from "../compare/real-server.js";
import { DEFINE_DUMP, DUMP, readResults, type StepResult } from "./session.js";

const PROMPT = "<<prompt>>";
const DROP_ALL = `db.getMongo().getDBNames().filter((name) => !["admin", "config", "local"].includes(name)).forEach((name) => db.getSiblingDB(name).dropDatabase()); use("test")`;
const OFFLINE_CONFIG = { enableTelemetry: false, snippetIndexSourceURLs: "", updateURL: "", disableLogging: true };
const INITIATE = "rs.initiate(); while (!db.hello().isWritablePrimary) sleep(50)";

export interface RealMongo {
  run(step: string): Promise<StepResult>;
  /** Drops the data. The shell keeps its variables, because it takes seconds to start. */
  reset(): Promise<unknown>;
  stop(): Promise<void>;
}

export async function startRealMongo(mongod: string, mongosh: string, isReplicaSet = false): Promise<RealMongo> {
  const folder = mkdtempSync(join(tmpdir(), "mongo-compare-"));
  const flags = ["--dbpath", folder, "--unixSocketPrefix", folder, "--bind_ip", "127.0.0.1"];
  if (isReplicaSet) flags.push("--replSet", "rs0", "--oplogSize", "10");
  const server = await startRealServer([mongod, ...flags], /Waiting for connections/);
  // The socket is in our own folder, so the shell cannot reach another server.
  const url = `mongodb://${encodeURIComponent(join(folder, "mongodb-27017.sock"))}/?directConnection=true`;
  mkdirSync(join(folder, ".mongodb/mongosh"), { recursive: true });
  writeFileSync(join(folder, ".mongodb/mongosh/config"), JSON.stringify(OFFLINE_CONFIG));
  const setup = `prompt = "${PROMPT}"; ${DEFINE_DUMP}; null`;
  const shell = spawn(mongosh, [url, "--quiet", "--shell", "--eval", setup], {
    env: { ...process.env, HOME: folder, TZ: "UTC" },
    stdio: ["pipe", "pipe", "inherit"],
  });
  const closed = once(shell, "close");
  const chunks: AsyncIterator<string> = shell.stdout.setEncoding("utf8")[Symbol.asyncIterator]();

  async function readToPrompt(): Promise<string> {
    let text = "";
    while (!text.includes(PROMPT)) {
      const { done, value } = await chunks.next();
      if (done) throw new Error(`mongosh exited:\n${text}`);
      text += value;
    }
    return text.replaceAll(PROMPT, "");
  }
  function enter(line: string): Promise<string> {
    shell.stdin.write(`${line}\n`);
    return readToPrompt();
  }
  async function stop(): Promise<void> {
    shell.kill("SIGKILL");
    shell.stdout.destroy();
    server.signal("KILL");
    await Promise.allSettled([closed, server.exited]);
    rmSync(folder, { recursive: true });
  }

  try {
    await Promise.race([closed, readToPrompt()]);
    if (isReplicaSet) await enter(INITIATE);
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    run: async (step) => readResults((await enter(step)) + (await enter(DUMP)), Date.now())[0],
    reset: () => enter(DROP_ALL),
    stop,
  };
}
