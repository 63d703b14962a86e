/** Resolvers that can send the queries for one domain to another server. */
export const RESOLVERS = ["systemd-resolved", "macos", "dnsmasq"] as const;
export type ResolverName = (typeof RESOLVERS)[number];

/** The address and domain of the cluster's DNS server. */
export interface Responder {
  readonly address: string;
  readonly port: number;
  readonly domain: string;
}

export type CommandLines = readonly (readonly string[])[];

/** The files that mockube has installed, and the commands to run when removing them. */
export interface ResolverRemoval {
  readonly resolver: ResolverName;
  readonly files: readonly string[];
  /** The commands to run before the files are removed. */
  readonly stop: CommandLines;
  readonly removed: CommandLines;
}

/** The files and commands that point a resolver at the cluster. */
export interface ResolverSetup {
  readonly resolver: ResolverName;
  readonly files: readonly { readonly file: string; readonly text: string }[];
  readonly commands: CommandLines;
}

/** The first line of every file that mockube writes; `#` begins a comment in all of their formats. */
const FILE_HEADER = '# mockube: made by "mockube dns install", taken away by "mockube dns remove"';

/** Whether the text of a file is one that `mockube dns install` wrote. */
export const isWrittenByMockube = (text: string): boolean => text.startsWith("# mockube:");

/** A way to configure a resolver. systemd-resolved and dnsmasq each have two, and detect.ts chooses between them. */
interface ResolverMethod {
  readonly resolver: ResolverName;
  readonly files: (responder: Responder, folder?: string) => Readonly<Record<string, readonly string[]>>;
  readonly commands: CommandLines;
  readonly stop?: CommandLines;
  readonly removed?: CommandLines;
}

const RESTART_RESOLVED: CommandLines = [["systemctl", "restart", "systemd-resolved"]];
const LINK = "mockube";
const SERVICE = "mockube-dns.service";
/**
 * The dummy link's address, without which systemd-resolved ignores the link. It is reserved for documentation (RFC
 * 5737), so it cannot conflict.
 */
const LINK_ADDRESS = "192.0.2.53/32";

const server = ({ address, port }: Responder): string => `${address.includes(":") ? `[${address}]` : address}:${port}`;

