import { type ProgramAddress, parseProgramAddress } from "../../server/webhooks/programs.js";

/** Matches `NAME.NAMESPACE` or `NAME.NAMESPACE:PORT`. */
const SERVICE_KEY_PATTERN = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(:\d{1,5})?$/;

/** Reads `ClusterOptions.services`. Throws for the first invalid entry. */
export function parseServiceOverrides(
  services: Readonly<Record<string, string>> = {},
): ReadonlyMap<string, ProgramAddress> {
  return new Map(
    Object.entries(services).map(([name, address]) => {
      if (!SERVICE_KEY_PATTERN.test(name))
        throw new Error(
          `"${name}" is not a Service name: use NAME.NAMESPACE, or NAME.NAMESPACE:PORT for one of its ports`,
        );
      const program = parseProgramAddress(address);
      if (!program) throw new Error(`"${address}" is not a valid address: use HOST:PORT, such as 127.0.0.1:9443`);
      return [name, program];
    }),
  );
}
