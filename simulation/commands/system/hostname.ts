import { printingProgram } from "../../lib/command-line/complain.js";
import { CommandError, readOptions } from "../../lib/command-line/options.js";
import { readHostsFile } from "../../lib/dns/resolver.js";

export const hostname = printingProgram((process) => {
  const options = readOptions(process.args, "i,ip-address f,fqdn,long s,short d,domain I,all-ip-addresses F:");
  const { hostname: name, network } = process.machine;
  if (options.operands.length > 0 || options.has("F")) throw new CommandError("sethostname: Operation not permitted");

  const ownHostsEntry = readHostsFile(process.files).find(([address]) => address === network.address);
  const [_address, fqdn = name] = ownHostsEntry ?? [];
  const outputByOption: Readonly<Record<string, string>> = {
    i: network.address,
    I: `${network.address} `,
    f: fqdn,
    s: name.split(".")[0],
    d: fqdn.split(".").slice(1).join("."),
  };
  const option = Object.keys(outputByOption).find(options.has);
  const text = option === undefined ? name : outputByOption[option];
  return `${text}\n`;
});
