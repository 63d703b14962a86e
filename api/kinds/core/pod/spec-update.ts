/**
 * The changes that an ordinary update may make to a pod's spec. Each mutable field has its own rule, and everything
 * else must stay as it is. Source: pkg/apis/core/validation ValidatePodUpdate.
 */

import { type FieldError, forbidden, invalid } from "../../../machinery/field.js";
import { inclusiveRangeError } from "../../../machinery/names.js";
import type { NodeSelectorTerm, PodSpec } from "../../schema/api/core.v1.js";
import { FieldReport } from "../../validation/field-report.js";
import { validateImageSpaces } from "./containers.js";
import { internalDiff, internalEqual, STRING_MAP, showInternal } from "./internal.js";
import type { PodValidationOptions } from "./options.js";
import { validateOnlyAddedTolerations, validateOnlyDeletedSchedulingGates } from "./scheduling.js";
import { requiredNodeTerms } from "./visit.js";

const UPDATABLE_FIELDS = [
  "`spec.containers[*].image`",
  "`spec.initContainers[*].image`",
  "`spec.activeDeadlineSeconds`",
  "`spec.tolerations` (only additions to existing tolerations)",
  "`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)",
];
const UPDATABLE_SCHEDULING_FIELDS = [
  "`spec.schedulingGates` (only deletions of existing scheduling gates)",
  "`spec.nodeSelector` (only additions, and only while the pod has scheduling gates)",
  "`spec.affinity.nodeAffinity` (only while the pod has scheduling gates)",
];
const MAX_DEADLINE_SECONDS = 2 ** 31 - 1;
const NODE_TERMS = "affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms";

interface PodSpecEdit {
  readonly spec: PodSpec;
  readonly old: PodSpec;
  readonly options: PodValidationOptions;
}

interface MutablePodField {
  /** Whether the field is mutable only while the stored pod has scheduling gates. */
  readonly needsGate?: boolean;
  /** Returns an error after which nothing else is checked. */
  refuse?(edit: PodSpecEdit): FieldError | undefined;
  check?(edit: PodSpecEdit, report: FieldReport): void;
  /** Returns the field without its permitted change, or undefined if there is none. */
  undo(edit: PodSpecEdit): Partial<PodSpec> | undefined;
}

const imagesOf = (list: "containers" | "initContainers"): MutablePodField => ({
  refuse({ spec, old }) {
    if ((spec[list]?.length ?? 0) === (old[list]?.length ?? 0)) return undefined;
    return forbidden(`spec.${list}`, "pod updates may not add or remove containers");
  },
  check({ spec }, report) {
    report.each(list, spec[list], (container, item) => {
      item.checkRequired("image", container.image);
      item.add(validateImageSpaces(container, item.path()));
    });
  },
  undo({ spec, old }) {
    const containers = spec[list]?.map((container, i) => ({ ...container, image: old[list]?.[i].image }));
    return { [list]: containers?.length ? containers : undefined };
  },
});

const DEADLINE: MutablePodField = {
  refuse({ spec: { activeDeadlineSeconds: seconds }, old }) {
    if (seconds === undefined) return undefined;
    const path = "spec.activeDeadlineSeconds";
    if (seconds < 0 || seconds > MAX_DEADLINE_SECONDS)
      return invalid(path, seconds, inclusiveRangeError(0, MAX_DEADLINE_SECONDS));
    const isExtended = seconds > (old.activeDeadlineSeconds ?? Infinity);
    return isExtended ? invalid(path, seconds, "must be less than or equal to previous value") : undefined;
  },
  check({ spec, old }, report) {
    if (spec.activeDeadlineSeconds === undefined && old.activeDeadlineSeconds !== undefined)
      report.invalid("activeDeadlineSeconds", undefined, "must not update from a positive integer to nil value");
  },
  undo: ({ old }) => ({ activeDeadlineSeconds: old.activeDeadlineSeconds }),
};

const TOLERATIONS: MutablePodField = {
  check: ({ spec, old, options }, report) =>
    report.add(validateOnlyAddedTolerations(spec.tolerations, old.tolerations, "spec.tolerations", options)),
  undo: ({ old }) => ({ tolerations: old.tolerations }),
};

const GATES: MutablePodField = {
  check: ({ spec, old }, report) =>
    report.add(validateOnlyDeletedSchedulingGates(spec.schedulingGates, old.schedulingGates, "spec.schedulingGates")),
  undo: ({ old }) => ({ schedulingGates: old.schedulingGates }),
};

