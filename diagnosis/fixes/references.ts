import { command, kubectlPatch } from "../../client/explanations/commands.js";
import {
  advise,
  creating,
  type Fix,
  type NamedObject,
  type PhraseValue,
  say,
} from "../../client/explanations/phrase.js";
import type { CheckContext } from "../context.js";
import { objectRef } from "../findings/advice.js";
import { formatList, formatObject } from "../findings/finding.js";
import { either, inSteps } from "../findings/fix-steps.js";
import { type CheckSubject, podSpecField, topOf } from "../objects/workloads.js";
import { findObject } from "../references/names.js";
import type { Dangling, NameReference } from "../references/reference.js";
import { podReferences, usedKeys } from "../references/table.js";
import { locateField, patchPodSpec } from "./pod-patch.js";
import { changePodSpec, recreate } from "./spec-change.js";

/** An empty object would only hide the mistake, so the command has placeholders for what the pod will read. */
function listContents(subject: CheckSubject, reference: NameReference): string[] {
  const keys = usedKeys(subject, reference);
  if (keys.length > 0 && !keys.some((path) => path.includes("/")))
    return keys.map((key) => `--from-literal=${key}=VALUE`);
  return [reference.field.includes("envFrom[") ? "--from-literal=KEY=VALUE" : "--from-file=FILE"];
}

function listCreateArguments(subject: CheckSubject, reference: NameReference): string[] | undefined {
  const { kind, name, field } = reference;
  const target = [name, "-n", subject.ref.namespace ?? ""];
  if (field.startsWith("imagePullSecrets")) {
    const login = ["--docker-server=REGISTRY", "--docker-username=USER", "--docker-password=PASSWORD"];
    return ["secret", "docker-registry", ...target, ...login];
  }
  if (kind === "Secret") return ["secret", "generic", ...target, ...listContents(subject, reference)];
  if (kind === "ConfigMap") return ["configmap", ...target, ...listContents(subject, reference)];
  return kind === "ServiceAccount" ? ["serviceaccount", ...target] : undefined;
}

function addKey(context: CheckContext, ref: NamedObject, key: string): Fix {
  const { kind, name } = ref;
  if (Object(findObject(context, ref)).immutable)
    return inSteps([advise`add the key ${key} to the manifest of ${kind} ${name}, which is immutable`, recreate(ref)]);
  const patch = { [kind === "Secret" ? "stringData" : "data"]: { [key]: "VALUE" } };
  return advise`add the key ${key} to ${kind} ${name}: ${kubectlPatch(ref, patch)}`;
}

function create(subject: CheckSubject, reference: NameReference): Fix | undefined {
  const { kind, name } = reference;
  const words = listCreateArguments(subject, reference);
  return words && advise`create ${kind} ${name}: ${command("kubectl", "create", ...words)}`;
}

const nameInstead = (meant: PhraseValue, field: string, object: NamedObject): Fix =>
  advise`if you meant ${meant}, name it in ${field} of ${formatObject(object)}`;

/** `reference.field` is relative to the pod spec. */
export function fixPodReference(
  context: CheckContext,
  subject: CheckSubject,
  reference: NameReference,
  { fix, hasCreator, miss, key, meant }: Dangling,
): Fix | undefined {
  if (hasCreator) return fix;
  const named = objectRef(reference.kind, reference.name, subject.ref.namespace);
  const workload = topOf(context.informers, subject);
  const asCreation = (step: Fix | undefined): Fix | undefined => step && creating(named, workload.ref, step);
  // A claim with a similar name may have the files of another app.
  if (reference.kind === "PersistentVolumeClaim")
    return miss ? undefined : asCreation(advise`create claim ${reference.name}, and expect it to be empty`);
  const creation = key ? addKey(context, named, key) : asCreation(create(subject, reference));
  if (!creation || !meant) return creation;
  const isSame = ({ kind, name, keys }: NameReference): boolean =>
    kind === reference.kind && name === reference.name && (!key || keys?.includes(key) === true);
  const uses = [...new Set([reference, ...podReferences(workload).filter(isSame)].map(({ field }) => field))];
  const target = key ? say`the key ${meant.name}` : `${meant.kind} ${meant.name}`;
  const places = formatList(uses.map((field) => podSpecField(workload.ref, field)));
  const refer = nameInstead(target, places, workload.ref);
  // An object with a misspelt name would only hide the mistake.
  if (miss !== "near") return changePodSpec(context, subject, either(refer, creation));
  const members = key ? [".key"] : ["", ".name", ".secretName"];
  const fields = uses
    .flatMap((field) => members.map((member) => field + member))
    .filter((field) => locateField(workload, field)?.value === (key ?? reference.name));
  const isComplete = meant.kind === reference.kind && fields.length === uses.length;
  return patchPodSpec(context, subject, refer, isComplete ? fields : [], meant.name);
}

/** A binding's `roleRef` cannot be changed. */
export const rebindTo = (binding: NamedObject, role: Pick<NamedObject, "kind" | "name">): Fix =>
  inSteps([nameInstead(`${role.kind} ${role.name}`, "roleRef", binding), recreate(binding)]);

/** `rule` has the flags of `kubectl create role`. */
export function createRole(
  binding: NamedObject,
  { kind, name }: Pick<NamedObject, "kind" | "name">,
  rule: readonly string[] = ["--verb=VERB", "--resource=RESOURCE"],
): Fix {
  const role = objectRef(kind, name, kind === "Role" ? binding.namespace : undefined);
  const scope = role.namespace ? ["-n", role.namespace] : [];
  const line = command("kubectl", "create", kind.toLowerCase(), name, ...scope, ...rule);
  return creating(role, binding, advise`create ${kind} ${name}: ${line}`);
}

export function fixRoleReference(
  { ref }: CheckSubject,
  role: NameReference,
  { fix, hasCreator, meant }: Dangling,
): Fix | undefined {
  if (hasCreator) return fix;
  return meant ? rebindTo(ref, meant) : createRole(ref, role);
}
