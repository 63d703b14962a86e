/**
 * Validates a pod's containers. Each container has a role (regular, sidecar, init or ephemeral), which selects its
 * checks. Source: pkg/apis/core/validation.
 */

import { type FieldError, invalid, notFound, printAsJson, tooMany } from "../../../machinery/field.js";
import { flagDuplicates } from "../../../machinery/lists.js";
import { isDNS1123Label, isValidPortName, isValidPortNum } from "../../../machinery/names.js";
import type { Container, ContainerRestartRule, EphemeralContainer, PodSpec } from "../../schema/api/core.v1.js";
import { PROTOCOLS } from "../../validation/core.js";
import { FieldReport } from "../../validation/field-report.js";
import { checkEnvironment } from "./env.js";
import { PULL_POLICIES } from "./image.js";
import { checkVolumeUses } from "./mounts.js";
import type { PodValidationOptions } from "./options.js";
import { checkHooksAndProbes, PROBE_FIELDS } from "./probes.js";
import { checkContainerResources } from "./resources.js";
import { checkContainerSecurity } from "./security.js";
import { isSidecar } from "./visit.js";
import type { VolumesByName } from "./volumes.js";

const MESSAGE_POLICIES = ["File", "FallbackToLogsOnError"];
const RESTART_POLICIES = ["Always", "Never", "OnFailure"];
const RESTART_ACTIONS = ["Restart", "RestartAllContainers"];
const EXIT_CODE_OPERATORS = ["In", "NotIn"];
const RESIZE_POLICIES = ["NotRequired", "RestartContainer"];
export const RESIZABLE_RESOURCES = ["cpu", "memory"];
const NOT_FOR_INIT = ["lifecycle", ...PROBE_FIELDS] as const;
const NOT_FOR_EPHEMERAL = [
  "ports",
  "resources",
  "resizePolicy",
  "restartPolicy",
  "restartPolicyRules",
  ...PROBE_FIELDS,
  "lifecycle",
] as const;

/** The parts of a pod that the validation of its containers needs. */
export interface ContainerContext {
  readonly spec: PodSpec;
  readonly volumes: VolumesByName;
  /** The names of the pod's resource claims. */
  readonly resourceClaimNames: ReadonlySet<string>;
  readonly options: PodValidationOptions;
}

type ContainerSpecList = "containers" | "initContainers" | "ephemeralContainers";

/** The state of one pass over all of a pod's containers. */
interface ContainerPass {
  readonly pod: ContainerContext;
  readonly specReport: FieldReport;
  /** The list in which each name was first seen. */
  readonly names: Map<string, ContainerSpecList>;
  list: ContainerSpecList;
}

type ContainerRoleCheck = (container: EphemeralContainer, report: FieldReport, pass: ContainerPass) => void;

const checkPorts: ContainerRoleCheck = ({ ports }, report) => {
  if (!ports) return;
  const isRepeated = flagDuplicates(ports.map(({ name }) => name));
  report.each("ports", ports, ({ name, containerPort, hostPort, protocol }, port, i) => {
    const hasValidName = name && port.checkFormat("name", name, isValidPortName);
    if (hasValidName && isRepeated[i]) port.duplicate("name", name);
    port.checkRequired("containerPort", containerPort, isValidPortNum);
    if (hostPort) port.checkFormat("hostPort", hostPort, isValidPortNum);
    port.checkRequiredEnum("protocol", protocol, PROTOCOLS);
  });
};

/** Rejects host ports that are bound twice by containers that run at the same time. */
function checkHostPorts(containers: readonly Container[], { specReport, list }: ContainerPass): void {
  let bound: Set<string> | undefined;
  containers.forEach(({ ports }, i) => {
    ports?.forEach(({ protocol = "", hostIP = "", hostPort }, j) => {
      if (!hostPort) return;
      const address = `${protocol}/${hostIP}/${hostPort}`;
      bound ??= new Set();
      if (bound.has(address)) specReport.duplicate(`${list}[${i}].ports[${j}].hostPort`, address);
      bound.add(address);
    });
  });
}

/** An init container is compared only with itself. As upstream, its errors always have the index 0. */
const checkOwnHostPorts: ContainerRoleCheck = (container, _, pass) => checkHostPorts([container], pass);

const checkResizePolicies: ContainerRoleCheck = ({ resizePolicy }, report, { pod }) => {
  if (!resizePolicy) return;
  const isRepeated = flagDuplicates(resizePolicy.map(({ resourceName }) => resourceName ?? ""));
  report.each("resizePolicy", resizePolicy, ({ resourceName, restartPolicy }, item, i) => {
    if (isRepeated[i]) item.duplicate("", printAsJson(resourceName));
    report.checkRequiredEnum("resizePolicy", resourceName, RESIZABLE_RESOURCES);
    report.checkRequiredEnum("resizePolicy", restartPolicy, RESIZE_POLICIES);
    if (pod.spec.restartPolicy === "Never" && restartPolicy !== "NotRequired")
      report.invalid(
        "resizePolicy",
        printAsJson(restartPolicy),
        "must be 'NotRequired' when pod `restartPolicy` is 'Never'",
      );
  });
};

function checkMaxItems(report: FieldReport, field: string, items: readonly unknown[] | undefined, max: number): void {
  if (items && items.length > max) report.add(tooMany(report.path(field), items.length, max));
}

function checkRestartRule({ action, exitCodes }: ContainerRestartRule, report: FieldReport): void {
  report.checkEnum("action", action ?? "", RESTART_ACTIONS);
  if (exitCodes) report.checkEnum("exitCodes.operator", exitCodes.operator ?? "", EXIT_CODE_OPERATORS);
  else report.required("exitCodes", "must be specified");
  checkMaxItems(report, "exitCodes.values", exitCodes?.values, 255);
}

