/** What nginx and httpd share in deciding who has access: address ranges, and the files of htpasswd. */
import { createHash } from "node:crypto";
import { cidrContains, parseCIDRSloppy, parseIPSloppy } from "../../../api/machinery/ip.js";
import { countWork } from "../../../api/machinery/work.js";
import type { WebRequest } from "../../lib/net/http-server.js";
import { refuseRequest } from "./refusal.js";

/** Parses an address or a CIDR. */
export const parseRange = (text: string) =>
  parseCIDRSloppy(text.includes("/") ? text : `${text}/${text.includes(":") ? 128 : 32}`);

export function isInRange(address: string, rangeText: string): boolean {
  const [ip, range] = [parseIPSloppy(address), parseRange(rangeText)];
  return ip !== undefined && range !== undefined && cidrContains(range, ip);
}

/** Both parts have one character for each byte. */
interface BasicCredentials {
  readonly user: string;
  readonly password: string;
}

export function basicCredentials({ headers }: WebRequest): BasicCredentials | undefined {
  const encoded = /^basic +(.*)/i.exec(headers.authorization ?? "")?.[1] ?? "";
  const [, user, password] = /^([^:]+):(.*)/s.exec(Buffer.from(encoded, "base64").toString("latin1")) ?? [];
  return user === undefined ? undefined : { user, password };
}

export function findPasswordHash(file: Uint8Array, user: string): string | undefined {
  countWork(file.length);
  const lines = Buffer.from(file).toString("latin1").split(/\r?\n/);
  return lines.find((line) => line.startsWith(`${user}:`) && !line.startsWith("#"))?.split(":")[1];
}

const digest = (algorithm: string, bytes: string): string =>
  createHash(algorithm).update(bytes, "latin1").digest().toString("latin1");

const CRYPT_DIGITS = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
/** The positions of the digest's bytes in its text, most significant first. */
const MD5_CRYPT_ORDER = [11, 4, 10, 5, 3, 9, 15, 2, 8, 14, 1, 7, 13, 0, 6, 12];

/** MD5-crypt, which is the default of `htpasswd`. Returns the part after the salt. */
function md5Crypt(password: string, scheme: string, salt: string): string {
  countWork(1000 * (password.length + 64));
  const filler = "".padEnd(password.length, digest("md5", password + salt + password));
  const lengthBits = password === "" ? [] : [...password.length.toString(2)].reverse();
  const marks = lengthBits.map((bit) => (bit === "1" ? "\0" : password[0])).join("");
  let sum = digest("md5", password + scheme + salt + filler + marks);
  for (let round = 0; round < 1000; round++) {
    const middle = (round % 3 ? salt : "") + (round % 7 ? password : "");
    sum = digest("md5", round % 2 ? password + middle + sum : sum + middle + password);
  }
  const number = MD5_CRYPT_ORDER.reduce((total, i) => total * 256n + BigInt(sum.charCodeAt(i)), 0n);
  return Array.from({ length: 22 }, (_, i) => CRYPT_DIGITS[Number((number >> BigInt(6 * i)) & 63n)]).join("");
}

/** Throws UnsimulatedSetting for other hashes than MD5-crypt and `{SHA}`, such as bcrypt. */
export function matchesHash(password: string, hash: string): boolean {
  if (hash.startsWith("{SHA}")) return hash === `{SHA}${btoa(digest("sha1", password))}`;
  const [, scheme, salt, sum] = /^(\$(?:apr)?1\$)([^$]{0,8})\$(.*)/.exec(hash) ?? [];
  return scheme ? md5Crypt(password, scheme, salt) === sum : refuseRequest("the format of this user's password hash");
}
