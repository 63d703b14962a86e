/**
 * Loads a module at its first use, and returns it synchronously from then on: `import()` goes through Node's loader
 * each time, which would slow down requests. Usage: `const yaml = loadOnce(() => import("./yaml.js")); … (await
 * yaml()).toYaml(value)`.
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
