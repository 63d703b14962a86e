/**
 * Reports role bindings that name a missing ServiceAccount. A program that mockube skips sends no API requests, so no
 * failed request would reveal the mistake.
 */
import type { RoleBinding, Subject } from "../../../api/kinds/schema/api/rbac.v1.js";
import { SERVICE_ACCOUNTS } from "../../../client/api.js";
import { say } from "../../../client/component/phrase.js";
import type { Rule } from "../context.js";

export const checkRoleBinding: Rule<RoleBinding> = ({ informers }, { ref, object }) => {
  const subjects: readonly Subject[] = object.subjects ?? [];
  const accounts = informers.informer(SERVICE_ACCOUNTS);
  return subjects.flatMap(({ kind, name, namespace = ref.namespace ?? "" }) =>
    // a real cluster has accounts in kube-system that mockube's components do not need
    kind !== "ServiceAccount" || namespace === "kube-system" || accounts.get(namespace, name)
      ? []
      : {
          severity: "note",
          code: "UnknownServiceAccount",
          object: ref,
          field: `subjects[${name}]`,
          message: say`it grants permissions to ServiceAccount ${namespace}/${name}, which does not exist`,
          fix: say`create ${kind} ${name}, or correct the name`,
        },
  );
};
