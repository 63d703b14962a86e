import { notFound } from "../../server/errors.js";
import { FAULT_OPTION_TYPES } from "../../server/faults/options.js";
import { type ControlEndpoints, requiredParameter } from "../../server/http/control.js";
import type { ClusterFaults, Fault, FaultOptions } from "../faults/index.js";
import { readCallerSettings } from "./caller.js";
import { integerParameter, withinParameter } from "./parameters.js";
import { rethrowAsTimeout } from "./wait.js";

const BOOLEANS: Readonly<Record<string, boolean>> = { true: true, false: false };

/** Converts a parameter to the type of its option. A duration without a unit becomes a number. */
function parseOptionValue(name: string, text: string): string | number | boolean {
  const type = FAULT_OPTION_TYPES.get(name);
  if (type === "boolean") return BOOLEANS[text] ?? text;
  if (type === "number" && text.trim() !== "") return Number(text);
  if (type === "duration" && /^\d+$/.test(text)) return Number(text);
  return text;
}

/**
 * Parses fault options from a query such as `verb=update&error=409`, without validating them. A repeated parameter
 * becomes an array.
 */
function parseFaultQuery(query: URLSearchParams): FaultOptions {
  const options: Record<string, unknown> = {};
  for (const name of new Set(query.keys())) {
    const texts = query.getAll(name);
    options[name] = texts.length > 1 ? texts : parseOptionValue(name, texts[0]);
  }
  return options as unknown as FaultOptions;
}

function requireFault(faults: ClusterFaults, query: URLSearchParams): Fault {
  const id = requiredParameter(query, "id");
  const fault = faults.find(id);
  if (!fault) throw notFound({ group: "mockube.dev", resource: "faults" }, id);
  return fault;
}

/** The routes below `/mockube/` that add, list, wait for and end faults. */
export const faultRoutes = (faults: ClusterFaults): ControlEndpoints => ({
  "GET faults": { namesCauses: "never", handle: () => ({ faults: faults.list() }) },
  "POST faults": {
    namesCauses: "never",
    handle: async (query) => {
      const { id } = await faults.add(parseFaultQuery(query));
      return { id };
    },
  },
  "DELETE faults": {
    namesCauses: "never",
    handle: async (query) => {
      const fault = requireFault(faults, query);
      await fault.end();
      return { id: fault.id };
    },
  },
  "POST faults/wait": {
    namesCauses: "never",
    handle: async (query, _body, { signal }) => {
      const fault = requireFault(faults, query);
      const { caller, defaultTimeoutMs } = readCallerSettings(query);
      const timeoutMs = withinParameter(query) ?? defaultTimeoutMs();
      await fault
        .waitForHits(integerParameter(query, "hits"), { timeoutMs }, { caller, signal })
        .catch(rethrowAsTimeout);
      return { hits: fault.hits };
    },
  },
});
