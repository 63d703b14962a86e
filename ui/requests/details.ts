/** Loads the details of an object from the server. */

import {
  canHaveUrl,
  type Details,
  isHealthy,
  listCausesWithSteps,
  type ObjectExplanation,
  summarizeFindings,
  summarizeReasons,
} from "../model/reasons.js";
import type { Texts } from "../texts/index.js";
import { type PageApi, PageRequestError } from "./api.js";
import { apiPathOf, whyPath } from "./paths.js";

/** Matches managedFields in YAML. They are hidden, as in `kubectl get --output yaml`. */
const MANAGED_FIELDS = /^ {2}managedFields:\n(?: {2}[- ].*\n)+/m;

/** Resolves to the response, or to undefined if the server rejects the request. */
const unlessRejected = <T>(response: Promise<T>): Promise<T | undefined> =>
  response.catch((error) => {
    if (error instanceof PageRequestError) return undefined;
    throw error;
  });

function summarizeExplanation(key: string, explanation: ObjectExplanation, texts: Texts): Omit<Details, "key"> {
  const { reasons, findings, skipped, storage, text, urls, remarks = [], refusals = [] } = explanation;
  if (canHaveUrl(key) && isHealthy(explanation)) return { isSettled: true, notes: text };
  const causes = listCausesWithSteps(explanation, texts);
  return {
    why: summarizeReasons(explanation, texts) || text,
    ...(causes && { causes }),
    isSettled: reasons.length === 0,
    ...(findings ? { findings: summarizeFindings(explanation) } : {}),
    ...(urls ? { notes: urls.join("\n") } : {}),
    remarks: [...remarks, ...refusals],
    ...(skipped ? { skipped } : {}),
    ...(storage ? { storage } : {}),
  };
}

export async function loadDetails(server: PageApi, key: string, texts: Texts): Promise<Details> {
  const path = apiPathOf(key);
  // Always request the explanation, because even an object that does not exist yet can have one.
  const [explanation, yaml] = await Promise.all([
    unlessRejected(server.request<ObjectExplanation>(whyPath(key, texts.language))),
    path && unlessRejected(server.fetchText(path, "application/yaml")),
  ]);
  return {
    key,
    ...(explanation && summarizeExplanation(key, explanation, texts)),
    ...(yaml ? { yaml: yaml.replace(MANAGED_FIELDS, "") } : {}),
    ...(explanation || yaml ? {} : { gone: texts.gone }),
  };
}
