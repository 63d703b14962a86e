import os from "node:os";
import path from "node:path";
import { type Command, InvalidArgumentError, Option } from "commander";
import type { GateSettings } from "../api/kinds/releases/gate-overrides.js";
import { parseGateSettings } from "../api/kinds/releases/gate-overrides.js";
import {
  DEFAULT_RELEASE,
  KUBERNETES_VERSIONS,
  NEWEST_VERSION,
  parseKubernetesVersion,
} from "../api/kinds/releases/index.js";
import { UserError } from "../client/user-error.js";
import { normalizeHost } from "../cluster/identity/certificate-names.js";
import type { ClusterOptions } from "../cluster/index.js";
import { AUTHORIZATION_MODES, ENVIRONMENTS, IMAGE_MODES, PACES } from "../cluster/options/index.js";
import { PODS_MODES, type PodsMode } from "../dns/plugins/kubernetes/answer.js";
import { CONTAINER_MODES } from "../kubelet/programs/types.js";
import { addImageFlag, type ImageFlags } from "./images.js";

/** The default folder of a cluster. */
export const DEFAULT_STATE = path.join(os.homedir(), ".mockube");

/** The cluster configuration flags shared by `up` and `exec`. */
export interface ClusterFlags extends ImageFlags {
  readonly kubernetesVersion?: string;
  readonly featureGates?: GateSettings;
  readonly environment: NonNullable<ClusterOptions["environment"]>;
  readonly nodes: number;
  readonly nodePools?: string;
  readonly pace: NonNullable<ClusterOptions["pace"]>;
  readonly images: NonNullable<ClusterOptions["images"]>;
  readonly strict?: boolean;
  readonly containers: NonNullable<ClusterOptions["containers"]>;
  readonly placeholderSecrets?: boolean;
  readonly authorization: NonNullable<ClusterOptions["authorization"]>;
  readonly anonymousAuth: boolean;
  readonly clock: "real" | "manual" | "skipping";
}

/**
 * Warns if AlwaysAllow is combined with anonymous access. kube-apiserver disables anonymous access in that case, but
 * existing mockube users rely on it.
 */
export const anonymousAccessWarning = ({ authorization, anonymousAuth }: ClusterFlags): string[] =>
  authorization === "AlwaysAllow" && anonymousAuth
    ? [
        "--authorization AlwaysAllow gives full access to clients without credentials: add --no-anonymous-auth to refuse them",
      ]
    : [];

export interface DnsFlags {
  readonly corefile?: string;
  readonly dnsPods?: PodsMode;
  readonly dnsUpstream?: string;
  readonly grpcPort?: number;
  readonly grpcPlaintext?: boolean;
  readonly dnsExtra?: Readonly<Partial<Record<PodsMode, number>>>;
}

/** Parses a comma-separated list of names. */
export const parseNameList = (text: string): readonly string[] =>
  text
    .split(",")
    .map((name) => name.trim())
    .filter(Boolean);

/** Returns a parser for an integer from 0 to `max`. */
export function integerParser(max: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (!/^\d+$/.test(text) || value > max) throw new InvalidArgumentError(`must be a whole number from 0 to ${max}.`);
    return value;
  };
}

/** Parses an IP address or hostname. */
export function parseHost(text: string): string {
  try {
    return normalizeHost(text);
  } catch {
    throw new InvalidArgumentError("must be an IP address or a host name, without https:// or a port.");
  }
}
/** Parses a repeatable host flag. */
export const collectHosts = (text: string, before: readonly string[] = []): readonly string[] => [
  ...before,
  parseHost(text),
];

export const kubernetesVersionOption = (): Option =>
  new Option(
    "--kubernetes-version <version>",
    `Kubernetes version, from ${KUBERNETES_VERSIONS[0]} to ${NEWEST_VERSION} (default: ${DEFAULT_RELEASE.version})`,
  ).argParser((text) => {
    const version = parseKubernetesVersion(text);
    if (!version) throw new InvalidArgumentError(`supported versions: ${KUBERNETES_VERSIONS.join(", ")}.`);
    return version;
  });

/** Parses `--feature-gates`, which can be repeated. */
function parseFeatureGates(text: string, previous?: GateSettings): GateSettings {
  try {
    return { ...previous, ...parseGateSettings(text) };
  } catch (error) {
    throw new InvalidArgumentError(`${(error as Error).message}.`);
  }
}

