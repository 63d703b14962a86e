/**
 * The `mockube/load-once` setup file. Jest loads every module anew for each test file, so V8 would also compile and
 * optimise mockube anew. With this file, the tests get the one copy that Node itself has loaded.
 */
import { runInThisContext } from "node:vm";
import { realProcess } from "../host/processes/real-process.js";
import { bridgeLibrary } from "./context-bridge.js";
import { type Library, provideLibrary } from "./provided-library.js";

const main: typeof globalThis = runInThisContext("globalThis");

function loadInMainContext(): Library {
  // Jest replaces the `createRequire` that a module imports.
  const requireFromNode = realProcess.getBuiltinModule("node:module").createRequire(import.meta.url);
  const { load }: typeof import("./load.js") = requireFromNode("../bundle/load.cjs");
  const bundle = load();
  // A worker runs one file at a time, and each has its own `process.env`.
  bundle.host.process = process;
  return bridgeLibrary(bundle.library(), main, globalThis);
}

let library: Library | undefined;
if (main.Object !== Object) provideLibrary(() => (library ??= loadInMainContext()));