const checkRestarts: ContainerRoleCheck = ({ restartPolicy, restartPolicyRules: rules }, report, { list }) => {
  if (rules?.length && restartPolicy === undefined) {
    report.required("restartPolicy", "must specify restartPolicy when restart rules are used");
    if (list === "initContainers") return;
  }
  report.checkEnum("restartPolicy", restartPolicy, RESTART_POLICIES);
  checkMaxItems(report, "restartPolicyRules", rules, 20);
  report.each("restartPolicyRules", rules, checkRestartRule);
};

const checkUniqueName: ContainerRoleCheck = ({ name = "" }, report, { names, list }) => {
  const firstList = names.get(name);
  const areUnnamedInitContainers = name === "" && list === "initContainers" && firstList === list;
  if (!firstList) names.set(name, list);
  else if (!areUnnamedInitContainers) report.duplicate("name", name);
};

const checkHandlers: ContainerRoleCheck = (container, report, { pod }) =>
  checkHooksAndProbes(container, pod.spec, report);

const checkImageSpaces: ContainerRoleCheck = (container, report) =>
  report.add(validateImageSpaces(container, report.path()));

const forbidSidecarSettings: ContainerRoleCheck = (container, report, { pod }) => {
  for (const field of NOT_FOR_INIT) {
    if (container[field]) report.forbidden(field, "may not be set for init containers without restartPolicy=Always");
  }
  if (pod.options.allowExistingRestartContainerForNonSidecarInitContainer) return;
  report.each("resizePolicy", container.resizePolicy, ({ restartPolicy }, item) => {
    if (restartPolicy === "RestartContainer")
      item.invalid(
        "restartPolicy",
        restartPolicy,
        "must not be set to 'RestartContainer' for non-sidecar initContainers",
      );
  });
};

const checkTarget: ContainerRoleCheck = ({ targetContainerName: target }, report, { names }) => {
  if (!target) return;
  const list = names.get(target);
  if (!list || list === "ephemeralContainers") report.add(notFound(report.path("targetContainerName"), target));
};

const forbidPermanentSettings: ContainerRoleCheck = (container, report) => {
  const detail = "cannot be set for an Ephemeral Container";
  for (const field of NOT_FOR_EPHEMERAL) {
    const isSet = field === "resources" ? Object.keys(container.resources ?? {}).length > 0 : container[field] != null;
    if (isSet) report.forbidden(field, detail);
  }
  report.each("volumeMounts", container.volumeMounts, (mount, item) => {
    if (mount.subPath) item.forbidden("subPath", detail);
    if (mount.subPathExpr) item.forbidden("subPathExpr", detail);
  });
};

const EVERY_ROLE: readonly ContainerRoleCheck[] = [
  ({ name }, report) => report.checkRequired("name", name, isDNS1123Label),
  ({ image }, report) => report.checkRequired("image", image),
  ({ terminationMessagePolicy: policy }, report) =>
    report.checkRequiredEnum("terminationMessagePolicy", policy, MESSAGE_POLICIES),
  checkPorts,
  checkEnvironment,
  (container, report, { pod }) => checkVolumeUses(container, pod.volumes, report),
  ({ imagePullPolicy }, report) => report.checkRequiredEnum("imagePullPolicy", imagePullPolicy, PULL_POLICIES),
  ({ resources }, report, { pod }) => checkContainerResources(resources, pod.resourceClaimNames, report, pod.options),
  checkResizePolicies,
  ({ securityContext }, report, { pod }) => checkContainerSecurity(securityContext, pod.spec, report, pod.options),
];

/** The checks of each role, in the order of their errors. */
const CHECKS_BY_ROLE = {
  regular: [...EVERY_ROLE, checkUniqueName, checkHandlers, checkRestarts],
  sidecar: [...EVERY_ROLE, checkRestarts, checkUniqueName, checkOwnHostPorts, checkHandlers],
  init: [...EVERY_ROLE, checkRestarts, checkUniqueName, checkOwnHostPorts, forbidSidecarSettings],
  ephemeral: [...EVERY_ROLE, checkImageSpaces, checkUniqueName, checkTarget, forbidPermanentSettings],
};

function roleOf(container: Container, list: ContainerSpecList): keyof typeof CHECKS_BY_ROLE {
  if (list === "initContainers") return isSidecar(container) ? "sidecar" : "init";
  return list === "containers" ? "regular" : "ephemeral";
}

function checkList(list: ContainerSpecList, pass: ContainerPass): void {
  pass.list = list;
  pass.specReport.each(list, pass.pod.spec[list], (container, report) => {
    for (const check of CHECKS_BY_ROLE[roleOf(container, list)]) check(container, report, pass);
  });
}

/** Validates all three container lists of the pod spec at `specPath`. */
export function validateContainers(specPath: string, pod: ContainerContext): FieldError[] {
  const specReport = new FieldReport(specPath);
  const pass: ContainerPass = { pod, specReport, names: new Map(), list: "containers" };
  specReport.checkRequired("containers", pod.spec.containers?.length);
  checkList("containers", pass);
  checkHostPorts(pod.spec.containers ?? [], pass);
  checkList("initContainers", pass);
  checkList("ephemeralContainers", pass);
  return specReport.errors;
}

/** Rejects whitespace around an image name. Applies to pods but not to templates. */
export const validateImageSpaces = (container: { image?: string }, path: string): FieldError[] =>
  container.image && container.image.trim() !== container.image
    ? [invalid(`${path}.image`, container.image, "must not have leading or trailing whitespace")]
    : [];
