import { candidates, chooseDriver, type SqliteDriver } from "../../storage/sqlite/driver.js";

/** Each driver that this machine has. */
export const findDrivers = (): readonly SqliteDriver[] =>
  candidates.flatMap((candidate) => {
    try {
      return [chooseDriver([candidate])];
    } catch {
      return [];
    }
  });

/** Throws if this machine does not have it. */
export const driverCalled = (name: string): SqliteDriver =>
  chooseDriver(candidates.filter((candidate) => candidate.name === name));
