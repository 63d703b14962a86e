import { afterAll, describe } from "vitest";
import { openStore } from "../../storage/index.js";
import { storeContract } from "./contract.js";
import { findDrivers } from "./drivers.js";
import { forkContract } from "./forks.js";
import { scratch } from "./helpers.js";

const drivers = findDrivers();

const folder = scratch();
afterAll(() => folder.remove());
let files = 0;

describe("storage: contract", () => {
  storeContract("in memory", () => openStore({ file: ":memory:" }));
  // With almost no ring buffer, watches replay from the log. The results must be the same.
  storeContract("in memory, without recent history", () =>
    openStore({ file: ":memory:", recent: { maxEvents: 1, maxBytes: 0 } }),
  );
});

describe.each(drivers)("storage: contract, with $name", (sqlite) => {
  storeContract("in a file", () => openStore({ file: folder.path(`${++files}.db`), sqlite }));
  storeContract("in a file, without recent history", () =>
    openStore({ file: folder.path(`${++files}.db`), sqlite, recent: { maxEvents: 1, maxBytes: 0 } }),
  );
});

describe("storage: forks", () => {
  storeContract("a fork of an empty store", () => openStore({ file: ":memory:" }).fork());
  forkContract("in memory", () => openStore({ file: ":memory:" }));
  forkContract("in memory, without recent history", () =>
    openStore({ file: ":memory:", recent: { maxEvents: 1, maxBytes: 0 } }),
  );
  forkContract("in a file", () => openStore({ file: folder.path(`${++files}.db`) }));
});
