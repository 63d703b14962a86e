/** The arguments of mongosh. */
import { splitHost } from "../config.js";

export interface MongoshOptions {
  /** The servers to connect to, such as `mongo-0.mongo:27017`. */
  readonly hosts: readonly string[];
  /** Whether the target is a replica set, in which case the shell connects to its primary. */
  readonly isSet: boolean;
  readonly db: string;
  readonly scripts: readonly string[];
  readonly files: readonly string[];
  /** `hosts` has one name, whose SRV records name the servers. */
  readonly isSrv: boolean;
  /** The options that have no effect. */
  readonly ignored: readonly string[];
  readonly asks?: "version" | "help";
}

const WITH_VALUE =
  /^(?:-[hupf]|--(?:host|port|eval|username|password|authenticationDatabase|authenticationMechanism|file|tls[A-Za-z]*(?:File|Password)|apiVersion))$/;

const ACCEPTED = /^(?:-[hf]|--(?:host|port|eval|file|quiet|norc|version|help))$/;

export function readMongoshOptions(args: readonly string[]): MongoshOptions {
  const values = new Map<string, string[]>();
  const words: string[] = [];
  for (let i = 1; i < args.length; i++) {
    const [, name, value] = /^(--[^=]+)=(.*)$/s.exec(args[i]) ?? [undefined, args[i], undefined];
    if (!name.startsWith("-")) words.push(args[i]);
    else values.set(name, [...(values.get(name) ?? []), value ?? (WITH_VALUE.test(name) ? (args[++i] ?? "") : "")]);
  }
  const last = (...names: readonly string[]): string | undefined =>
    names.flatMap((name) => values.get(name) ?? []).at(-1);
  const files = [
    ...words.filter((word) => word.endsWith(".js")),
    ...["-f", "--file"].flatMap((name) => values.get(name) ?? []),
  ];
  const address = words.find((word) => !word.endsWith(".js")) ?? "";
  const [, list, path, query = ""] =
    /^mongodb(?:\+srv)?:\/\/(?:[^@/]*@)?([^/?]*)(?:\/([^?]*))?(?:\?(.*))?$/.exec(address) ?? [];
  const [, place = "", name] = /^(?:([^/]*[.:][^/]*)(?:\/(.*))?)$/.exec(address) ?? [undefined, "", address];
  const [, set, host = ""] = /^(?:([^/]*)\/)?(.*)$/.exec(last("--host", "-h") ?? "") ?? [];
  const port = last("--port");
  const hosts = (list ?? (host || place || "127.0.0.1"))
    .split(",")
    .map((address) =>
      splitHost(port !== undefined && !address.includes(":") ? `${address}:${port}` : address).join(":"),
    );
  const isSrv = address.startsWith("mongodb+srv://");
  const ignored = [...values.keys()].filter((name) => !ACCEPTED.test(name));
  if (/^[^/]*\/\/[^/]*@/.test(address)) ignored.push("the user and password");
  // mongodb+srv:// turns TLS on by default
  if (isSrv ? !/\b(?:tls|ssl)=false/.test(query) : /\b(?:tls|ssl)=true/.test(query)) ignored.push("TLS");
  return {
    hosts,
    isSrv,
    ignored,
    isSet: isSrv || /(?:^|&)replicaSet=/.test(query) || set !== undefined || hosts.length > 1,
    db: (list === undefined ? name : path) || "test",
    scripts: values.get("--eval") ?? [],
    files,
    ...(values.has("--version") ? { asks: "version" } : values.has("--help") ? { asks: "help" } : {}),
  };
}
