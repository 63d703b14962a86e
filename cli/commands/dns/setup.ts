import path from "node:path";
import { Command, Option } from "commander";
import { connect, requireSuccess } from "../../../client/remote/cluster-api.js";
import { DEFAULT_CLUSTER_DOMAIN } from "../../../dns/domain.js";
import { UserError } from "../../../host/user-error.js";
import { quoteForHostShell } from "../../../testing/process/shell-quote.js";
import { flagOption } from "../../flags/cluster-flags.js";
import { integerParser } from "../../flags/common.js";
import { print, printFile, printStderr } from "../../output/print.js";
import { addTargetFlags, resolveKubeconfig, type TargetFlags } from "../../selection/target.js";
import { detectMethod, detectResolver, dnsmasqFolder } from "./detect.js";
import {
  assertNoForeignFiles,
  createResolverMachine,
  findInstalled,
  installResolverSetup,
  type ResolverMachine,
  removeResolverSetup,
} from "./install.js";
import {
  type DnsServerTarget,
  installLocations,
  isWrittenByMockube,
  planSetup,
  RESOLVERS,
  type ResolverName,
  renderInstallScript,
  renderRemoveScript,
} from "./plan.js";

interface SetupFlags extends TargetFlags {
  readonly yes?: boolean;
  readonly for?: ResolverName;
  readonly root: string;
}
interface InstallFlags extends SetupFlags {
  readonly dnsPort?: number;
  readonly clusterDomain?: string;
}

const addSetupFlags = (command: Command): Command =>
  command
    .option("--yes", "run the commands instead of printing them as a shell script")
    .addOption(new Option("--for <resolver>", "resolver to configure (default: auto-detected)").choices(RESOLVERS))
    .option(
      "--root <dir>",
      "write files under this folder and run no commands, for building another machine's image",
      "/",
    );

/** Defines `mockube dns install`, which points the machine's resolver at the cluster's DNS. */
export function installCommand(): Command {
  const domainOption = flagOption("clusterDomain");
  domainOption.description = "the cluster's domain (default: the running cluster's, or cluster.local with --dns-port)";
  const command = new Command("install")
    .description("make this machine resolve the cluster's names; prints the commands, or runs them with --yes")
    .addOption(
      new Option("--dns-port <port>", "port of the cluster's DNS server (default: the running cluster's)").argParser(
        integerParser(65535),
      ),
    )
    .addOption(domainOption);
  return addTargetFlags(addSetupFlags(command))
    .addHelpText(
      "after",
      `
Examples:
  $ mockube dns install
  $ mockube dns install | sudo sh
  $ sudo mockube dns install --yes --dns-port 10053 --for systemd-resolved
`,
    )
    .action((flags: InstallFlags, self: Command) => doInstall(self, flags));
}

/** Defines `mockube dns remove`, which deletes only the files that `install` wrote. */
export function removeCommand(): Command {
  const command = new Command("remove").description(
    "undo `mockube dns install`; prints the commands, or runs them with --yes",
  );
  return addSetupFlags(command)
    .addHelpText(
      "after",
      `
Examples:
  $ mockube dns remove
  $ sudo mockube dns remove --yes
`,
    )
    .action(doRemove);
}

const rootOf = ({ root }: SetupFlags): string => path.resolve(root);
const formatRootFlag = (root: string): string => (root === "/" ? "" : ` --root ${quoteForHostShell(root)}`);

async function doInstall(command: Command, flags: InstallFlags): Promise<void> {
  const root = rootOf(flags);
  const server = await resolveDnsAddress(command, flags);
  const responder = { ...server, domain: flags.clusterDomain ?? server.domain };
  const machine = createResolverMachine(root);
  const resolver = flags.for ?? detectResolver(process.platform, machine);
  if (!resolver) {
    throw new UserError(
      `found neither systemd-resolved nor dnsmasq: specify the resolver with --for, or configure yours to query ${responder.address} port ${responder.port} for ${responder.domain}`,
    );
  }

  const method = detectMethod(resolver, machine);
  if ("fault" in method) throw new UserError(method.fault);
  const setup = planSetup(method, responder);
  assertNoForeignFiles(machine, setup);

  // Find the files left by another method, which must be removed.
  const newFiles = new Set(setup.files.map(({ file }) => file));
  const obsolete = findInstalled(machine, installLocations(responder.domain, method.folder)).filter(
    (location) => location.resolver === resolver && !location.files.some((file) => newFiles.has(file)),
  );
  if (!flags.yes) {
    for (const script of [...obsolete.map(renderRemoveScript), renderInstallScript(setup)]) printFile(script);
    return;
  }

  const domainFlag = responder.domain === DEFAULT_CLUSTER_DOMAIN ? "" : ` --cluster-domain ${responder.domain}`;
  const retryCommand = `mockube dns install --yes --for ${resolver} --dns-port ${responder.port}${domainFlag}${formatRootFlag(root)}`;
  const removalMessages = obsolete.flatMap((location) => removeResolverSetup(machine, location, retryCommand));
  const installMessages = installResolverSetup(machine, setup, retryCommand);
  print(...removalMessages, ...installMessages);
}

/** Returns the address of the cluster's DNS: from the flags, else from the running cluster. */
async function resolveDnsAddress(command: Command, flags: InstallFlags): Promise<DnsServerTarget> {
  if (flags.dnsPort) return { address: "127.0.0.1", port: flags.dnsPort, domain: DEFAULT_CLUSTER_DOMAIN };
  try {
    const api = await connect(resolveKubeconfig(command, flags));
    return (await requireSuccess(api.request("GET", "/mockube/dns"))) as DnsServerTarget;
  } catch (error) {
    throw new UserError(`${(error as Error).message}; or specify its DNS port with --dns-port`);
  }
}

function isOwnFile(machine: ResolverMachine, file: string): boolean {
  try {
    return isWrittenByMockube(machine.read(file) ?? "");
  } catch {
    // mockube's files are readable by everyone.
    return false;
  }
}

function doRemove(flags: SetupFlags): void {
  const root = rootOf(flags);
  const machine = createResolverMachine(root);
  // macOS has one file for each domain. The other resolvers' file names do not depend on the domain.
  const otherDomainLocations = machine
    .list("/etc/resolver")
    .filter((name) => name !== DEFAULT_CLUSTER_DOMAIN && isOwnFile(machine, `/etc/resolver/${name}`))
    .flatMap((domain) => installLocations(domain).filter(({ resolver }) => resolver === "macos"));
  const locations = [
    ...installLocations(DEFAULT_CLUSTER_DOMAIN, dnsmasqFolder(machine)),
    ...otherDomainLocations,
  ].filter(({ resolver }) => !flags.for || resolver === flags.for);
  for (const file of locations.flatMap(({ files }) => files)) {
    const text = machine.read(file);
    if (text !== undefined && !isWrittenByMockube(text))
      printStderr(`${file} was not created by mockube and is left unchanged`);
  }

  const installed = findInstalled(machine, locations);
  if (installed.length === 0) printStderr("there is nothing to remove");
  const retryCommand = `mockube dns remove --yes${formatRootFlag(root)}`;
  for (const location of installed) {
    if (flags.yes) print(...removeResolverSetup(machine, location, retryCommand));
    else printFile(renderRemoveScript(location));
  }
}
