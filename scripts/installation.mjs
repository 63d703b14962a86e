// @ts-check
// Decides whether a clone's packages must be installed, and whether npm can do that.

/** @typedef {Record<string, { version?: string, optional?: boolean }>} Packages */

/**
 * Whether the installed packages are those of the lock file. npm leaves out an optional package that does not fit the
 * machine. The build needs two optional ones, which `omit=optional` or an installation on another platform lacks.
 * @type {(locked: Packages, installed: Packages, target?: string) => boolean}
 */
export function isComplete(locked, installed, target = `${process.platform}-${process.arch}`) {
  const binaries = [`node_modules/@esbuild/${target}`, `node_modules/@typescript/typescript-${target}`];
  return Object.entries(locked).every(([folder, { version, optional }]) =>
    folder in installed
      ? installed[folder].version === version
      : folder === "" || (optional && !binaries.includes(folder)),
  );
}

/**
 * On Windows, npm runs in cmd.exe, which replaces a UNC working directory with the Windows folder.
 * @type {(root: string, platform?: string) => string | undefined}
 */
export function findObstacle(root, platform = process.platform) {
  if (platform !== "win32" || !root.startsWith("\\\\")) return undefined;
  return `npm cannot install packages in ${root}, because cmd.exe does not support UNC paths. Move the clone to a local drive. If it is in WSL, run this command inside WSL`;
}
