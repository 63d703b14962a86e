/**
 * Returns a function that loads a module on its first call, and returns it synchronously afterwards. Calling `import()`
 * for each request would be slow, because it always goes through Node's loader.
 *
 * @example
 * const yaml = loadOnce(() => import("./yaml.js"));
 * (await yaml()).jsonToYaml(json);
 */
export function loadOnce<T>(load: () => Promise<T>): () => T | Promise<T> {
  let module: T | undefined;
  return () =>
    module ??
    load().then((loaded) => {
      module = loaded;
      return loaded;
    });
}
