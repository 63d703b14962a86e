/** Decides which Certificates an Ingress or a Gateway asks for. cert-manager calls this part ingress-shim. */
import type { Gateway, GatewayListener } from "../../api/kinds/gateway-api.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { Ingress } from "../../api/kinds/schema/api/networking.v1.js";
import { tryParseAddress } from "../../api/machinery/addresses.js";
import { resultOrError } from "../../api/machinery/unless-throws.js";
import { type CertificateAnnotations, compact, readRequestedSpec, ShimConfigError } from "./annotations.js";
import { DEFAULT_USAGES } from "./spec.js";
import type { CertificateSpec } from "./types.js";

const ISSUER = "cert-manager.io/issuer";
const CLUSTER_ISSUER = "cert-manager.io/cluster-issuer";
const ISSUER_KIND = "cert-manager.io/issuer-kind";
const ISSUER_GROUP = "cert-manager.io/issuer-group";

type IssuerRef = NonNullable<CertificateSpec["issuerRef"]>;

/** One mention of a Secret. Without hosts, it asks for no Certificate. */
interface TlsSecretUse {
  readonly secretName: string;
  readonly hosts: readonly string[];
  readonly problem?: string;
}

interface ShimPlan {
  readonly specs: readonly CertificateSpec[];
  /** The messages of BadConfig Events. */
  readonly problems: readonly string[];
}

export function asksForCertificates({ kind, metadata: { annotations = {} } }: ApiObject): boolean {
  if (ISSUER in annotations || CLUSTER_ISSUER in annotations) return true;
  return kind === "Ingress" && /^(1|t|true)$/i.test(annotations["kubernetes.io/tls-acme"] ?? "");
}

export function chooseIssuer(annotations: CertificateAnnotations, defaults: IssuerRef): IssuerRef {
  const prefix = "Could not determine issuer for ingress due to bad annotations";
  const name = annotations[CLUSTER_ISSUER] ?? annotations[ISSUER] ?? defaults.name;
  if (!name) throw new ShimConfigError(`${prefix}: failed to determine issuer name to be used for ingress resource`);
  if (!(CLUSTER_ISSUER in annotations)) {
    const kind = annotations[ISSUER_KIND] ?? (ISSUER in annotations ? "Issuer" : defaults.kind);
    return { name, kind, group: annotations[ISSUER_GROUP] ?? defaults.group };
  }
  const rival = [ISSUER, ISSUER_GROUP, ISSUER_KIND].find((key) => key in annotations);
  if (rival) throw new ShimConfigError(`${prefix}: both "${rival}" and "${CLUSTER_ISSUER}" may not be set`);
  return { name, kind: "ClusterIssuer", group: defaults.group };
}

function usesOfIngress({ spec }: Ingress): TlsSecretUse[] {
  const seen = new Set<string>();
  return (spec?.tls ?? []).map(({ secretName = "", hosts = [] }, i) => {
    if (seen.has(secretName))
      throw new ShimConfigError(`spec.tls[${i}].secretName: this secret name must only appear in a single TLS entry`);
    seen.add(secretName);
    if (secretName && hosts.length > 0) return { secretName, hosts };
    const field = secretName ? "hosts" : "secretName";
    return { secretName, hosts: [], problem: `Skipped a TLS block: spec.tls[${i}].${field}: Required value` };
  });
}

function findListenerProblem({ hostname, tls }: GatewayListener, ownNamespace: string | undefined): string | undefined {
  const refs = tls?.certificateRefs ?? [];
  if (!hostname) return "hostname: Required value: the hostname cannot be empty";
  if (refs.some(({ group, kind }) => (group || "core") !== "core" || (kind || "Secret") !== "Secret"))
    return "tls.certificateRefs: only Secrets are supported";
  if (refs.some(({ namespace = ownNamespace }) => namespace !== ownNamespace))
    return "tls.certificateRefs: cross-namespace secret references are not allowed in listeners";
  return undefined;
}

function usesOfGateway({ metadata, spec }: Gateway): TlsSecretUse[] {
  const ignored = metadata.annotations?.["cert-manager.io/ignore-tls-listeners"]?.split(",").map((name) => name.trim());
  return (spec?.listeners ?? []).flatMap((listener, i) => {
    const { name, protocol, hostname = "", tls } = listener;
    const isWanted = ["HTTPS", "TLS"].includes(protocol) && tls?.mode !== "Passthrough" && !ignored?.includes(name);
    const problem = isWanted ? findListenerProblem(listener, metadata.namespace) : undefined;
    return (tls?.certificateRefs ?? []).map((ref) => ({
      secretName: ref.name ?? "",
      hosts: isWanted && !problem ? [hostname] : [],
      problem: problem && `Skipped a listener block: spec.listeners[${i}].${problem}`,
    }));
  });
}

/** The Secrets that an Ingress or a Gateway mentions. Their Certificates have the same names. */
export function secretNamesOf(owner: ApiObject): string[] {
  const uses = owner.kind === "Ingress" ? (owner as Ingress).spec?.tls : usesOfGateway(owner as Gateway);
  return (uses ?? []).flatMap(({ secretName }) => secretName ?? []);
}

function planOrThrow(owner: ApiObject, defaultIssuer: IssuerRef): ShimPlan {
  const { annotations = {} } = owner.metadata;
  const issuerRef = chooseIssuer(annotations, defaultIssuer);
  const { dnsNames = [], ipAddresses = [], ...requested } = readRequestedSpec(annotations);
  const uses = owner.kind === "Ingress" ? usesOfIngress(owner as Ingress) : usesOfGateway(owner as Gateway);

  const hostsBySecret = new Map<string, string[]>();
  for (const { secretName, hosts } of uses)
    if (hosts.length > 0) hostsBySecret.set(secretName, [...(hostsBySecret.get(secretName) ?? []), ...hosts]);
  const specs = [...hostsBySecret].map(([secretName, hosts]) =>
    compact({
      secretName,
      issuerRef,
      dnsNames: [...hosts.filter((host) => !tryParseAddress(host)), ...dnsNames],
      ipAddresses: [...hosts.filter((host) => tryParseAddress(host)), ...ipAddresses],
      usages: DEFAULT_USAGES,
      ...requested,
    }),
  );
  return {
    specs,
    problems: uses.flatMap(({ problem }) => problem ?? []),
  };
}

/** Returns an error if a mistake concerns all of the owner's Certificates, which then stay as they are. */
export function planCertificates(owner: ApiObject, defaultIssuer: IssuerRef): ShimPlan | ShimConfigError {
  return resultOrError(ShimConfigError, () => planOrThrow(owner, defaultIssuer));
}
