import { isDNS1123Subdomain } from "../../api/machinery/names.js";
import { RandomStream } from "../../api/machinery/random-stream.js";
import type { Event } from "../api.js";
import type { ResourceClient } from "../client.js";
import { isAlreadyExists } from "../errors.js";

/** Generates a unique name for an Event about the named object. `now` is in epoch milliseconds. */
export type EventNameGenerator = (objectName: string, now: number) => string;

/**
 * Generates Event names as client-go does: `<object>.<unix nanoseconds in hex>`. A cluster's components share one
 * generator, so names are unique. Source: client-go tools/record/util GenerateEventName.
 */
export function createEventNameGenerator(): EventNameGenerator {
  let last = 0n;
  return (objectName, now) => {
    const ns = BigInt(Math.trunc(now)) * 1_000_000n;
    // Use a later time than for the previous name, even if the clock has not advanced.
    last = ns > last ? ns : last + 1n;
    const name = `${objectName}.${last.toString(16)}`;
    const isValidName = isDNS1123Subdomain(name).length === 0;
    // Upstream falls back to a random UUID. This one is as unique as the name, and repeats in a seeded run.
    return isValidName ? name : new RandomStream(name).uuid();
  };
}

/**
 * Creates an Event and returns its name. Retries with a new name on a conflict, because names can repeat after a
 * restart.
 */
export async function createEvent(
  events: ResourceClient<Event>,
  event: Event,
  name: string,
  nextName: () => string,
): Promise<string> {
  const { namespace = "" } = event.metadata;
  for (let candidate = name; ; candidate = nextName()) {
    try {
      await events.create(
        namespace,
        candidate === event.metadata.name ? event : { ...event, metadata: { ...event.metadata, name: candidate } },
      );
      return candidate;
    } catch (error) {
      if (!isAlreadyExists(error)) throw error;
    }
  }
}
