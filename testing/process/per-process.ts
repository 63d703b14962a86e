import { realProcess } from "../../host/processes/real-process.js";

/**
 * Creates a value once for the process or worker thread, although Jest and Vitest load a module anew for each test file.
 * Under Jest, a value for each file would also keep that file's modules in memory.
 */
export function oncePerProcess<T>(name: string, create: () => T): T {
  const key = Symbol.for(`mockube.${name}`);
  if (!Reflect.has(realProcess, key)) Object.defineProperty(realProcess, key, { value: create() });
  return Reflect.get(realProcess, key);
}
