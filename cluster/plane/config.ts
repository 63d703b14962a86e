/** Immutable configuration that is resolved at startup and shared with all forks. */

import { API_ADDRESS } from "../../api/kinds/networking/networkpolicy/built-in-pods.js";
import type { Release } from "../../api/kinds/releases/index.js";
import type { Logger } from "../../client/component/types.js";
import { silentLog } from "../../client/controller/context.js";
import type { Environment } from "../../controllers/volume/index.js";
import type { Certificates } from "../../server/auth/ca.js";
import type { KeyAndCert } from "../../server/auth/certificate.js";
import { createTlsTerminator, type TlsTerminator } from "../../server/http/tls-terminator.js";
import { nthAddressOf } from "../../server/pipeline/resources/service-ips.js";
import { DEFAULT_SERVICE_RANGES, type ServiceRanges } from "../../server/pipeline/resources/services.js";
import type { ClientCaBundle, TlsOptions } from "../../server/transport/tls.js";
import type { ProgramAddress } from "../../server/webhooks/programs.js";
import { AssumedSuccesses } from "../evidence/assumed-successes.js";
import { ProgramNotices } from "../evidence/program-notices.js";
import { issueAdminCertificate } from "../identity/admin.js";
import { normalizeHost, type ServerNames, serverNames, withClusterDomain } from "../identity/certificate-names.js";
import { createClientCaProvider, FRONT_PROXY_USER } from "../identity/client-ca.js";
import { loadTokenSettings } from "../identity/service-accounts.js";
import { issueClientCertificate } from "../identity/users.js";
import { PortHistory } from "../network/port-history.js";
import { type ControllerFilter, createControllerFilter } from "../options/controller-names.js";
import { type ResolvedOptions, withDefaults } from "../options/defaults.js";
import { type ClusterOptions, platformOf } from "../options/index.js";
import { launcherSettings } from "../options/launcher-settings.js";
import { notify } from "../options/notify.js";
import { parseServiceOverrides } from "../options/service-overrides.js";
import { type Credentials, credentialsFromCertificate, loadCredentials } from "../state/credentials.js";
import { isLocalCluster, resolveEnvironment } from "../state/environment-file.js";
import { resolveRelease } from "../state/version-file.js";

/** The settings derived from `ClusterOptions`. */
export interface ClusterSettings {
  readonly options: ResolvedOptions;
  /** Whether the pace is the user's choice, and not the default. */
  readonly isPaceChosen: boolean;
  readonly log: Logger;
  readonly release: Release;
  readonly environment: Environment;
  /** Whether the environment is the user's choice. The default is `eks` with a default StorageClass. */
  readonly isEnvironmentChosen: boolean;
  /** Whether the cluster has kubeadm's add-ons and administrator. */
  readonly isKubeadm: boolean;
  readonly hasBuiltInMetrics: boolean;
  /** The address at which the API server listens. */
  readonly host: string;
  /** The subject alternative names of the server certificate, apart from the one in the cluster domain. */
  readonly names: ServerNames;
  /** The ranges from which Services get their cluster IPs and node ports. */
  readonly serviceRanges: ServiceRanges;
  /**
   * The addresses of programs outside the cluster that handle the traffic of specific Services (the `services` option).
   */
  readonly externalServices: ReadonlyMap<string, ProgramAddress>;
  /** Tells whether a component, such as `kubelet`, is enabled. */
  readonly isComponentEnabled: ControllerFilter;
}

/** The settings together with the cluster's domain and credentials, which can come from its state folder. */
export interface SharedClusterConfig extends ClusterSettings {
  /** The DNS domain of Services and pods, such as `cluster.local`. */
  readonly clusterDomain: string;
  readonly credentials: Credentials;
  /** The client certificate for the administrator's kubeconfig. Undefined if the kubeconfig uses a token. */
  readonly adminCertificate: KeyAndCert | undefined;
  /** Whether the cluster has its own certificate authority, and can make certificates for users. */
  readonly hasOwnCa: boolean;
  /** The certificate authorities for client certificates. */
  readonly clientCas: () => ClientCaBundle;
  /** The settings for issuing and verifying service account tokens. */
  readonly tokenSettings: Awaited<ReturnType<typeof loadTokenSettings>>;
  readonly tls: TlsOptions;
  /** Returns the client certificate for aggregated API servers, or undefined if the cluster has no CA. */
  frontProxyCertificate(): KeyAndCert | undefined;
  /** Terminates TLS for all forks, which present the same certificate. */
  readonly tlsTerminator: () => TlsTerminator;
  /** The ports that forks have used, so that none is reused. */
  readonly portHistory: PortHistory;
  readonly assumedSuccesses: AssumedSuccesses;
  readonly programNotices: ProgramNotices;
  /** The code that serves Gateways. It is loaded only for the `gatewayApi` option. */
  readonly gatewayModule: typeof import("../gateway/index.js") | undefined;
  /** Set only for the `realImages` option. */
  readonly realImages?: import("../pods/real-images.js").RealImages | undefined;
  /** The simulated cert-manager. It is loaded only for the `certManager` option. */
  readonly certManagerModule: typeof import("../cert-manager/index.js") | undefined;
}

