import { cidrContains, parseCIDRSloppy, parseIPSloppy } from "../../../api/machinery/ip.js";

/**
 * Whether an address is in a network, which is written as `10.0.0.0/8` or `10.0.0.0/255.0.0.0`. Returns undefined if
 * `network` is neither.
 */
export function isInNetwork(address: string, network: string): boolean | undefined {
  const [base, size = ""] = network.split("/");
  const mask = parseIPSloppy(size);
  const maskBits = mask && [...mask.bytes.slice(mask.is4 ? 12 : 0)].map((byte) => byte.toString(2)).join("");
  const cidr = parseCIDRSloppy(`${base}/${maskBits?.replaceAll("0", "").length ?? size}`);
  const ip = parseIPSloppy(address);
  return cidr && ip !== undefined && ip.is4 !== base.includes(":") && cidrContains(cidr, ip);
}
