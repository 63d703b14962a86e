import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { openStore, type Store, type StoreEvent } from "../../storage/index.js";
import { findDrivers } from "../storage/drivers.js";
import { longRunCount } from "../support/long.js";
import { bundle, Child } from "./child.js";

const drivers = findDrivers();

const ROUNDS = Math.max(longRunCount(100), 40);

let folder: string;
let writer: string;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "crash-"));
  writer = join(folder, "writer.cjs");
  await bundle("store-writer.ts", writer);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

interface Answer {
  readonly type: string;
  readonly key: string;
  readonly revision: number;
  readonly content: string;
}

function answers(lines: readonly string[]): Answer[] {
  return lines
    .filter((line) => /^(put|delete) /.test(line))
    .map((line) => {
      const [type, key, revision, content] = line.split(" ");
      return { type, key, revision: Number(revision), content };
    });
}

/** The content of an entry, after checking that it is whole and belongs to its revision. */
function content({ revision, bytes }: { revision: number; bytes: Buffer }): string {
  const parts = bytes.toString().split("|");
  const whole = parts.length === 4 && parts[0] === String(revision) && parts[3] === parts[0] && /^x*$/.test(parts[2]);
  if (!whole) throw new Error(`not the content written at revision ${revision}: ${bytes}`);
  return parts[1];
}

/** The live state as "key" → "revision content created". */
function state(store: Store, at?: number): Map<string, string> {
  return new Map(
    store.list("", { at }).entries.map((entry) => [entry.key, `${entry.revision} ${content(entry)} ${entry.created}`]),
  );
}

/** Checks a store after a crash. Returns how many writes were committed but not acknowledged. */
function verify(
  store: Store,
  answered: readonly Answer[],
  before: { revision: number; state: Map<string, string> },
): number {
  const events: StoreEvent[] = [];
  store.watch({ prefix: "", afterRevision: store.compacted, onEvents: (run) => events.push(...run) }).stop();

  // The log has every revision above the floor, and leads from the state at the floor to the live one.
  // (An empty store is at revision 1 already.)
  const floor = Math.max(store.compacted, 1);
  expect(events.map((event) => event.revision)).toEqual(
    Array.from({ length: store.revision - floor }, (_, i) => floor + 1 + i),
  );
  const replayed = state(store, floor);
  for (const event of events) {
    const replaced = replayed.get(event.key)?.split(" ")[0];
    if (replaced !== event.previous?.revision.toString())
      throw new Error(`revision ${event.revision} does not follow ${replaced}`);
    if (event.type === "delete") replayed.delete(event.key);
    else replayed.set(event.key, `${event.revision} ${content(event.entry)} ${event.entry.created}`);
  }
  const live = state(store);
  expect(new Map([...replayed].sort())).toEqual(new Map([...live].sort()));
  expect(store.count("")).toBe(live.size);

  // What was there before this run is there still.
  if (before.revision >= store.compacted) expect(state(store, before.revision)).toEqual(before.state);

  // Every acknowledged write is in the log or, if compacted, the live entry is at least as new.
  const byRevision = new Map(events.map((event) => [event.revision, event]));
  for (const { type, key, revision, content: expected } of answered) {
    if (revision > store.compacted) {
      const event = byRevision.get(revision);
      const found = event && [event.type, event.key, content(event.entry)].join(" ");
      if (found !== [type, key, expected].join(" "))
        throw new Error(`${type} ${key} was answered at revision ${revision}, and there is ${found}`);
      continue;
    }
    const entry = store.get(key);
    if (entry === undefined) continue; // deleted later: the replay above has seen to it that nothing is missing
    const isThere =
      entry.revision === revision ? type === "put" && content(entry) === expected : entry.revision > revision;
    if (!isThere)
      throw new Error(
        `${type} ${key} ${expected} was answered at revision ${revision}, and there is ${content(entry)} at ${entry.revision}`,
      );
  }

  // The writes of one commit: all or none.
  const group = store.list("/group/").entries.map(content);
  expect(new Set(group).size).toBe(group.length === 0 ? 0 : 1);
  expect([0, 24]).toContain(group.length);
  return store.revision - Math.max(before.revision, ...answered.map((answer) => answer.revision));
}

/**
 * Checks that no other process can open the file while the writer is suspended, then lets the writer continue briefly.
 */
async function refuses(writer: Child, open: () => Store): Promise<void> {
  // A writer that was refused or has crashed holds no lock, so report that failure first.
  expect([writer.lines[1], writer.stderr]).toEqual(["open", ""]);
  writer.signal("SIGSTOP");
  expect(open).toThrow("is in use by another mockube");
  writer.signal("SIGCONT");
  // some commits: the kill comes at any point of one
  await new Promise((resolve) => setTimeout(resolve, 1 + Math.random() * 5));
}