export const containersOption = (): Option =>
  new Option(
    "--containers <mode>",
    "opaque: run no built-in programs, so servers become ready, and init containers and Jobs succeed",
  )
    .choices([...CONTAINER_MODES])
    .default("simulated");

export function addClusterFlags(command: Command, pace: string): Command {
  command
    .optionsGroup("Cluster:")
    .addOption(kubernetesVersionOption())
    .option(
      "--feature-gates <list>",
      "feature gates to switch, such as MaxUnavailableStatefulSet=true",
      parseFeatureGates,
    )
    .addOption(
      new Option("--environment <name>", "platform to imitate: sets the StorageClasses, CSI drivers and load balancers")
        .choices([...ENVIRONMENTS])
        .default("eks"),
    )
    .addOption(
      new Option("--nodes <count>", "number of simulated nodes in a new cluster, spread over three zones")
        .argParser(integerParser(5000))
        .default(3),
    )
    .addOption(
      new Option("--node-pools <file>", "YAML file with the node pools of a new cluster, instead of --nodes").conflicts(
        "nodes",
      ),
    )
    .addOption(
      new Option("--authorization <mode>", "authorization mode of the API server")
        .choices([...AUTHORIZATION_MODES])
        .default("RBAC"),
    )
    .option("--no-anonymous-auth", "refuse requests without credentials, including health checks")
    .optionsGroup("Simulation:")
    .addOption(new Option("--pace <name>", "how fast simulated pods start and stop").choices([...PACES]).default(pace))
    .addOption(
      new Option(
        "--images <which>",
        "known: pulling a tag of a well-known image that was never published fails. any: every image exists and runs",
      )
        .choices([...IMAGE_MODES])
        .default("known"),
    )
    .addOption(containersOption())
    .option(
      "--placeholder-secrets",
      "create a placeholder for a missing Secret that a skipped container had permission to create",
    )
    .option(
      "--strict",
      "make a container fail if mockube does not simulate its command, instead of skipping the command",
    )
    .addOption(
      new Option(
        "--clock <kind>",
        "manual: time moves only with `mockube clock`. skipping: time jumps to the next timer whenever the cluster is idle",
      )
        .choices(["real", "manual", "skipping"])
        .default("real"),
    );
  return addImageFlag(command);
}

export function addDnsFlags(command: Command): Command {
  return command
    .option("--corefile <file>", "Corefile for the DNS server (default: the ConfigMap kube-system/coredns)")
    .addOption(
      new Option(
        "--dns-pods <mode>",
        "which pod names resolve: all, only those of existing pods, or none; overrides the Corefile",
      ).choices([...PODS_MODES]),
    )
    .addOption(
      new Option(
        "--grpc-port <port>",
        "serve DNS over gRPC (CoreDNS's DnsService) on this port; 0 picks a free port",
      ).argParser(integerParser(65535)),
    )
    .option("--grpc-plaintext", "serve DNS over gRPC without TLS")
    .option("--dns-upstream <address>", "DNS server to forward external names to (default: such queries are refused)")
    .addOption(
      new Option("--dns-extra <mode=port,...>", "extra DNS ports, each with its own --dns-pods mode").argParser(
        parseExtraPorts,
      ),
    );
}

/** Parses extra DNS ports by pods mode, such as `verified=10054,disabled=10055`. */
function parseExtraPorts(text: string): Partial<Record<PodsMode, number>> {
  const ports: Partial<Record<PodsMode, number>> = {};
  for (const part of text.split(",")) {
    const [mode, port] = part.split("=") as [PodsMode, string | undefined];
    if (!PODS_MODES.includes(mode) || port === undefined)
      throw new InvalidArgumentError(`expected MODE=PORT, with ${PODS_MODES.join(", ")} for MODE.`);
    if (ports[mode] !== undefined) throw new InvalidArgumentError(`${mode} is given twice.`);
    ports[mode] = integerParser(65535)(port);
  }
  return ports;
}

export function dnsSettings({
  corefile,
  dnsPods,
  dnsUpstream,
  dnsExtra,
  grpcPort,
  grpcPlaintext,
}: DnsFlags): NonNullable<ClusterOptions["dns"]> {
  if (grpcPlaintext && grpcPort === undefined) throw new UserError("--grpc-plaintext requires --grpc-port");
  const grpc = grpcPort === undefined ? undefined : { port: grpcPort, plaintext: grpcPlaintext };
  return { corefile, pods: dnsPods, upstream: dnsUpstream, grpc, extra: dnsExtra };
}
