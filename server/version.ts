import type { Release } from "../api/kinds/releases/index.js";

/** Builds the response for `/version`. Source: apimachinery pkg/version Info. */
export function versionInfo({ version, gitVersion, goVersion }: Release) {
  const [major, minor] = version.split(".");
  return {
    major,
    minor,
    emulationMajor: major,
    emulationMinor: minor,
    minCompatibilityMajor: major,
    minCompatibilityMinor: String(Number(minor) - 1),
    gitVersion,
    gitCommit: "",
    gitTreeState: "clean",
    buildDate: "2026-07-15T00:00:00Z",
    goVersion,
    compiler: "gc",
    platform: "linux/amd64",
  } as const;
}
