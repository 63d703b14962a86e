import { writeSync } from "node:fs";
import { openStore, StorageError } from "../../storage/index.js";
import { driverCalled } from "../storage/drivers.js";
import { openFolding } from "../storage/sqlite/folding.js";

// Writes to the given store until it is killed, and prints a line for each acknowledged write.
const [file, name, driver, way] = process.argv.slice(2);
const sqlite = driverCalled(driver);
// Prints a commit's acknowledgements in one system call, so that the kill most likely lands inside a commit.
let unsaid = "";
const say = (line: string) => {
  if (unsaid === "") {
    process.nextTick(() => {
      writeSync(1, unsaid);
      unsaid = "";
    });
  }
  unsaid += `${line}\n`;
};

writeSync(1, "opening\n");
try {
  void stream(way === "folding" ? openFolding(file, { sqlite }) : openStore({ file, sqlite, fsync: way === "fsync" }));
} catch (error) {
  if (!(error instanceof StorageError)) throw error;
  say(`refused ${error.code}`);
}

async function stream(store: ReturnType<typeof openStore>): Promise<void> {
  say("open");
  let serial = 0;
  const write = async (key: string, content: string, remove = false) => {
    const encode = (revision: number) => ({
      bytes: Buffer.from(`${revision}|${content}|${"x".repeat(serial % 3000)}|${revision}`),
    });
    const { changed, revision } = await store.write(key, () =>
      remove ? { action: "delete", encode } : { action: "put", encode },
    );
    if (changed) say(`${remove ? "delete" : "put"} ${key} ${revision} ${content}`);
  };
  const single = async (lane: number): Promise<never> => {
    for (let i = 0; ; i++) await write(`/k/${(i * 7 + lane * 13) % 40}`, `${name}-${++serial}`, i % 9 === 8);
  };
  // Keys written in one turn must be committed atomically.
  const group = async (): Promise<never> => {
    for (;;) {
      const content = `${name}-${++serial}`;
      await Promise.all(Array.from({ length: 24 }, (_, i) => write(`/group/${i}`, content)));
    }
  };
  const compactions = async (): Promise<never> => {
    for (;;) {
      await new Promise((resolve) => setImmediate(resolve));
      if (store.revision - store.compacted > 400) await store.compact(store.revision - 150);
    }
  };
  await Promise.all([...Array.from({ length: 8 }, (_, lane) => single(lane)), group(), compactions()]);
}
