/** The versions of Node that mockube supports. `engines` in package.json and the README name the same ones. */

const REQUIRED = "mockube requires Node 20 (from 20.19), 22 (from 22.13), or 24 and newer";

const majorAndMinor = (version: string): number[] => version.split(".").map(Number);

/**
 * Whether Node is older than 20, and so lacks functions that every cluster calls. Newer unsupported versions are
 * untested, but may work.
 */
export const isNodeTooOld = (version: string): boolean => majorAndMinor(version)[0] < 20;

/** The message for an unsupported version such as "18.20.5", or undefined for a supported one. */
export function unsupportedNodeMessage(version: string): string | undefined {
  const [major, minor] = majorAndMinor(version);
  const isSupported = major >= 24 || (major === 22 && minor >= 13) || (major === 20 && minor >= 19);
  return isSupported ? undefined : `${REQUIRED}, but this is Node ${version}`;
}
