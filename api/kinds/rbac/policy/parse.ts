/**
 * The roles and bindings of a new cluster, parsed from the table. Source:
 * plugin/pkg/auth/authorizer/rbac/bootstrappolicy.
 *
 * A role begins with a line for its name (`namespace/name` for a Role). In this line, `+aggregate-to-x` is a label that
 * adds it to another role, and `<aggregate-to-x` selects the roles that it aggregates. Each further line is a rule:
 * groups (`core` is the legacy one), resources, names in parentheses, verbs. `read` means get, list and watch; `write`
 * means create, delete, deletecollection, patch and update; lists are sorted.
 * A binding is a line with its name, `-> role` if the role has another name, and `= subjects`. Every ClusterRole
 * system:controller:x is bound to the service account x in kube-system.
 */

import type { Release } from "../../releases/types.js";
import type { PolicyRule, Subject } from "../../schema/api/rbac.v1.js";
import type { RbacObject } from "../common.js";
import { RBAC_GROUP } from "../common.js";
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
export const AUTO_UPDATE = "rbac.authorization.kubernetes.io/autoupdate";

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
  kinds: readonly [cluster: string, namespaced: string],
  labels: Record<string, string> = {},
): RbacObject {
  const slash = title.indexOf("/");
  return {
    kind: slash < 0 ? kinds[0] : kinds[1],
    apiVersion: `${RBAC_GROUP}/v1`,
    metadata: {
      name: title.slice(slash + 1),
      ...(slash < 0 ? {} : { namespace: title.slice(0, slash) }),
      labels: { "kubernetes.io/bootstrapping": "rbac-defaults", ...labels },
      annotations: { [AUTO_UPDATE]: "true" },
    },
  };
}

function parseRoles(lines: readonly string[]): RbacObject[] {
  const objects: RbacObject[] = [];
  for (const line of lines) {
    if (line.startsWith(" ")) {
      objects.at(-1)?.rules?.push(parseRule(line.trim()));
      continue;
    }
    const [title = "", ...marks] = line.split(" ");
    const labelsMarkedWith = (mark: string): string[] =>
      marks.filter((word) => word.startsWith(mark)).map((word) => AGGREGATION_LABEL_PREFIX + word.slice(1));
    const role = parseHeading(
      title,
      ["ClusterRole", "Role"],
      Object.fromEntries(labelsMarkedWith("+").map((label) => [label, "true"])),
    );
    role.rules = [];
    const selectors = labelsMarkedWith("<").map((label) => ({ matchLabels: { [label]: "true" } }));
    if (selectors.length) role.aggregationRule = { clusterRoleSelectors: selectors };
    objects.push(role);
  }
  return objects;
}

/** Parses a rule such as `core configmaps(cluster-info): get update`, or `urls /healthz: get`. */
function parseRule(line: string): PolicyRule {
  // Split at a colon that is followed by a space, because resource names may contain colons too.
  const colon = line.lastIndexOf(": ");
  const space = line.indexOf(" ");
  const verbs = expandAliases(VERB_ALIASES, line.slice(colon + 2), " ");
  const groups = line.slice(0, space);
  if (groups === "urls") return { verbs, nonResourceURLs: line.slice(space + 1, colon).split(",") };
  const apiGroups = expandAliases(GROUP_ALIASES, groups, ",");
  const openParen = line.indexOf("(");
  if (openParen < 0) return { verbs, apiGroups, resources: line.slice(space + 1, colon).split(",") };
  return {
    verbs,
    apiGroups,
    resources: line.slice(space + 1, openParen).split(","),
    resourceNames: line.slice(openParen + 1, colon - 1).split(","),
  };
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
  const object = parseHeading(title, ["ClusterRoleBinding", "RoleBinding"]);
  if (subjects.length) object.subjects = subjects;
  object.roleRef = {
    apiGroup: RBAC_GROUP,
    kind: object.metadata.namespace ? "Role" : "ClusterRole",
    name: role ?? object.metadata.name ?? "",
  };
  return object;
}

function parseSubject(text: string): Subject {
  const [kind = "", name = ""] = text.split(" ");
  if (kind !== "account") return { kind: kind === "user" ? "User" : "Group", apiGroup: RBAC_GROUP, name };
  const [namespace = "", account = ""] = name.split("/");
  return { kind: "ServiceAccount", name: account, namespace };
}
