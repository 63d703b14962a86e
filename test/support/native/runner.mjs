import { AsyncLocalStorage } from "node:async_hooks";
import { pathToFileURL } from "node:url";
import { TestRunner } from "vitest";
import { compiled } from "./compiled.mjs";

/** Playwright uses one of these. Until it is disabled, Node 20 and 22 follow each promise of the worker, also in the files that come later. */
const storages = new Set();
const { run } = AsyncLocalStorage.prototype;
AsyncLocalStorage.prototype.run = function (...given) {
  storages.add(this);
  return run.apply(this, given);
};

/** Lets Node load the modules of tests. Vitest's own loader turns each use of an import into a call, which takes a third of the processor time of all tests. */
export default class extends TestRunner {
  importFile(source) {
    for (const storage of storages) storage.disable();
    return import(pathToFileURL(compiled(source)).href);
  }
}
