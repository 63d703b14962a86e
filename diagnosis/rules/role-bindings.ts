/**
 * Reports role bindings that name a missing ServiceAccount. On a real cluster, the program's API requests would be
 * denied. If mockube skips the program, it sends no requests, so nothing else would reveal the mistake.
 */
import type { RoleBinding, Subject } from "../../api/kinds/schema/api/rbac.v1.js";
import { SERVICE_ACCOUNTS } from "../../client/api.js";
import { say } from "../../client/component/phrase.js";
import type { CheckRule } from "../context.js";

export const checkRoleBinding: CheckRule<RoleBinding> = ({ informers }, { ref, object }) => {
  const subjects: readonly Subject[] = object.subjects ?? [];
  const accounts = informers.informer(SERVICE_ACCOUNTS);
  return subjects.flatMap(({ kind, name, namespace = ref.namespace ?? "" }) => {
    if (kind !== "ServiceAccount") return [];
    // Ignore kube-system, where a real cluster has ServiceAccounts that mockube does not create.
    if (namespace === "kube-system") return [];
    if (accounts.get(namespace, name)) return [];
    return {
      severity: "note",
      code: "UnknownServiceAccount",
      object: ref,
      field: `subjects[${name}]`,
      message: say`it grants permissions to ServiceAccount ${namespace}/${name}, which does not exist`,
      fix: say`create ${kind} ${name}, or correct the name`,
    };
  });
};
