/** The oldest major version of Node that mockube runs on. `engines` in package.json and the README name the same one. */
const REQUIRED_MAJOR = 26;

/** The message for an unsupported version such as "24.12.0", or undefined for a supported one. */
export const unsupportedNodeMessage = (version: string): string | undefined =>
  Number.parseInt(version, 10) < REQUIRED_MAJOR
    ? `mockube requires Node ${REQUIRED_MAJOR} or newer, but this is Node ${version}`
    : undefined;
