/**
 * The common parts of RoleBinding and ClusterRoleBinding. Sources: pkg/apis/rbac/v1/defaults.go,
 * pkg/apis/rbac/validation, pkg/printers/internalversion printRoleBinding.
 */
import { type FieldError, invalid, notSupportedText, required } from "../../machinery/field.js";
import type { Printer } from "../kind.js";
import { emptyStruct } from "../object.js";
import { AGE_COLUMN, column, objectPrinter } from "../printing.js";
import { withFeatureRevision } from "../releases/revised-errors.js";
import type { RoleBinding, RoleRef, Subject } from "../schema/api/rbac.v1.js";
import { validateDNS1123Subdomain, validateRequired } from "../validation/core.js";
import { FIELD_IS_IMMUTABLE } from "../validation/metadata.js";
import { nameIsRbacName, RBAC_GROUP, RBAC_KIND, validateAsUpdate } from "./common.js";

/** Defaults the API group of users, groups and roles to the RBAC group. Service accounts use the core group. */
function defaultBinding(object: RoleBinding): void {
  object.roleRef ??= emptyStruct();
  object.roleRef.apiGroup ||= RBAC_GROUP;
  for (const subject of object.subjects ?? []) {
    if (subject.kind === "User" || subject.kind === "Group") subject.apiGroup ||= RBAC_GROUP;
  }
}

/** Validates roleRef and subjects; `roleKinds` are the kinds that roleRef may have. */
function validateBinding(object: RoleBinding, namespaced: boolean, roleKinds: readonly string[]): FieldError[] {
  const errors: FieldError[] = [];
  const { apiGroup = "", kind = "", name = "" }: Partial<RoleRef> = object.roleRef ?? {};
  if (apiGroup !== RBAC_GROUP) errors.push(notSupportedText("roleRef.apiGroup", apiGroup, [RBAC_GROUP]));
  if (!roleKinds.includes(kind)) errors.push(notSupportedText("roleRef.kind", kind, roleKinds));
  errors.push(...validateRequired(name, nameIsRbacName, "roleRef.name"));
  for (const [i, subject] of (object.subjects ?? []).entries())
    errors.push(...validateSubject(subject, namespaced, `subjects[${i}]`));
  return errors;
}

function validateSubject(subject: Subject, namespaced: boolean, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const { kind = "", name = "", apiGroup = "", namespace = "" }: Partial<Subject> = subject;
  if (name === "") errors.push(required(`${path}.name`));
  if (kind === "ServiceAccount") {
    if (name) errors.push(...validateDNS1123Subdomain(name, `${path}.name`));
    if (apiGroup) errors.push(notSupportedText(`${path}.apiGroup`, apiGroup, [""]));
    if (!namespaced && namespace === "") errors.push(required(`${path}.namespace`));
  } else if (kind === "User" || kind === "Group") {
    if (apiGroup !== RBAC_GROUP) errors.push(notSupportedText(`${path}.apiGroup`, apiGroup, [RBAC_GROUP]));
  } else errors.push(notSupportedText(`${path}.kind`, kind, ["ServiceAccount", "User", "Group"]));
  return errors;
}

/** Rejects changes to `roleRef`. The error prints the value as upstream's internal type. */
function validateRoleRefUnchanged(object: RoleBinding, old: RoleBinding): FieldError[] {
  const toInternal = ({ apiGroup = "", kind = "", name = "" }: Partial<RoleRef>) => ({
    APIGroup: apiGroup,
    Kind: kind,
    Name: name,
  });
  const roleRef = toInternal(object.roleRef ?? {});
  const oldRoleRef = toInternal(old.roleRef ?? {});
  if (JSON.stringify(roleRef) === JSON.stringify(oldRoleRef)) return [];

  const errorWith = (message: string): FieldError => invalid("roleRef", roleRef, message);
  return [
    withFeatureRevision("CorrectedValidationErrors", errorWith("cannot change roleRef"), () =>
      errorWith(FIELD_IS_IMMUTABLE),
    ),
  ];
}

/** Creates the `kubectl get` printer for bindings. `kind` appears in the column descriptions. */
export function bindingPrinter(kind: string, roleDescription: string): Printer<RoleBinding> {
  const columns = [
    column("Role", "string", roleDescription),
    AGE_COLUMN,
    ...["Users", "Groups", "ServiceAccounts"].map((subjectType) =>
      column(subjectType, "string", `${subjectType} in the ${kind}`, true),
    ),
  ];
  return objectPrinter(columns, (binding) => {
    const subjects: readonly Subject[] = binding.subjects ?? [];
    const formatSubjects = (subjectKind: string, format: (subject: Subject) => string): string =>
      subjects
        .filter((subject) => subject.kind === subjectKind)
        .map(format)
        .join(", ");
    return [
      `${binding.roleRef?.kind ?? ""}/${binding.roleRef?.name ?? ""}`,
      formatSubjects("User", (subject) => subject.name),
      formatSubjects("Group", (subject) => subject.name),
      formatSubjects("ServiceAccount", (subject) => `${subject.namespace ?? ""}/${subject.name}`),
    ];
  });
}

/** Returns the part of a Kind that RoleBinding and ClusterRoleBinding share. `roleKinds` are the kinds of roleRef. */
export function bindingKind(namespaced: boolean, roleKinds: readonly string[]) {
  const validate = (object: RoleBinding): FieldError[] => validateBinding(object, namespaced, roleKinds);
  const validateUpdate = validateAsUpdate(namespaced, validate, validateRoleRefUnchanged);
  return { ...RBAC_KIND, namespaced, defaults: defaultBinding, validate, validateUpdate };
}
