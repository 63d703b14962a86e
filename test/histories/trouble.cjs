// Loaded into a server before its own code: lets its clock jump and its disk be full. On SIGUSR2 it reads what is to be
// so.
const { readFileSync } = require("node:fs");
const Module = require("node:module");

let offset = 0;
const now = Date.now;
Date.now = () => now() + offset;

const databases = new Set();
const load = Module._load;
Module._load = function (name, ...rest) {
  const loaded = load.call(this, name, ...rest);
  if (name !== "better-sqlite3") return loaded;
  return function open(file, options) {
    const db = new loaded(file, options);
    if (file !== ":memory:") databases.add(db);
    return db;
  };
};

process.on("SIGUSR2", () => {
  const { jump, full } = JSON.parse(readFileSync(process.env.MOCKUBE_TROUBLE, "utf8"));
  offset += jump;
  for (const db of databases) if (db.open) db.pragma(`max_page_count = ${full ? 1 : 1_000_000_000}`);
});
