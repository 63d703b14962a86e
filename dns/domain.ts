import { isDNS1123Label } from "../api/machinery/names.js";

export const DEFAULT_CLUSTER_DOMAIN = "cluster.local";

/** Keeps the search domain `<namespace>.svc.<domain>` of the longest namespace within DNS's 253 characters. */
const MAX_DOMAIN_LENGTH = 185;

export const EXPECTED_CLUSTER_DOMAIN = `a lowercase domain name such as corp.test, of at most ${MAX_DOMAIN_LENGTH} characters and without a trailing dot`;

/** Like kubeadm's `dnsDomain`, a cluster domain is an RFC 1123 subdomain. */
export const isClusterDomain = (value: unknown): boolean =>
  typeof value === "string" &&
  value.length <= MAX_DOMAIN_LENGTH &&
  value.split(".").every((label) => isDNS1123Label(label).length === 0) &&
  // The cluster serves the reverse zones too.
  !/(^|\.)(in-addr|ip6)\.arpa$/.test(value) &&
  // URL parsers take a name that ends in a number for an IP address.
  URL.canParse(`https://svc.${value}`);
