/** Argument parsers and flags that several commands share. */
import { InvalidArgumentError } from "commander";
import { parseHostName, parseInteger } from "../../cluster/options/flags/value-types.js";
import { clusterNameOf, mockubeHome } from "../../host/named-clusters.js";
import { quoteForHostShell } from "../../testing/process/shell-quote.js";

/** The default state folder of a cluster. The Docker image sets MOCKUBE_STATE. */
export const DEFAULT_STATE_FOLDER = process.env.MOCKUBE_STATE || mockubeHome();

/** Wraps a parser, so that Commander reports its errors with the flag and its argument. */
export const argumentParser =
  <T>(parse: (text: string, previous?: unknown) => T) =>
  (text: string, previous?: unknown): T => {
    try {
      return parse(text, previous);
    } catch (error) {
      throw new InvalidArgumentError((error as Error).message);
    }
  };

/** Returns a parser for an integer from 0 to `max`. */
export const integerParser = (max: number): ((text: string) => number) =>
  argumentParser((text) => parseInteger(text, max));

/** Parses an IP address or hostname. */
export const parseHost = argumentParser(parseHostName);

/**
 * Returns `--name NAME` or `--state DIR` for the cluster in a state folder, for use in commands that messages suggest.
 */
export function formatStateFlag(state: string): string {
  const name = clusterNameOf(state);
  return name === undefined ? `--state ${quoteForHostShell(state)}` : `--name ${name}`;
}
