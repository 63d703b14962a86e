/** Reads and validates audit policy files. */

import { aggregateMessages } from "../../api/kinds/go-fmt.js";
import type { Policy, PolicyRule } from "../../api/kinds/schema/api/audit.v1.js";
import { builtInSchema } from "../../api/kinds/schema/schema.js";
import { DecodeError } from "../../api/machinery/decode-error.js";
import { type FieldError, invalid, notSupported, required } from "../../api/machinery/field.js";
import { nameIsDNSSubdomain } from "../../api/machinery/names.js";
import { createNotRegisteredError, readDocument } from "../codec/document.js";
import { LEVELS, STAGES } from "./policy.js";

const GROUP = "audit.k8s.io";
const POLICY = builtInSchema("io.k8s.apiserver.pkg.apis.audit.v1.Policy");
const KINDS = ["Policy", "PolicyList", "Event", "EventList"];

/**
 * Parses an audit policy file. Unknown fields are reported to `warn` and ignored. Errors use upstream's wording.
 * Source: apiserver pkg/audit/policy reader.go LoadPolicyFromBytes.
 */
export async function readPolicy(text: string, warn: (text: string) => void): Promise<Policy> {
  const policy = await decode(text, warn).catch((error) => {
    throw error instanceof DecodeError ? new Error(`failed decoding: ${error.message}`) : error;
  });
  checkPolicy(policy);
  return policy;
}

/** Validates a policy, and throws if it is invalid. Source: apiserver pkg/apis/audit/validation. */
export function checkPolicy({ rules, omitStages }: Policy): void {
  const errors = [
    ...failedChecks("", stageChecks(omitStages)),
    ...(rules ?? []).flatMap((rule, i) => ruleErrors(rule, `rules[${i}].`)),
  ];
  if (errors.length > 0) throw new Error(aggregateMessages(errors.map(({ field, message }) => `${field}: ${message}`)));
  if (!rules?.length) throw new Error("loaded illegal policy with 0 rules");
}

type AuditFieldCheck = readonly [field: string, value: unknown, isInvalid: boolean, detail: string];

const failedChecks = (prefix: string, checks: readonly AuditFieldCheck[]): FieldError[] =>
  checks.flatMap(([field, value, isInvalid, detail]) => (isInvalid ? invalid(prefix + field, value, detail) : []));

const stageChecks = (stages: readonly string[] = []): AuditFieldCheck[] =>
  stages.map((stage, i) => [
    `omitStages[${i}]`,
    stage,
    !STAGES.some((known) => known === stage),
    `allowed stages are ${STAGES.join(",")}`,
  ]);

function ruleErrors(rule: PolicyRule, prefix: string): FieldError[] {
  const { level, nonResourceURLs: urls = [], resources = [], namespaces = [] } = rule;
  const errors = failedChecks(prefix, [
    ...urls.flatMap((url, i): AuditFieldCheck[] => [
      [
        `nonResourceURLs[${i}]`,
        url,
        url !== "*" && !url.startsWith("/"),
        "non-resource URL rules must begin with a '/' character",
      ],
      [
        `nonResourceURLs[${i}]`,
        url,
        /\*./s.test(url),
        "non-resource URL wildcards '*' must be the final character of the rule",
      ],
    ]),
    ...resources.flatMap(({ group, resources: listed, resourceNames = [] }): AuditFieldCheck[] => {
      const groupProblems = group && group !== "*" ? nameIsDNSSubdomain(group, false) : [];
      return [
        ["resources.group", group, groupProblems.length > 0, groupProblems.join(",")],
        [
          "resources.resourceNames",
          resourceNames,
          resourceNames.length > 0 && !listed?.length,
          "using resourceNames requires at least one resource",
        ],
      ];
    }),
    ...stageChecks(rule.omitStages),
    [
      "nonResourceURLs",
      urls,
      urls.length > 0 && resources.length + namespaces.length > 0,
      "rules cannot apply to both regular resources and non-resource URLs",
    ],
  ]);
  if (LEVELS.some((known) => known === level)) return errors;
  return [level ? notSupported(`${prefix}level`, level, LEVELS) : required(`${prefix}level`), ...errors];
}

async function decode(text: string, warn: (text: string) => void): Promise<Policy> {
  const document = await readDocument(text);
  const { group, version, kind } = document.gvk;
  // Upstream decodes a file without a version into its internal type, and then rejects that type.
  if (version === "" || (group === GROUP && version === "__internal"))
    throw new Error(`unknown group version field ${GROUP}/__internal, Kind=Policy in policy`);
  const isKnownKind = kind === "" || KINDS.includes(kind);
  if (group !== GROUP || version !== "v1" || !isKnownKind) throw createNotRegisteredError(document.gvk);
  if (kind !== "" && kind !== "Policy")
    throw new DecodeError(`converting (v1.${kind}) to (audit.Policy): unknown conversion`);

  const { object, strictErrors } = document.decode(POLICY);
  if (strictErrors.length)
    warn(
      `Audit policy contains errors, falling back to lenient decoding: strict decoding error: ${strictErrors.join(", ")}`,
    );
  return object as unknown as Policy;
}
