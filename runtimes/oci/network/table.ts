/**
 * The fixed part of the router's nftables table. `rules.ts` fills its `ROOT_CHAINS`.
 *
 * The router forwards only packets with a mark. All others end at its own sockets, where mockube decides, so a missing
 * rule or table cannot open a NetworkPolicy.
 *
 * - A packet's mark is `FORWARD`, or else the address that SNAT will give it.
 * - A connection's mark is 0 if it is relayed, the ID of the frontend that was dialled, or else `FORWARD`.
 */
import { GATEWAY_ADDRESS } from "../../common/pod-link.js";

export const TABLE = "ip mockube";
export const FORWARD = 1;

export const ROOT_CHAINS = [
  "hosts",
  "tracked_to",
  "tracked_from",
  "frontends",
  "destinations",
  "faults",
  "egress",
  "ingress",
  "sources",
] as const;
export type RootChain = (typeof ROOT_CHAINS)[number];

/**
 * A datagram from one of these ports of the gateway is a signal, which changes a set without running nft. `refuse` and
 * `unreachable` choose the error for the client to which the datagram is addressed. `suspend` relays all new
 * connections until the next update.
 */
export const SIGNAL_PORTS = { refuse: 9, unreachable: 10, suspend: 11 } as const;
export type RouterSignal = keyof typeof SIGNAL_PORTS;

const onSignal = (signal: RouterSignal): string => `ip saddr ${GATEWAY_ADDRESS} udp sport ${SIGNAL_PORTS[signal]}`;
const expiringSet = (name: string, type: string, seconds: number): string =>
  `set ${name} { type ${type}; size 65535; flags dynamic, timeout; timeout ${seconds}s; }`;

const PLACE = "ipv4_addr . inet_service";
const CLIENT = "ip saddr . tcp sport";
/** Matches an ICMP error that quotes a UDP packet. */
const QUOTES_UDP = "@th,136,8 17";

/**
 * The rules of the relay, which need neither conntrack nor NAT. `reports.ts` reads the traces of the `report_` chains.
 */
const RELAY = `
  ${ROOT_CHAINS.map((name) => `chain ${name} { }`).join("\n")}
  ${expiringSet("refused", PLACE, 5)}
  ${expiringSet("no_host", PLACE, 5)}
  ${expiringSet("announced", PLACE, 1)}
  set suspended { type ether_type; size 1; flags dynamic; }

  chain report_relay { meta nftrace set 1; }
  chain input {
    type filter hook input priority 0
    tcp flags & (syn | ack) == syn jump report_relay
    tcp flags & (syn | ack) == syn meta nftrace set 0 drop
    ${CLIENT} @refused delete @refused { ${CLIENT} } reject
    ${CLIENT} @no_host delete @no_host { ${CLIENT} } reject with icmp type host-unreachable
    ip daddr . udp dport != @announced add @announced { ip daddr . udp dport } jump report_relay
    meta nftrace set 0
    meta l4proto { tcp, udp } accept
    icmp type echo-request jump hosts
    drop
  }
  chain output {
    type filter hook output priority 0
    ${onSignal("refuse")} add @refused { ip daddr . udp dport } drop
    ${onSignal("unreachable")} add @no_host { ip daddr . udp dport } drop
    ${onSignal("suspend")} add @suspended { meta protocol } drop
    # That the router has no socket says nothing about the pod at that address.
    icmp type destination-unreachable ${QUOTES_UDP} drop
  }
`;

const DIALLED = "ct original ip saddr . ct original ip daddr . ct original proto-dst";
const OUTCOMES = ["accepted", "closed", "denied"] as const;
export type Outcome = (typeof OUTCOMES)[number];

/**
 * Reports an outcome at most once a second for each client and destination, unless a different outcome came in between.
 * The packet must then reach its hook's policy, because only that line of a trace has the mark.
 */
function outcomeChains(outcome: Outcome): string {
  const forgetOthers = OUTCOMES.filter((other) => other !== outcome).map(
    (other) => `delete @was_${other} { ${DIALLED} }`,
  );
  const isNews = `${DIALLED} != @was_${outcome} add @was_${outcome} { ${DIALLED} } ${forgetOthers.join(" ")}`;
  return `
  chain report_${outcome} { meta mark set ct mark meta nftrace set 1; }
  chain ${outcome} {
    meta l4proto tcp ${isNews} jump report_${outcome}
    meta l4proto udp ${isNews} jump report_${outcome}
  }`;
}

/** A repeated SYN has lost its SNAT mark, but has passed before. */
const policyHook = (root: RootChain, priority: number): string => `
  chain check_${root} {
    type filter hook forward priority ${priority}; policy drop
    ct state established, related accept
    ct status snat accept
    jump ${root}
    jump denied
  }`;

const FORWARDING = `
  ${OUTCOMES.map((outcome) => expiringSet(`was_${outcome}`, `ipv4_addr . ${PLACE}`, 1)).join("\n")}
  ${OUTCOMES.map(outcomeChains).join("\n")}

  # Never used. It makes a kernel refuse the table now if it would refuse a Service later.
  chain required { ct original zone set 1 numgen random mod 2 0; }

  # Tracking a relayed UDP flow would keep it from the kernel after its destination has become a real pod.
  chain track_incoming {
    type filter hook prerouting priority -300
    meta l4proto != udp accept
    ip daddr ${GATEWAY_ADDRESS} accept
    jump tracked_to
    notrack
  }
  chain track_outgoing {
    type filter hook output priority -300
    meta l4proto != udp accept
    jump tracked_from
    notrack
  }

  chain translate_destination {
    type nat hook prerouting priority -100
    meta protocol != @suspended jump frontends
  }
  chain carry { meta mark 0 meta mark set ${FORWARD}; accept; }
  chain choose_path {
    type filter hook prerouting priority -90
    ct state established, related ct mark != 0 meta mark set ${FORWARD} accept
    # A SYN is invalid if it reuses the port of a connection that mockube has just refused. The relay takes it.
    ct state invalid tcp flags & syn == 0 drop
    ct state new meta protocol != @suspended jump destinations
  }
  # Before routing, which would answer for a pod whose link is gone. mockube itself stalls what it relays.
  chain check_faults {
    type filter hook prerouting priority -80
    meta mark != 0 jump faults
  }
  ${policyHook("egress", 0)}
  ${policyHook("ingress", 1)}
  chain allowed {
    type filter hook forward priority 2
    ct mark 0 ct mark set ${FORWARD}
    ct direction original accept
    tcp flags & syn == syn goto accepted
    tcp flags & rst == rst ct status & assured == 0 goto closed
  }
  # A pod would discard a packet from its own address.
  chain hairpin { snat to ${GATEWAY_ADDRESS}; }
  chain translate_source {
    type nat hook postrouting priority 100
    ct status dnat jump sources
  }
`;

/** Returns the commands that create the table, or replace it. */
export const createTable = (forwards: boolean): string =>
  `add table ${TABLE}\ndelete table ${TABLE}\ntable ${TABLE} {${RELAY}${forwards ? FORWARDING : ""}}`;
