import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { Command } from "commander";
import type { RoleBinding } from "../../api/kinds/schema/api/rbac.v1.js";
import { kubectlFiles } from "../../client/kubeconfig/locations.js";
import { objectPath } from "../../client/paths.js";
import { type ClusterApi, connect, requireSuccess } from "../../client/remote/cluster-api.js";
import type { UserCredential } from "../../cluster/identity/users.js";
import { ignoreMissing } from "../../host/files/missing.js";
import { UserError } from "../../host/user-error.js";
import { quoteForHostShell } from "../../testing/process/shell-quote.js";
import { suggestCommand } from "../advice/suggest-command.js";
import { print, printFile, printStderr, warn } from "../output/print.js";
import { kubeconfigToName } from "../selection/suggested-commands.js";
import { addTargetFlags, resolveKubeconfig, type TargetFlags } from "../selection/target.js";

interface AddFlags extends TargetFlags {
  readonly group?: readonly string[];
  readonly role?: string;
  readonly namespace?: string;
  readonly for?: string;
  readonly output?: string;
  readonly merge?: boolean;
}

export function userCommand(): Command {
  const add = new Command("add")
    .description("create a user with a client certificate, and write their kubeconfig")
    .argument("<name>", "name of the user")
    .option(
      "-g, --group <name>",
      "add the user to this group; can be repeated",
      (group, before: readonly string[] = []) => [...before, group],
    )
    .option("--role <name>", "grant this ClusterRole in the namespace, such as view, edit or admin")
    .option(
      "-n, --namespace <name>",
      "namespace of the role binding, and the user's default namespace (default: the kubeconfig's namespace)",
    )
    .option("--for <duration>", "how long the certificate is valid, such as 8h (default: one year)")
    .option("-o, --output <file>", "file to write the kubeconfig to; - means stdout (default: NAME.kubeconfig)")
    .option("--merge", "add the context NAME@CLUSTER to the cluster's kubeconfig instead of writing a new file")
    .action((name: string, flags: AddFlags, self: Command) => addUser(name, flags, self));
  const command = new Command("user").description("create users");
  command.addCommand(addTargetFlags(add).addHelpText("after", EXAMPLES));
  return command.addHelpText("after", EXAMPLES);
}

const EXAMPLES = `
Examples:
  $ mockube user add jane --role edit
  $ mockube user add jane --group developers
  $ kubectl create rolebinding developers --clusterrole=edit --group=developers
  $ kubectl --kubeconfig jane.kubeconfig get pods
  $ mockube user add jane --merge && kubectl --context jane@mockube get pods
`;

async function addUser(name: string, flags: AddFlags, command: Command): Promise<void> {
  if (flags.merge && flags.output !== undefined) throw new UserError("--merge and --output cannot be used together");
  const safeFileName = name.replace(/[^\p{L}\p{N}@._-]+/gu, "-");
  const output = flags.output ?? `${safeFileName}.kubeconfig`;
  const files = resolveKubeconfig(command, flags);
  const api = await connect(files);
  if (output === "json" || output === "yaml")
    warn(`--output names a file here, not a format: the credentials go to ./${output}`);
  // Check the output file first, so that no user is created if their kubeconfig cannot be written.
  if (!flags.merge && output !== "-") await assertReplaceable(output, name);

  const namespace = flags.namespace || api.namespace;
  if (flags.role !== undefined) await bindRole(api, name, flags.role, namespace);
  const query = new URLSearchParams({ name, ...(flags.for ? { for: flags.for } : {}) });
  for (const group of flags.group ?? []) query.append("group", group);
  const user = (await requireSuccess(api.request("POST", `/mockube/users?${query}`))) as UserCredential;
  const usageHint = flags.merge
    ? await mergeIntoKubeconfig(files, user, namespace)
    : await writeUserKubeconfig(output, api, user, namespace);

  const until = user.expires.slice(0, "YYYY-MM-DDThh:mm".length).replace("T", " ");
  // If the kubeconfig went to stdout, keep the report out of it.
  const report = output === "-" && !flags.merge ? printStderr : print;
  const permissions = await describePermissions(api, user, await kubeconfigToName(files));
  report(`${name} can log in until ${until} UTC: ${usageHint}`, permissions);
}

const RBAC = "/apis/rbac.authorization.k8s.io/v1";
/** Replaces the characters that a binding's name cannot contain, because it must be a valid path segment. */
const bindingName = (text: string): string => text.replace(/[/%]/g, "-");

