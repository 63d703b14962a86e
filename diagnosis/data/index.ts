/** Reports what changes have done to the data on persistent volumes. No finding ever says that data is safe. */

import { type ApiObject, NAMESPACES } from "../../client/api.js";
import { say } from "../../client/component/phrase.js";
import type { CheckContext } from "../context.js";
import { formatObject, type RawFinding } from "../finding.js";
import { IGNORE_WARNINGS, ignoredCodesOf, isIgnored } from "../ignored.js";
import { isSilenced } from "../inspect.js";
import { findClaim } from "../storage/lookup.js";
import { reportLeftData } from "./findings.js";
import { findLeftData } from "./left-behind.js";
import { findChangedPasswords } from "./passwords.js";
import { createScope } from "./scope.js";

function withSilencingHint(finding: RawFinding): RawFinding {
  if (finding.severity === "note") return finding;
  const hint = say`if this is deliberate, the annotation ${`${IGNORE_WARNINGS}=${finding.code}`} on ${formatObject(finding.object)} silences it`;
  return { ...finding, facts: [...(finding.facts ?? []), hint] };
}

function checkNamespace(context: CheckContext, object: ApiObject): RawFinding[] {
  const { informers, dataHistory } = context;
  const { name: namespace = "" } = object.metadata;
  const history = dataHistory.forNamespace(namespace);
  if (!history?.volumes.entries.size) return [];
  const scope = createScope(context, namespace, history.volumes.entries);
  const findings = [
    ...reportLeftData(scope, findLeftData(scope)),
    ...findChangedPasswords(scope, history.hooks.entries.values()),
  ];
  // The workload may be gone, so its claims and its namespace can silence a finding too.
  return findings
    .map(withSilencingHint)
    .filter(
      (finding) =>
        !isSilenced(context, finding) &&
        !isIgnored(finding, ignoredCodesOf(object)) &&
        !finding.concerns?.every(({ name }) =>
          isIgnored(finding, ignoredCodesOf(findClaim(informers, namespace, name))),
        ),
    );
}

export function findDataProblems(context: CheckContext, namespace?: string): RawFinding[] {
  const namespaces = context.informers.informer(NAMESPACES);
  const selected = namespace ? [namespaces.get("", namespace) ?? []].flat() : namespaces.list();
  return selected.flatMap((object) => checkNamespace(context, object));
}
