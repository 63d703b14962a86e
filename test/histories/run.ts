/**
 * Lets clients write, read, list and watch while the server is killed, its clock jumps and its disk fills, and writes
 * down what they saw.
 */
import { renameSync, writeFileSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { openStore } from "../../storage/index.js";
import { type BuiltPackage, ServerProcess } from "../support/built.js";
import type { HttpClient, Json } from "../support/http.js";
import type { Answer, Change, History, Operation, Watching } from "./history.js";

const PLACE = "/api/v1/namespaces/default/configmaps";
const PREFIX = "/registry/configmaps/default/h";
const KEYS = ["h0", "h1", "h2"];
const VERBS = ["create", "replace", "patch", "patch", "delete", "get", "get", "get", "list"] as const;
const TROUBLE = fileURLToPath(new URL("trouble.cjs", import.meta.url));

export interface Size {
  readonly clients: number;
  readonly watchers: number;
  /** Of each client between two kills. */
  readonly operations: number;
  readonly kills: number;
}

const objectOf = (name: string, value: string): object => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name },
  data: { value },
});
const read = (object: Json): Extract<Answer, { value: string }> => ({
  revision: Number(object.metadata.resourceVersion),
  value: object.data?.value ?? "",
});

async function request(api: HttpClient, verb: Operation["verb"], key: string, value: string): Promise<Answer> {
  const at = `${PLACE}/${key}`;
  const { code, body } = await (() => {
    switch (verb) {
      case "create":
        return api.request("POST", PLACE, { body: objectOf(key, value) });
      case "replace":
        return api.request("PUT", at, { body: objectOf(key, value) });
      case "patch":
        return api.request("PATCH", at, { body: { data: { value } }, type: "application/merge-patch+json" });
      case "delete":
        return api.request("DELETE", at);
      case "get":
        return api.get(at);
      case "list":
        return api.get(`${PLACE}?labelSelector=!other`);
    }
  })();
  if (code === 404) return { absent: true };
  if (code >= 300) return { refused: `${code} ${body?.message}` };
  if (verb === "delete") return { gone: true };
  if (verb !== "list") return read(body);
  const own = (body.items as Json[]).filter(({ metadata }) => KEYS.includes(metadata.name));
  return {
    revision: Number(body.metadata.resourceVersion),
    all: Object.fromEntries(own.map((object) => [object.metadata.name, read(object).value])),
  };
}

/** All changes since the first, out of the store itself. */
async function changesIn(file: string): Promise<Change[]> {
  const store = openStore({ file });
  const changes: Change[] = [];
  try {
    store
      .watch({
        prefix: PREFIX,
        afterRevision: store.compacted,
        onEvents(events) {
          for (const { type, revision, entry, key } of events)
            changes.push({
              revision,
              key: key.split("/").at(-1) as string,
              ...(type === "put" ? { value: read(JSON.parse(entry.bytes.toString())).value } : {}),
            });
        },
      })
      .stop();
  } finally {
    await store.close();
  }
  return changes;
}

export async function makeHistory(
  built: BuiltPackage,
  state: string,
  random: () => number,
  { clients, watchers, operations: many, kills }: Size,
): Promise<History> {
  const operations: Operation[] = [];
  const watchLogs = Array.from({ length: watchers }, (_, i) => ({
    client: clients + i,
    after: 0,
    seen: [] as Change[],
  }));
  const trouble = path.join(path.dirname(state), `${path.basename(state)}.json`);
  const env = { NODE_OPTIONS: `--require ${JSON.stringify(TROUBLE)}`, MOCKUBE_TROUBLE: trouble };
  let count = 0;
  /** Called when a client has ended, or one of its operations. */
  let onProgress = (): void => {};

  async function client(api: HttpClient, number: number, isOver: () => boolean): Promise<void> {
    for (let i = 0; i < many && !isOver(); i++) {
      const verb = VERBS[Math.floor(random() * VERBS.length)] as Operation["verb"];
      const key = verb === "list" ? "" : (KEYS[Math.floor(random() * KEYS.length)] as string);
      const value = `v${++count}`;
      const writes = verb === "create" || verb === "replace" || verb === "patch";
      const asked = { client: number, verb, key, ...(writes ? { value } : {}), began: performance.now() };
      const answer = await request(api, verb, key, value).catch(() => undefined);
      operations.push(answer ? { ...asked, ended: performance.now(), answer } : asked);
      onProgress();
      // the connection is cut: so is everything else
      if (!answer) return;
    }
  }
  async function watcher(api: HttpClient, watching: (typeof watchLogs)[number]): Promise<void> {
    const from = watching.seen.at(-1)?.revision ?? watching.after;
    const events = await api.watch(`${PLACE}?watch=true&resourceVersion=${from}`, () => false, 60_000).catch(() => []);
    for (const { type, object } of events) {
      if (type === "ERROR") throw new Error(`a watch from ${from} on ended with ${(object as Json).message}`);
      if (!KEYS.includes(object.metadata.name ?? "")) continue;
      const { revision, value } = read(object);
      watching.seen.push({ revision, key: object.metadata.name as string, ...(type === "DELETED" ? {} : { value }) });
    }
  }

  for (let round = 0; round <= kills; round++) {
    const server = new ServerProcess(
      built,
      state,
      ["--controllers", "none", "--environment", "none", "--nodes", "0", "--no-page"],
      env,
    );
    const api = await server.ready();
    if (round === 0) {
      const { body } = await api.get(PLACE);
      for (const watch of watchLogs) watch.after = Number(body.metadata.resourceVersion);
    }
    let isOver = false;
    const watching = watchLogs.map((watch) => watcher(api, watch));
    const disturb = (jump: number, full: boolean): void => {
      // the server may be reading what was there before
      writeFileSync(`${trouble}.new`, JSON.stringify({ jump, full }));
      renameSync(`${trouble}.new`, trouble);
      server.child.signal("SIGUSR2");
    };
    const before = operations.length;
    let busy = clients;
    const leave = (): void => {
      busy--;
      onProgress();
    };
    const working = Promise.all(Array.from({ length: clients }, (_, i) => client(api, i, () => isOver).finally(leave)));
    /** Until the clients have done this share of their work. */
    const done = (share: number): Promise<void> =>
      new Promise((resolve) => {
        onProgress = () => {
          if (busy === 0 || operations.length >= before + share * clients * many) resolve();
        };
        onProgress();
      });
    const full = round === 0 || random() < 0.5;
    await done(0.3 * random());
    disturb(Math.round((random() - 0.5) * 7_200_000), full);
    await done(0.4 + 0.2 * random());
    disturb(0, false);
    if (round === kills) await working;
    else await done(0.6 + 0.3 * random());
    isOver = true;
    await server.child.kill();
    await Promise.all([working, ...watching]);
    api.close();
    if (server.child.stderr !== "") throw new Error(server.child.stderr);
  }
  const watches: Watching[] = watchLogs;
  return { changes: await changesIn(path.join(state, "store.db")), operations, watches };
}