/** Binds the role, unless the user has it already. */
async function bindRole(api: ClusterApi, name: string, role: string, namespace: string): Promise<void> {
  await requireSuccess(api.request("GET", objectPath(`${RBAC}/clusterroles`, role)));
  const binding = {
    metadata: { name: bindingName(`${name}-${role}`) },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: role },
    subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name }],
  };
  const response = await api.request("POST", `${objectPath(`${RBAC}/namespaces`, namespace)}/rolebindings`, binding);
  const alreadyExists = response.code === 409;
  if (!alreadyExists) await requireSuccess(Promise.resolve(response));
}

/** Refuses to replace a file that is not a kubeconfig of the same user. */
async function assertReplaceable(file: string, name: string): Promise<void> {
  const { contextName } = await import("../../client/kubeconfig/render.js");
  const text = (await readFile(file, "utf8").catch(ignoreMissing)) ?? "";
  const belongsToUser = text.includes(`\ncurrent-context: ${JSON.stringify(contextName(name, "mockube"))}\n`);
  if (text.trim() !== "" && !belongsToUser)
    throw new UserError(`${file} already exists with different content: choose another file with --output, or --merge`);
}

/** Writes the user's kubeconfig to a file or stdout, and returns a hint on how to use it. */
async function writeUserKubeconfig(
  file: string,
  { access }: ClusterApi,
  user: UserCredential,
  namespace: string,
): Promise<string> {
  const { renderUserKubeconfig } = await import("../../client/kubeconfig/render.js");
  const text = renderUserKubeconfig(
    { server: access.url, ca: access.insecure ? undefined : access.ca?.toString() },
    user,
    namespace,
  );
  if (file === "-") {
    printFile(text);
    return "the kubeconfig is above";
  }
  await writeFile(file, text, { mode: 0o600 });
  return `kubectl --kubeconfig ${quoteForHostShell(path.normalize(file))}`;
}

/** Adds the user to the first file that has a current context, because kubectl uses that context. */
async function mergeIntoKubeconfig(files: readonly string[], user: UserCredential, namespace: string): Promise<string> {
  const { addUser } = await import("../../client/kubeconfig/index.js");
  const context = quoteForHostShell(await addUser(files, user, namespace));
  // Suggest `--kubeconfig` unless kubectl already reads these files by default.
  const defaultFiles = kubectlFiles().map((file) => path.resolve(file));
  const kubeconfigFlag = files.every((candidate) => defaultFiles.includes(candidate))
    ? ""
    : ` --kubeconfig ${quoteForHostShell(files[0])}`;
  return `kubectl${kubeconfigFlag} --context ${context}`;
}

/** Describes the user's roles, apart from those that every user has. If there are none, suggests how to grant one. */
async function describePermissions(
  api: ClusterApi,
  { name, groups }: UserCredential,
  kubeconfig: string,
): Promise<string> {
  const spec = {
    user: name,
    groups: [...groups, "system:authenticated"],
    resourceAttributes: { verb: "*", group: "*", resource: "*" },
  };
  const review = await requireSuccess(
    api.request("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", { spec }),
  );
  if (review.status.allowed) return `${name} has full access`;

  const lists = await Promise.all(
    ["clusterrolebindings", "rolebindings"].map((list) => requireSuccess(api.request("GET", `${RBAC}/${list}`))),
  );
  const bindings: RoleBinding[] = lists.flatMap(({ items }) => items);
  const matchesUser = ({ kind, name: subject }: { kind: string; name: string }): boolean =>
    kind === "User" ? subject === name : kind === "Group" && groups.includes(subject);
  const roles = bindings
    .filter(({ subjects }) => subjects?.some(matchesUser))
    .map(({ metadata, roleRef }) => `${roleRef.name}${metadata.namespace ? ` in ${metadata.namespace}` : ""}`);
  if (roles.length > 0) return `${name} has these roles: ${roles.join(", ")}`;

  const subjectName = groups[0] ?? name;
  const kind = groups.length > 0 ? "group" : "user";
  const binding = [bindingName(subjectName), "--clusterrole=edit", `--${kind}=${subjectName}`];
  const grant = suggestCommand(kubeconfig, "kubectl", "create", "rolebinding", ...binding);
  return `${name} has no permissions yet. To grant some: ${grant}`;
}