describe.each(drivers)("storage: kill -9, with $name", (sqlite) => {
  it(`loses no acknowledged write and leaves no partial commit in ${ROUNDS} kills`, async () => {
    const totals = { answered: 0, unanswered: 0, compacted: 0 };
    const lane = async (number: number, rounds: number, ...way: string[]) => {
      let file = "";
      let before = { revision: 1, state: new Map<string, string>() };
      for (let round = 0; round < rounds; round++) {
        // A new file now and then, so that kills hit its making as well.
        if (round % 10 === 0) {
          file = join(folder, `${sqlite.name.replace(":", "-")}-${number}-${round}.db`);
          before = { revision: 1, state: new Map() };
        }
        const child = new Child(writer, [file, `${number}.${round}`, sqlite.name, ...way]);
        // The writer prints one line before opening the file, one after, and then one per acknowledged write.
        const lines = round % 5 === 0 ? 1 : 2 + Math.floor(Math.random() ** 2 * 700);
        await child.waitForLines(lines);
        if (lines > 1) await refuses(child, () => openStore({ file, sqlite }));
        expect([await child.kill(), child.stderr]).toEqual(["SIGKILL", ""]);

        const answered = answers(child.lines);
        expect(answered.length).toBeGreaterThanOrEqual(lines - 2);
        const notices: string[] = [];
        const store = openStore({ file, sqlite, onNotice: (notice) => notices.push(notice) });
        expect(notices).toEqual([]);
        totals.unanswered += verify(store, answered, before);
        totals.answered += answered.length;
        totals.compacted += store.compacted > before.revision ? 1 : 0;
        before = { revision: store.revision, state: state(store) };
        await store.close();
      }
      const db = sqlite.open(file);
      expect(db.pragma("integrity_check", { simple: true })).toBe("ok");
      db.close();
    };
    // one after the other: a writer that is not killed in time makes work for both sides
    await lane(0, ROUNDS / 2);
    await lane(1, ROUNDS / 2 - 10, "folding");
    await lane(2, 10, "fsync");
    // The kills must have interrupted writes, or the test proves nothing.
    expect(totals.answered).toBeGreaterThan(ROUNDS * 50);
    expect(totals.unanswered).toBeGreaterThan(0);
    expect(totals.compacted).toBeGreaterThan(0);
  }, 300_000);

  it("releases the lock on a kill, and grants it to exactly one of several racing processes", async () => {
    const file = join(folder, `${sqlite.name.replace(":", "-")}-race.db`);
    for (let round = 0; round < 3; round++) {
      const children = Array.from(
        { length: 4 },
        (_, i) => new Child(writer, [file, `race-${round}-${i}`, sqlite.name]),
      );
      await Promise.all(children.map((child) => child.waitForLines(2)));
      const verdicts = children.map((child) => child.lines[1]);
      const ends = await Promise.all(
        children.map((child, i) => (verdicts[i] === "open" ? child.kill() : child.ended())),
      );
      expect(verdicts.sort()).toEqual(["open", "refused locked", "refused locked", "refused locked"]);
      expect(ends.filter((end) => end === "SIGKILL")).toHaveLength(1);
    }
  });
});

const others = drivers.flatMap((writing) =>
  drivers.filter((driver) => driver !== writing).map((reading) => ({ writing, reading })),
);
describe("storage: a file under several drivers", () => {
  it.each(others)(
    "recovers with $reading.name after a writer using $writing.name is killed",
    async ({ writing, reading }) => {
      const file = join(folder, `${writing.name}-${reading.name}.db`.replaceAll(":", "-"));
      let before = { revision: 1, state: new Map<string, string>() };
      for (let round = 0; round < 4; round++) {
        const child = new Child(writer, [file, `${round}`, writing.name, ...(round % 2 ? ["folding"] : [])]);
        await child.waitForLines(300);
        expect(() => openStore({ file, sqlite: reading })).toThrow("is in use by another mockube");
        expect([await child.kill(), child.stderr]).toEqual(["SIGKILL", ""]);
        const notices: string[] = [];
        const store = openStore({ file, sqlite: reading, onNotice: (notice) => notices.push(notice) });
        verify(store, answers(child.lines), before);
        const encode = (revision: number) => ({ bytes: Buffer.from(`${revision}|${reading.name}||${revision}`) });
        for (const key of ["/other", "/k/1"]) await store.write(key, () => ({ action: "put", encode }));
        before = { revision: store.revision, state: state(store) };
        await store.close();
        expect(notices).toEqual([]);
      }
    },
  );
});