const GRACE_PERIOD: MutablePodField = {
  undo({ spec, old: { terminationGracePeriodSeconds: stored = 0 } }) {
    const isRepaired = stored < 0 && spec.terminationGracePeriodSeconds === 1;
    return isRepaired ? { terminationGracePeriodSeconds: stored } : undefined;
  },
};

const NODE_SELECTOR: MutablePodField = {
  needsGate: true,
  check({ spec: { nodeSelector }, old }, report) {
    if (Object.entries(old.nodeSelector ?? {}).every(([key, value]) => nodeSelector?.[key] === value)) return;
    const detail = "only additions to spec.nodeSelector are allowed (no mutations or deletions)";
    report.invalid("nodeSelector", showInternal(STRING_MAP, nodeSelector), detail);
  },
  undo: ({ spec, old: { nodeSelector } }) =>
    internalEqual(STRING_MAP, spec.nodeSelector, nodeSelector) ? undefined : { nodeSelector },
};

/** Whether a term only appends requirements. An empty term selects no node, so appending to it would widen it. */
function narrows(term: NodeSelectorTerm, old: NodeSelectorTerm): boolean {
  const lists = ["matchExpressions", "matchFields"] as const;
  const wasEmpty = lists.every((list) => !old[list]?.length);
  return lists.every((list) => {
    const kept = wasEmpty ? term[list] : term[list]?.slice(0, old[list]?.length ?? 0);
    return internalEqual("[]NodeSelectorRequirement", kept, old[list]);
  });
}

const NODE_AFFINITY: MutablePodField = {
  needsGate: true,
  check({ spec, old }, report) {
    const terms = requiredNodeTerms(spec);
    const oldTerms = requiredNodeTerms(old);
    if (!oldTerms?.length) return;
    if (terms?.length !== oldTerms.length) {
      const detail = "no additions/deletions to non-empty NodeSelectorTerms list are allowed";
      report.invalid(NODE_TERMS, showInternal("[]NodeSelectorTerm", terms), detail);
      return;
    }
    report.each(NODE_TERMS, terms, (term, item, i) => {
      if (!narrows(term, oldTerms[i]))
        item.invalid(
          "",
          showInternal("NodeSelectorTerm", term),
          "only additions are allowed (no mutations or deletions)",
        );
    });
  },
  undo({ spec: { affinity }, old }) {
    const nodeAffinity = old.affinity?.nodeAffinity;
    if (internalEqual("*NodeAffinity", affinity?.nodeAffinity, nodeAffinity)) return undefined;
    const remains = old.affinity || affinity?.podAffinity || affinity?.podAntiAffinity;
    return { affinity: remains ? { ...affinity, nodeAffinity } : undefined };
  },
};

/** The mutable fields, in the order of their errors. */
const MUTABLE_WHILE_GATED = [
  imagesOf("containers"),
  imagesOf("initContainers"),
  DEADLINE,
  TOLERATIONS,
  GATES,
  GRACE_PERIOD,
  NODE_SELECTOR,
  NODE_AFFINITY,
];
const ALWAYS_MUTABLE = MUTABLE_WHILE_GATED.filter(({ needsGate }) => !needsGate);

export function validatePodSpecChange(spec: PodSpec, old: PodSpec, options: PodValidationOptions): FieldError[] {
  const edit = { spec, old, options };
  const fields = old.schedulingGates?.length ? MUTABLE_WHILE_GATED : ALWAYS_MUTABLE;
  const report = new FieldReport("spec");
  for (const field of fields) {
    const refusal = field.refuse?.(edit);
    if (refusal) return [...report.errors, refusal];
    field.check?.(edit, report);
  }
  if (internalEqual("PodSpec", spec, old)) return report.errors;

  const remainder: PodSpec = Object.assign({}, spec, ...fields.map((field) => field.undo(edit)));
  if (!internalEqual("PodSpec", remainder, old)) {
    const listed = UPDATABLE_FIELDS.concat(
      options.features.RewordedValidationErrors ? UPDATABLE_SCHEDULING_FIELDS : [],
    );
    const diff = internalDiff("PodSpec", old, remainder, options.release);
    report.forbidden("", `pod updates may not change fields other than ${listed.join(",")}\n${diff}`);
  }
  return report.errors;
}
