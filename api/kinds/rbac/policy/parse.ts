/**
 * Parses the roles and bindings of a new cluster from the text in table.ts. Source:
 * plugin/pkg/auth/authorizer/rbac/bootstrappolicy.
 *
 * A role begins with a line for its name (`namespace/name` for a Role). Two kinds of marks can follow the name:
 * - `+aggregate-to-x` is a label that adds this role to another one.
 * - `<aggregate-to-x` selects the roles that this role aggregates.
 *
 * Each indented line after it is a rule, in the form `groups resources(names): verbs`. Its lists are sorted.
 * - `core` is the legacy API group.
 * - `read` means get, list and watch.
 * - `write` means create, delete, deletecollection, patch and update.
 *
 * A binding is one line, `name -> role = subjects`. The `-> role` is left out if the role has the same name. In
 * addition, every ClusterRole system:controller:x is bound to the service account x in kube-system.
 */

import type { Release } from "../../releases/types.js";
import type { PolicyRule, Subject } from "../../schema/api/rbac.v1.js";
import { RBAC_GROUP, type RbacObject } from "../common.js";
import { BINDINGS, ROLES } from "./table.js";

const AGGREGATION_LABEL_PREFIX = `${RBAC_GROUP}/`;
const CONTROLLER_ROLE_PREFIX = "system:controller:";
const READ = ["get", "list", "watch"];
const WRITE = ["create", "delete", "deletecollection", "patch", "update"];
const VERB_ALIASES: Readonly<Record<string, string[]>> = {
  read: READ,
  write: WRITE,
  "read+write": [...READ, ...WRITE].sort(),
};
const GROUP_ALIASES: Readonly<Record<string, string[]>> = { core: [""], "core,events.k8s.io": ["", "events.k8s.io"] };

/** The annotation of roles that the server keeps up to date. */
export const AUTO_UPDATE_ANNOTATION = "rbac.authorization.kubernetes.io/autoupdate";

/** Builds fresh copies of the default roles, followed by the default bindings. */
export function bootstrapPolicy(release: Release): RbacObject[] {
  const roles = parseRoles(selectLines(ROLES, release));
  const controllers = roles.filter(
    (object) => object.kind === "ClusterRole" && object.metadata.name?.startsWith(CONTROLLER_ROLE_PREFIX),
  );
  return [
    ...roles,
    ...selectLines(BINDINGS, release).map(parseBinding),
    ...controllers.map((object) => controllerBinding(object.metadata.name as string)),
  ];
}

/** Returns the lines that apply to a release. A line that ends with `# 1.37` exists only in the listed versions. */
function selectLines(table: string, { compiledVersion }: Release): string[] {
  const selectLine = (_: string, line: string, versions: string): string =>
    versions.split(" ").includes(compiledVersion) ? `${line}\n` : "";
  return table
    .replace(/^(.*) # (.*)\n/gm, selectLine)
    .trim()
    .split("\n");
}

/**
 * Creates an empty role or binding from its title. `namespace/name` gives the namespaced kind, and a plain name gives
 * the cluster-wide kind.
 */
function parseHeading(
  title: string,
  kinds: { readonly cluster: string; readonly namespaced: string },
  labels: Record<string, string> = {},
): RbacObject {
  const slash = title.indexOf("/");
  const isNamespaced = slash >= 0;
  return {
    kind: isNamespaced ? kinds.namespaced : kinds.cluster,
    apiVersion: `${RBAC_GROUP}/v1`,
    metadata: {
      name: title.slice(slash + 1),
      ...(isNamespaced ? { namespace: title.slice(0, slash) } : {}),
      labels: { "kubernetes.io/bootstrapping": "rbac-defaults", ...labels },
      annotations: { [AUTO_UPDATE_ANNOTATION]: "true" },
    },
  };
}

/** Parses the first line of a role. The result has no rules yet. */
function parseRoleHeading(line: string): RbacObject {
  const [title = "", ...marks] = line.split(" ");
  const labelsMarkedWith = (mark: string): string[] =>
    marks.filter((word) => word.startsWith(mark)).map((word) => AGGREGATION_LABEL_PREFIX + word.slice(1));

  const labels = Object.fromEntries(labelsMarkedWith("+").map((label) => [label, "true"]));
  const role = parseHeading(title, { cluster: "ClusterRole", namespaced: "Role" }, labels);
  role.rules = [];
  const selectors = labelsMarkedWith("<").map((label) => ({ matchLabels: { [label]: "true" } }));
  if (selectors.length) role.aggregationRule = { clusterRoleSelectors: selectors };
  return role;
}

function parseRoles(lines: readonly string[]): RbacObject[] {
  const roles: RbacObject[] = [];
  for (const line of lines) {
    const isRule = line.startsWith(" ");
    if (isRule) roles.at(-1)?.rules?.push(parseRule(line.trim()));
    else roles.push(parseRoleHeading(line));
  }
  return roles;
}

/** Parses a rule such as `core configmaps(cluster-info): get update`, or `urls /healthz: get`. */
function parseRule(line: string): PolicyRule {
  // Split at a colon that is followed by a space, because resource names may contain colons too.
  const colon = line.lastIndexOf(": ");
  const space = line.indexOf(" ");
  const groups = line.slice(0, space);
  const targets = line.slice(space + 1, colon);
  const verbs = expandAliases(VERB_ALIASES, line.slice(colon + ": ".length), " ");
  if (groups === "urls") return { verbs, nonResourceURLs: targets.split(",") };

  const apiGroups = expandAliases(GROUP_ALIASES, groups, ",");
  const [resources, names] = targets.split(/[()]/);
  const rule = { verbs, apiGroups, resources: resources.split(",") };
  return names === undefined ? rule : { ...rule, resourceNames: names.split(",") };
}

const expandAliases = (aliases: Readonly<Record<string, string[]>>, text: string, separator: string): string[] =>
  aliases[text] ?? text.split(separator);

function parseBinding(line: string): RbacObject {
  const [head = "", subjects] = line.split(" = ");
  const [title = "", role] = head.split(" -> ");
  return buildBinding(title, role, (subjects?.split(", ") ?? []).map(parseSubject));
}

const controllerBinding = (name: string): RbacObject =>
  buildBinding(name, undefined, [
    { kind: "ServiceAccount", name: name.slice(CONTROLLER_ROLE_PREFIX.length), namespace: "kube-system" },
  ]);

function buildBinding(title: string, role: string | undefined, subjects: Subject[]): RbacObject {
  const object = parseHeading(title, { cluster: "ClusterRoleBinding", namespaced: "RoleBinding" });
  if (subjects.length) object.subjects = subjects;
  object.roleRef = {
    apiGroup: RBAC_GROUP,
    kind: object.metadata.namespace ? "Role" : "ClusterRole",
    name: role ?? object.metadata.name ?? "",
  };
  return object;
}

/** Parses `user NAME`, `group NAME` or `account NAMESPACE/NAME`. */
function parseSubject(text: string): Subject {
  const [kind = "", name = ""] = text.split(" ");
  if (kind !== "account") return { kind: kind === "user" ? "User" : "Group", apiGroup: RBAC_GROUP, name };
  const [namespace = "", account = ""] = name.split("/");
  return { kind: "ServiceAccount", name: account, namespace };
}
