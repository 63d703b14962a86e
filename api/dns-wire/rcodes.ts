/** The names of response codes in zone files and tools (IANA; miekg/dns has the same). */
const NAMES: Readonly<Record<number, string>> = {
  0: "NOERROR",
  1: "FORMERR",
  2: "SERVFAIL",
  3: "NXDOMAIN",
  4: "NOTIMP",
  5: "REFUSED",
  6: "YXDOMAIN",
  7: "YXRRSET",
  8: "NXRRSET",
  9: "NOTAUTH",
  10: "NOTZONE",
  11: "DSOTYPENI",
  16: "BADSIG",
  17: "BADKEY",
  18: "BADTIME",
  19: "BADMODE",
  20: "BADNAME",
  21: "BADALG",
  22: "BADTRUNC",
  23: "BADCOOKIE",
};

const NUMBERS = new Map(Object.entries(NAMES).map(([number, name]) => [name, Number(number)]));

/** Returns the name of a response code, such as `NXDOMAIN`, or its number if it has no name. */
export const rcodeName = (rcode: number): string => NAMES[rcode] ?? String(rcode);

/** Returns the response code for an upper-case name such as `NXDOMAIN`, or undefined if the name is unknown. */
export const rcodeNumber = (name: string): number | undefined => NUMBERS.get(name);