const RESOLVER_METHODS = {
  // A delegate file routes only the cluster's domain to the cluster. See systemd.dns-delegate(5).
  delegate: {
    resolver: "systemd-resolved",
    files: (responder) => ({
      "/etc/systemd/dns-delegate.d/mockube.dns-delegate": [
        "[Delegate]",
        `DNS=${server(responder)}`,
        `Domains=~${responder.domain}`,
      ],
    }),
    commands: RESTART_RESOLVED,
  },
  // Before systemd 258, only a network link can be limited to certain domains: the servers in resolved.conf may receive
  // any query, whatever its Domains= says (systemd-resolved.service(8), "Protocols and routing"). This service creates
  // such a link whenever systemd-resolved starts.
  link: {
    resolver: "systemd-resolved",
    files: (responder) => ({
      [`/etc/systemd/system/${SERVICE}`]: [
        "[Unit]",
        `Description=${responder.domain} is asked of mockube`,
        "After=systemd-resolved.service",
        "PartOf=systemd-resolved.service",
        "",
        "[Service]",
        "Type=oneshot",
        "RemainAfterExit=yes",
        `ExecStart=ip link add ${LINK} type dummy`,
        // Stop NetworkManager from managing the link, or it would remove the DNS servers.
        `ExecStart=-sh -c "nmcli device set ${LINK} managed no"`,
        `ExecStart=ip address add ${LINK_ADDRESS} dev ${LINK}`,
        `ExecStart=ip link set ${LINK} up`,
        `ExecStart=resolvectl dns ${LINK} ${server(responder)}`,
        `ExecStart=resolvectl dnssec ${LINK} no`,
        `ExecStart=resolvectl domain ${LINK} ~${responder.domain}`,
        `ExecStopPost=-ip link delete ${LINK}`,
      ],
      "/etc/systemd/system/systemd-resolved.service.d/mockube.conf": ["[Unit]", `Wants=${SERVICE}`],
    }),
    commands: [
      ["systemctl", "daemon-reload"],
      ["systemctl", "restart", SERVICE],
    ],
    stop: [["systemctl", "stop", SERVICE]],
    removed: [["systemctl", "daemon-reload"]],
  },
  // Older mockube versions used this method. It remains only so that their files can be removed.
  global: {
    resolver: "systemd-resolved",
    files: () => ({ "/etc/systemd/resolved.conf.d/mockube.conf": [] }),
    commands: RESTART_RESOLVED,
  },
  // The file is named after the domain, as resolver(5) requires. Flushing the cache clears earlier negative responses.
  macos: {
    resolver: "macos",
    files: ({ address, port, domain }) => ({ [`/etc/resolver/${domain}`]: [`nameserver ${address}`, `port ${port}`] }),
    commands: [
      ["dscacheutil", "-flushcache"],
      ["killall", "-HUP", "mDNSResponder"],
    ],
  },
  dnsmasq: {
    resolver: "dnsmasq",
    files: ({ address, port, domain }, folder = "/etc/dnsmasq.d") => ({
      [`${folder}/mockube.conf`]: [`server=/${domain}/${address}#${port}`],
    }),
    commands: [["systemctl", "restart", "dnsmasq"]],
  },
  // NetworkManager starts its own dnsmasq, which reads only this folder
  networkmanager: {
    resolver: "dnsmasq",
    files: ({ address, port, domain }) => ({
      "/etc/NetworkManager/dnsmasq.d/mockube.conf": [`server=/${domain}/${address}#${port}`],
    }),
    commands: [["nmcli", "general", "reload", "dns-full"]],
  },
} as const satisfies Readonly<Record<string, ResolverMethod>>;
export type ResolverMethodName = keyof typeof RESOLVER_METHODS;

/** The detected configuration method. `folder` is dnsmasq's configuration directory. */
export interface ResolverChoice {
  readonly method: ResolverMethodName;
  readonly folder?: string;
}

/** Lists every location where mockube may have installed files, including dnsmasq's default folder. */
export function installLocations(domain: string, folder?: string): readonly ResolverRemoval[] {
  const responder = { address: "", port: 0, domain };
  return Object.values<ResolverMethod>(RESOLVER_METHODS).map(
    ({ resolver, files, commands, stop = [], removed = commands }) => {
      return { resolver, files: Object.keys({ ...files(responder, folder), ...files(responder) }), stop, removed };
    },
  );
}

/** Returns the setup that sends only queries for the cluster's domain to the cluster. */
export function planSetup({ method, folder }: ResolverChoice, responder: Responder): ResolverSetup {
  const { resolver, files, commands }: ResolverMethod = RESOLVER_METHODS[method];
  const texts = Object.entries(files(responder, folder)).map(([file, lines]) => ({
    file,
    text: `${[FILE_HEADER, ...lines].join("\n")}\n`,
  }));
  return { resolver, files: texts, commands };
}

const quoted = (word: string): string => (/^[\w./:=@%+-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
const shell = (command: readonly string[]): string => command.map(quoted).join(" ");

/** Returns a shell script that is equivalent to `install --yes`. */
export function installScript({ resolver, files, commands }: ResolverSetup): string {
  const written = files.flatMap(({ file, text }) => [
    `mkdir -p ${quoted(file.slice(0, file.lastIndexOf("/")))}`,
    `cat > ${quoted(file)} <<'END'`,
    `${text}END`,
  ]);
  return `${[`# ${resolver}`, ...written, ...commands.map(shell)].join("\n")}\n`;
}

/** Returns a shell script that is equivalent to `remove --yes`. */
export function removeScript({ resolver, files, stop, removed }: ResolverRemoval): string {
  return `${[`# ${resolver}`, ...stop.map(shell), ...files.map((file) => `rm ${quoted(file)}`), ...removed.map(shell)].join("\n")}\n`;
}
