/** The router's network namespace. A file descriptor keeps it, so it has no process to lose, and ends with mockube. */
import { open } from "node:fs/promises";
import type { ShutdownStack } from "../../../client/helpers/shutdown-stack.js";
import { runCommand } from "../../host/commands.js";
import { startNamespaceHolder } from "../../host/holder.js";
import type { ImageHost } from "../host.js";

/** The old rules stay in force while nft hangs, so this is shorter than the default. */
const TIMEOUT_MS = 20_000;

/**
 * Every address is local, so that mockube can bind it. The table `main` has the routes to pods, and serves only
 * mockube's own packets and those with a mark.
 */
const SETUP = `
cd /proc/sys/net/ipv4
echo 1 >ip_forward
for links in conf/all conf/default; do
  # A pod can use only its own address.
  echo 1 >$links/rp_filter
  echo 1 >$links/src_valid_mark
  echo 2 >$links/arp_announce
  echo 0 >$links/arp_ignore
  echo 0 >$links/send_redirects
done
# Refusals must not be rate-limited, and a closed connection must not block its client's port.
echo 0 >icmp_ratemask
echo 0 >tcp_max_tw_buckets
# mockube connects from pods' addresses, so it avoids their range of ports.
echo 10000 32767 >ip_local_port_range
ip -batch - <<END
link set lo up
route add local 0.0.0.0/0 dev lo
rule add pref 1 iif lo lookup main
rule add pref 2 fwmark 0/0xffffffff lookup local
rule delete pref 0
END
echo $$
read -r _
`;

/** By default, a half-closed connection is forgotten after a minute. These files exist only once conntrack is loaded. */
export const TUNE_CONNTRACK = `
prefix=/proc/sys/net/netfilter/nf_conntrack_tcp
[ -w "$prefix"_be_liberal ] || exit 0
echo 1 >"$prefix"_be_liberal
echo 3600 >"$prefix"_timeout_close_wait
`;

export interface RouterNamespace {
  readonly host: ImageHost;
  readonly networkFile: string;
  /** For nsenter. */
  readonly enterArguments: readonly string[];
  run(command: readonly string[], input?: string): Promise<unknown>;
}

export async function openRouterNamespace(
  host: ImageHost,
  userNamespacePid: number,
  cleanup: ShutdownStack,
): Promise<RouterNamespace> {
  const { tools, log } = host;
  const asOwner = [`--target=${userNamespacePid}`, "--user"];
  const holder = await startNamespaceHolder([tools.nsenter, ...asOwner, tools.unshare, "--net", "sh", "-euc", SETUP], {
    log,
  });
  const file = await open(`/proc/${Number(holder.firstOutputLine)}/ns/net`).finally(() => holder.close());
  cleanup.add(() => file.close());
  const networkFile = `/proc/${process.pid}/fd/${file.fd}`;
  const enterArguments = [...asOwner, `--net=${networkFile}`];
  return {
    host,
    networkFile,
    enterArguments,
    run: (command, input) =>
      runCommand([tools.nsenter, ...enterArguments, ...command], { log, input, timeoutMs: TIMEOUT_MS }),
  };
}
