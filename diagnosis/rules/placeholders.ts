/**
 * Warns about the placeholder Secrets that mockube created in place of missing ones. A Secret may have been missing
 * only because its name is misspelt, and the placeholder would hide that.
 */

import type { Secret } from "../../api/kinds/schema/api/core.v1.js";
import { say } from "../../client/explanations/phrase.js";
import { configReferences } from "../../client/helpers/config-references.js";
import { isPlaceholderSecret } from "../../controllers/placeholder-secrets/plan.js";
import { findConfig } from "../containers/settings.js";
import type { CheckRule } from "../context.js";
import { formatList, formatObject } from "../findings/finding.js";
import { podSpecOf, subjectOf } from "../objects/workloads.js";

export const checkPlaceholder: CheckRule<Secret> = ({ skipHistory }, { ref, object }) => {
  if (!isPlaceholderSecret(object)) return [];
  const keys = formatList(Object.keys(object.data ?? {}));
  const creators = formatList(skipHistory.forNamespace(ref.namespace).secretCreators.map(formatObject));
  return [
    {
      severity: "warning",
      code: "PlaceholderSecret",
      object: ref,
      message: say`it is a placeholder created by mockube${keys && say` (keys: ${keys})`}`,
      facts: creators ? [say`these programs may create it on a real cluster: ${creators}`] : [],
    },
  ];
};

export const checkUsedPlaceholders: CheckRule = (context, subject, translate) => {
  const references = configReferences(podSpecOf(subject)).filter(({ kind }) => kind === "Secret");
  const secrets = new Set(
    references.flatMap((reference) => findConfig(context.informers, subject.ref.namespace, reference) ?? []),
  );
  return [...secrets].flatMap((secret) => checkPlaceholder(context, subjectOf("Secret", secret), translate));
};