/** Appends the CA to the server's certificate chain. Otherwise OpenSSL searches for the CA in each handshake. */
const withCaChain = ({ ca, server }: Certificates): KeyAndCert => ({
  key: server.key,
  cert: `${server.cert}\n${ca.cert}`,
});

/** Resolves options to settings, applying defaults. Throws for an invalid option. */
export function resolveSettings(givenOptions: ClusterOptions): ClusterSettings {
  const options = withDefaults(givenOptions);
  for (const name of ["gatewayClasses", "publishGateway"] as const)
    if (Object.keys(options[name] ?? {}).length > 0 && !options.gatewayApi)
      throw new TypeError(`${name} requires gatewayApi: true`);
  const host = normalizeHost(options.host ?? "127.0.0.1");
  const serviceRanges = {
    nodePorts: launcherSettings(options).nodePorts ?? DEFAULT_SERVICE_RANGES.nodePorts,
    clusterIPs: options.serviceClusterIPRange ?? DEFAULT_SERVICE_RANGES.clusterIPs,
  };
  const environment = resolveEnvironment(options.environment, isLocalCluster(options.state));
  if (options.environment && options.environment !== environment)
    notify(
      options,
      `the cluster in ${options.state} was not created with the environment ${options.environment}, and keeps its own`,
    );
  return {
    options,
    isPaceChosen: Boolean(givenOptions.pace),
    log: options.log ?? silentLog,
    release: resolveRelease(options.state, options),
    environment: platformOf(environment),
    isEnvironmentChosen: environment !== undefined,
    isKubeadm: environment === "kind-full",
    hasBuiltInMetrics: environment !== "kind-full" || launcherSettings(options).keepsMetrics === true,
    host,
    // The first address of the range belongs to the `kubernetes` Service.
    names: serverNames(host, [...(options.san ?? []), nthAddressOf(serviceRanges.clusterIPs, 1), API_ADDRESS]),
    serviceRanges,
    externalServices: parseServiceOverrides(options.services),
    isComponentEnabled: createControllerFilter(options.controllers ?? true),
  };
}

/**
 * Loads or generates the cluster's credentials, and adds them to the settings. `whenSaved` resolves once they are on
 * disk.
 */
export async function withCredentials(
  settings: ClusterSettings,
  folder: string | undefined,
  clusterDomain: string,
): Promise<{ readonly config: SharedClusterConfig; readonly whenSaved: Promise<void> }> {
  const { options, log, isComponentEnabled } = settings;
  const names = withClusterDomain(settings.names, clusterDomain);
  const credentialsWithoutCa = canRunWithoutCa(options, isComponentEnabled)
    ? credentialsFromCertificate(options.certificate)
    : undefined;
  const { credentials, whenSaved } = credentialsWithoutCa ?? (await loadCredentials(folder, names, Date.now()));
  const hasOwnCa = !credentialsWithoutCa;
  const { ca } = credentials.certificates;

  const clientCas = createClientCaProvider(hasOwnCa ? ca.cert : "", options.clientCaFile, ({ message }) =>
    log.error({ error: message }, "failed to reload the client CAs; keeping the previous ones"),
  );
  const tokenSettings = await loadTokenSettings(options, credentials.serviceAccountKey, clusterDomain);
  const tls = { ...(options.certificate ?? withCaChain(credentials.certificates)), clientCas };

  // These two are created on first use.
  let tlsTerminator: TlsTerminator | undefined;
  let frontProxyCertificate: KeyAndCert | undefined;
  const frontProxy = (): KeyAndCert | undefined => {
    if (!hasOwnCa) return undefined;
    frontProxyCertificate ??= issueClientCertificate(ca, { name: FRONT_PROXY_USER }, Date.now());
    return frontProxyCertificate;
  };

  const security = {
    credentials,
    adminCertificate: settings.isKubeadm && hasOwnCa ? issueAdminCertificate(ca) : undefined,
    hasOwnCa,
    clientCas,
    tokenSettings,
    tls,
    frontProxyCertificate: frontProxy,
    tlsTerminator: () => (tlsTerminator ??= createTlsTerminator(tls)),
    portHistory: new PortHistory(),
  };
  const gatewayModule = options.gatewayApi ? await import("../gateway/index.js") : undefined;
  const certManagerModule = options.certManager ? await import("../cert-manager/index.js") : undefined;
  const assumedSuccesses = new AssumedSuccesses();
  const programNotices = new ProgramNotices();
  return {
    config: {
      ...settings,
      ...security,
      clusterDomain,
      assumedSuccesses,
      programNotices,
      gatewayModule,
      certManagerModule,
    },
    whenSaved,
  };
}

/**
 * Whether the options allow the cluster to run without its own certificate authority (CA). This is worth checking,
 * because generating a CA takes half of the startup time.
 */
const canRunWithoutCa = (
  options: ResolvedOptions,
  runs: ControllerFilter,
): options is ResolvedOptions & { readonly certificate: KeyAndCert } =>
  options.certificate !== undefined &&
  options.clientCaFile !== undefined &&
  options.serviceAccountSigningKeyFile !== undefined &&
  options.dnsPort === false &&
  !runs("certificate-controller") &&
  !runs("root-ca-certificate-publisher-controller") &&
  !runs("service-account-token-controller");
