import path from "node:path";
import { Command, Option } from "commander";
import { connect, requireSuccess } from "../../client/remote/cluster-api.js";
import { UserError } from "../../client/user-error.js";
import { DEFAULT_COREFILE } from "../../dns/corefile/default.js";
import { number } from "../flags.js";
import { print, printFile, tell } from "../print.js";
import { addTargetFlags, kubeconfigOf, type TargetFlags } from "../target.js";
import { dnsmasqFolder, resolverOf, wayOf } from "./detect.js";
import { install, machineAt, oursAmong, refuseForeign, remove } from "./install.js";
import {
  installScript,
  isOurs,
  placesOf,
  RESOLVERS,
  type ResolverName,
  type Responder,
  removeScript,
  setupOf,
} from "./plan.js";

interface SetupFlags extends TargetFlags {
  readonly yes?: boolean;
  readonly for?: ResolverName;
  readonly root: string;
}
interface InstallFlags extends SetupFlags {
  readonly dnsPort?: number;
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

/** `mockube dns install`: makes the machine's resolver ask the cluster for its names. */
export function installCommand(): Command {
  const command = new Command("install")
    .description("make this machine resolve cluster.local names; prints the commands, or runs them with --yes")
    .addOption(
      new Option("--dns-port <port>", "port of the cluster's DNS server (default: the running cluster's)").argParser(
        number(65535),
      ),
    );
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

/** `mockube dns remove`: removes only what `install` wrote. */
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

async function doInstall(command: Command, flags: InstallFlags): Promise<void> {
  const root = rootOf(flags);
  const at = await responderOf(command, flags);
  const machine = machineAt(root);
  const resolver = flags.for ?? resolverOf(process.platform, machine);
  if (!resolver) {
    throw new UserError(
      `found neither systemd-resolved nor dnsmasq: specify the resolver with --for, or configure yours to query ${at.address} port ${at.port} for ${at.domain}`,
    );
  }
  const chosen = wayOf(resolver, machine);
  if ("fault" in chosen) throw new UserError(chosen.fault);
  const setup = setupOf(chosen, at);
  refuseForeign(machine, setup);
  // remove files left by another method or an older mockube
  const wanted = new Set(setup.files.map(({ file }) => file));
  const old = oursAmong(machine, placesOf(at.domain, chosen.folder)).filter(
    (place) => place.resolver === resolver && !place.files.some((file) => wanted.has(file)),
  );
  if (!flags.yes) {
    for (const script of [...old.map(removeScript), installScript(setup)]) printFile(script);
    return;
  }
  const again = `mockube dns install --yes --for ${resolver} --dns-port ${at.port}${root === "/" ? "" : ` --root ${root}`}`;
  const done = [...old.flatMap((place) => remove(machine, place, again)), ...install(machine, setup, again)];
  print(...done);
}

/** The address of the cluster's DNS: from the flags, else from the running cluster. */
async function responderOf(command: Command, flags: InstallFlags): Promise<Responder> {
  if (flags.dnsPort) return { address: "127.0.0.1", port: flags.dnsPort, domain: DEFAULT_COREFILE.domain };
  try {
    const api = await connect(kubeconfigOf(command, flags));
    return (await requireSuccess(api.ask("GET", "/mockube/dns"))) as Responder;
  } catch (error) {
    throw new UserError(`${(error as Error).message}; or specify its DNS port with --dns-port`);
  }
}

function doRemove(flags: SetupFlags): void {
  const root = rootOf(flags);
  const machine = machineAt(root);
  const places = placesOf(DEFAULT_COREFILE.domain, dnsmasqFolder(machine)).filter(
    ({ resolver }) => !flags.for || resolver === flags.for,
  );
  for (const file of places.flatMap(({ files }) => files))
    if (!isOurs(machine.read(file) ?? "# mockube:")) tell(`${file} was not created by mockube and is left unchanged`);
  const ours = oursAmong(machine, places);
  if (ours.length === 0) tell("there is nothing to remove");
  for (const place of ours) {
    const again = `mockube dns remove --yes${root === "/" ? "" : ` --root ${root}`}`;
    if (flags.yes) print(...remove(machine, place, again));
    else printFile(removeScript(place));
  }
}
