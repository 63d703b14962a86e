import { notFound } from "../../server/errors.js";
import { FAULT_OPTION_TYPES } from "../../server/faults/options.js";
import type { ControlRoutes } from "../../server/http/control.js";
import { requiredParameter } from "../../server/http/control.js";
import type { ClusterFaults, FaultOptions } from "../faults/index.js";

const BOOLEANS: Readonly<Record<string, boolean>> = { true: true, false: false };

/**
 * Parses fault options from a query such as `verb=update&error=409`, without validating them. A repeated parameter
 * becomes an array.
 */
function parseFaultQuery(query: URLSearchParams): FaultOptions {
  const options: Record<string, unknown> = {};
  for (const name of new Set(query.keys())) {
    const texts = query.getAll(name);
    const [text = ""] = texts;
    const type = FAULT_OPTION_TYPES.get(name);
    if (texts.length > 1) options[name] = texts;
    else if (type === "number" || (type === "duration" && /^\d+$/.test(text)))
      options[name] = text.trim() === "" ? text : Number(text);
    else if (type === "boolean") options[name] = BOOLEANS[text] ?? text;
    else options[name] = text;
  }
  return options as unknown as FaultOptions;
}

/** The routes below `/mockube/` that add, list and end faults. */
export const faultRoutes = (faults: ClusterFaults): ControlRoutes => ({
  "GET faults": () => ({ faults: faults.list() }),
  "POST faults": async (query) => {
    const { id } = await faults.add(parseFaultQuery(query));
    return { id };
  },
  "DELETE faults": async (query) => {
    const id = requiredParameter(query, "id");
    if (!(await faults.end(id))) throw notFound({ group: "mockube.dev", resource: "faults" }, id);
    return { id };
  },
});
