import manifest from "../../package.json" with { type: "json" };

export const OWN_VERSION = manifest.version;

/** Returns a refusal unless both ends have one version, because any release may change the protocol of `messages.ts`. */
export function describeVersionConflict(command: string | undefined): string | undefined {
  if (command === OWN_VERSION) return undefined;
  return `the cluster runs mockube ${OWN_VERSION}, but this command is mockube ${command ?? "1.11 or earlier"}: stop the cluster, and start it again with the same version`;
}
