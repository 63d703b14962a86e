/**
 * Follows the error with which admission has refused a controller's write to the object that imposes it. The API server
 * gives a controller only the text of that error.
 */
import { evaluatePodSecurity } from "../../api/kinds/podsecurity/evaluate.js";
import { POD_SECURITY_LABEL_PREFIX } from "../../api/kinds/podsecurity/standards.js";
import { LIMIT_RANGES } from "../../api/kinds/resources.js";
import { NAMESPACES } from "../../client/api.js";
import { command } from "../../client/explanations/commands.js";
import type { ControllerDecision } from "../../client/explanations/journal.js";
import { advise, inEnglish, say, verbatim, writing } from "../../client/explanations/phrase.js";
import type { CheckContext } from "../context.js";
import type { Advice } from "../findings/advice.js";
import { formatList, formatObject, namesOf } from "../findings/finding.js";
import { either } from "../findings/fix-steps.js";
import { changePodSpec } from "../fixes/spec-change.js";
import { type CheckSubject, findWorkload, podSpecField, templateOf, topOf } from "../objects/workloads.js";
import { findWebhook } from "./webhooks.js";

const ENFORCE_LABEL = `${POD_SECURITY_LABEL_PREFIX}enforce`;
const MAX_DETAILS = 6;

/** `workload` is the top controller of the refused object. */
type AdmissionRule = (context: CheckContext, workload: CheckSubject, error: string) => Advice | undefined;

const adviseOnPodSecurity: AdmissionRule = (context, workload, error) => {
  const [, level, version, details] = /violates PodSecurity "(\w+):([\w.]+)": (.*)/s.exec(error) ?? [];
  if (!level) return undefined;
  const { namespace = "" } = workload.ref;
  const violations = details.split(/(?<=\)), (?=[^()]+ \()/);
  const reasons = formatList(violations.map((violation) => violation.split(" (", 1)[0]));
  const comply = advise`change ${podSpecField(workload.ref)} of ${formatObject(workload.ref)} so that it meets the level ${level}`;
  const advice = {
    isFailure: true,
    quotesReason: true,
    cause: say`the pods of ${formatObject(workload.ref)} violate the Pod Security level ${level} of namespace ${namespace}: ${reasons}`,
  } as const;
  const facts = violations.slice(0, MAX_DETAILS).map(verbatim);
  if (!context.informers.informer(NAMESPACES).get("", namespace)?.metadata.labels?.[ENFORCE_LABEL]) {
    const source = say`that level is the default of the cluster's admission configuration`;
    return { ...advice, facts: [source, ...facts], fix: changePodSpec(context, workload, comply) };
  }

  const source = say`that level comes from the label ${ENFORCE_LABEL} of the namespace`;
  const { metadata = {}, spec = { containers: [] } } = templateOf(workload) ?? {};
  const needsHost =
    evaluatePodSecurity({ level: "baseline", version }, metadata, spec, context.kinds.release).length > 0;
  const args = [`${ENFORCE_LABEL}=privileged`, "--overwrite"];
  const relax = writing(
    { object: { kind: "Namespace", name: namespace }, verb: "label", args },
    command("kubectl", "label", "namespace", namespace, ...args),
  );
  // What only the restricted level asks for is a matter of the security context, which any pod can set.
  const change = needsHost
    ? either(comply, advise`if they need these privileges, allow them for every pod in the namespace: ${relax}`)
    : comply;
  return { ...advice, facts: [source, ...facts], fix: changePodSpec(context, workload, change) };
};

const adviseOnQuota: AdmissionRule = (context, workload, error) => {
  const [, judge, missing] = /failed quota: ([\w.-]+): must specify (.*)/.exec(error) ?? [];
  if (judge) {
    const resources = formatList(missing.split("; ").map((part) => part.split(" for: ", 1)[0]));
    const specify = advise`set ${resources} in the resources of each container of ${formatObject(workload.ref)}, as ResourceQuota ${judge} demands`;
    return { isFailure: true, fix: changePodSpec(context, workload, specify) };
  }
  const [, quota, limits] = /exceeded quota: ([\w.-]+), .*, limited: (\S+)/.exec(error) ?? [];
  if (!quota) return undefined;
  const fields = formatList(limits.split(",").map((limit) => `spec.hard[${limit.split("=", 1)[0]}]`));
  return {
    isFailure: true,
    fix: advise`use less of what ResourceQuota ${quota} counts, or raise its ${fields}`,
  };
};

const BOUNDS = [
  ["min", /minimum (\S+) usage per (\w+) is/g],
  ["max", /maximum (\S+) usage per (\w+) is/g],
  ["maxLimitRequestRatio", /([\w./-]+) max limit to request ratio per (\w+) is/g],
] as const;

/** The error does not name the LimitRange. */
const adviseOnLimitRange: AdmissionRule = (context, workload, error) => {
  const violated = BOUNDS.flatMap(([bound, pattern]) =>
    [...error.matchAll(pattern)].map(([, resource, type]) => ({ bound, resource, type })),
  );
  const ranges = context.informers
    .informer(LIMIT_RANGES)
    .list(workload.ref.namespace)
    .filter(({ spec }) =>
      spec?.limits?.some((item) =>
        violated.some(({ bound, resource, type }) => item.type === type && item[bound]?.[resource]),
      ),
    );
  if (ranges.length === 0) return undefined;
  const names = formatList(namesOf(ranges));
  const facts = [say`that bound is set by LimitRange ${names}`];
  if (violated.some(({ type }) => type === "PersistentVolumeClaim")) return { isFailure: true, facts };
  const resources = formatList(violated.map(({ resource }) => resource));
  const adjust = advise`bring the ${resources} requests and limits in the containers of ${formatObject(workload.ref)} within that bound`;
  return { isFailure: true, facts, fix: changePodSpec(context, workload, adjust) };
};

/** The error of a policy names the policy and its binding, but that of a webhook does not name its configuration. */
const adviseOnDenial: AdmissionRule = ({ informers }, _workload, error) => {
  const [, name] = /admission webhook "([^"]+)" denied the request/.exec(error) ?? [];
  const found = name && findWebhook(informers, ({ name: other }) => other === name);
  return found ? { facts: [say`that webhook belongs to ${formatObject(found.configuration)}`] } : undefined;
};

const RULES = [adviseOnPodSecurity, adviseOnQuota, adviseOnLimitRange, adviseOnDenial];

export function adviseOnAdmission(context: CheckContext, reason: ControllerDecision): Advice | undefined {
  const controller = reason.isRejectedWrite && findWorkload(context.informers, reason.reconciledObject);
  if (!controller) return undefined;
  const [workload, error] = [topOf(context.informers, controller), inEnglish(reason.because)];
  return RULES.map((rule) => rule(context, workload, error)).find(Boolean);
}
