import { isStoreLocked, openStore, type StorageError } from "../../../storage/index.js";
import { defaultSqliteDriver, sqliteErrorCode } from "../../../storage/sqlite/driver.js";
import { APPLICATION_ID } from "../../../storage/sqlite/schema.js";
import { driverCalled } from "../drivers.js";
import { put } from "../helpers.js";

// A second process that uses the given file. "read" prints the result of a read. "newer" leaves the files of a crashed
// newer release. "store" opens it as a store. "hold" takes only SQLite's lock, as older releases do.
// "grow" writes to the store, closes it, and prints whether it is still locked.
const [file, what, driver] = process.argv.slice(2);
if (what === "store") {
  try {
    openStore({ file });
    console.log("open");
  } catch (error) {
    console.log((error as StorageError).code);
  }
  process.exit();
}
const open = () => defaultSqliteDriver().open(file);
if (what === "hold") {
  const db = open();
  db.exec("PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE");
  console.log("held");
  process.stdin.resume().on("end", () => db.close());
} else if (what === "grow") {
  const store = openStore({ file, sqlite: driverCalled(driver) });
  void put(store, "/more", "x".repeat(200_000))
    .then(() => store.close())
    .then(() => console.log(isStoreLocked(file, driverCalled(driver)) ? "locked" : "free"));
} else if (what === "read") {
  try {
    open().prepare("SELECT 1 FROM log").pluck().get();
    console.log("open");
  } catch (error) {
    console.log(sqliteErrorCode(error));
  }
} else {
  open().exec(
    `PRAGMA application_id = ${APPLICATION_ID}; PRAGMA user_version = 9; PRAGMA journal_mode = WAL; CREATE TABLE later (x); INSERT INTO later VALUES (1)`,
  );
  process.kill(process.pid, "SIGKILL");
}
