/**
 * Connects to the API server that a kubeconfig names. All code that connects with a kubeconfig does it here, so that no
 * field of the kubeconfig is forgotten. Sources: client-go transport (transport.go, cache.go, round_trippers.go,
 * token_source.go), Go's net/http Transport.
 */
import { createPrivateKey, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { Agent, type ClientRequestArgs, type IncomingMessage, request } from "node:http";
import { connect as connectTcp, isIP, type Socket } from "node:net";
import {
  checkServerIdentity,
  connect as connectTls,
  createSecureContext,
  type SecureContext,
  TLSSocket,
} from "node:tls";
import {
  connectThrough,
  type FindProxy,
  isForwarded,
  type ProxyEndpoint,
  proxyFromEnvironment,
  proxyHeaders,
  type Target,
} from "../../server/egress/proxy.js";
import { escapeExtraKey } from "../../server/proxy/headers.js";
import type { ExecCredential } from "../kubeconfig/exec-credential.js";
import type { ImpersonationConfig, ServerAccess } from "../kubeconfig/server-access.js";
import { verifyWithoutDates } from "./certificate-dates.js";

type RemoteHeaders = Readonly<Record<string, string | readonly string[]>>;

export interface TransportRequestOptions {
  readonly headers?: RemoteHeaders;
  readonly body?: string;
  /**
   * How many milliseconds to wait for the response to start, including the time to connect. The same limit applies to
   * each pause within the response.
   */
  readonly timeoutMs?: number;
  /** Aborts the request, and its response. */
  readonly signal?: AbortSignal;
}

export interface RestTransport {
  readonly url: string;
  /**
   * Resolves when the response headers arrive, whatever the status. A CredentialError means that no request was sent.
   */
  request(method: string, path: string, options?: TransportRequestOptions): Promise<IncomingMessage>;
  /** Opens a raw connection, for callers that speak HTTP themselves. They get the credentials from `headers`. */
  connect(): Promise<Socket>;
  headers(): Promise<RemoteHeaders>;
  close(): void;
}

const DIAL_TIMEOUT_MS = 30_000;
/** TCP keep-alive finds a connection whose peer has gone without closing it. */
const KEEP_ALIVE_MS = 30_000;
const TOKEN_RELOAD_MS = 60_000;
const CERTIFICATE_RELOAD_MS = 1000;

function targetOf({ protocol, hostname, port }: URL): Target {
  return {
    protocol: protocol as Target["protocol"],
    // Remove the brackets around an IPv6 address.
    host: hostname.replace(/^\[|\]$/g, ""),
    port: Number(port) || (protocol === "https:" ? 443 : 80),
  };
}

function chooseProxy(access: ServerAccess, target: Target, findProxy: FindProxy): URL | undefined {
  if (access.proxy === false) return undefined;
  return access.proxy ? new URL(access.proxy) : findProxy(target);
}

/** Opens connections to the API server, directly or through a proxy. */
class ApiServerDialer {
  private readonly getSecureContext: (credential: ExecCredential | undefined) => SecureContext;
  private readonly connecting = new Set<Socket>();

  constructor(
    private readonly access: ServerAccess,
    private readonly target: Target,
    private readonly proxy: URL | undefined,
  ) {
    this.getSecureContext = cachingSecureContext(access);
  }

  /** Connects to the server. With `forcesTunnel`, a proxy is asked for a tunnel even for plain HTTP. */
  async connect(credential: ExecCredential | undefined, { forcesTunnel = false } = {}): Promise<Socket> {
    const { target, proxy } = this;
    const serverEndpoint = { host: target.host, port: target.port, isSecure: target.protocol === "https:" };
    if (!proxy) return this.openSocket(serverEndpoint, credential);

    const proxySocket = (await connectThrough(
      proxy,
      forcesTunnel ? { ...target, protocol: "https:" } : target,
      (proxyEndpoint) => this.openSocket(proxyEndpoint, credential),
    )) as Socket;
    return serverEndpoint.isSecure ? this.openSocket(serverEndpoint, credential, proxySocket) : proxySocket;
  }

  /** Ends the attempts in progress, which would keep the process alive until they time out. */
  abort(): void {
    for (const socket of this.connecting) socket.destroy(new Error("the connection attempt was cancelled"));
  }

  /** Opens a TCP or TLS socket to the server or to a proxy. With `tunnel`, TLS runs over that existing socket. */
  private async openSocket(
    { host: peerHost, port: peerPort, isSecure }: ProxyEndpoint,
    credential: ExecCredential | undefined,
    tunnel?: Socket,
  ): Promise<Socket> {
    const { access } = this;
    const serverName = access.servername ?? peerHost;
    const undatedCa = access.ignoresCertificateDates ? access.ca : undefined;
    const socket = isSecure
      ? connectTls({
          ...(tunnel ? { socket: tunnel } : { host: peerHost, port: peerPort }),
          secureContext: this.getSecureContext(credential),
          rejectUnauthorized: !access.insecure && !undatedCa,
          servername: isIP(serverName) ? "" : serverName,
          checkServerIdentity: (_, certificate) => checkServerIdentity(serverName, certificate),
          ALPNProtocols: ["http/1.1"],
        })
      : connectTcp({ host: peerHost, port: peerPort });

    const timeoutError = Object.assign(new Error(`${peerHost}:${peerPort} does not answer`), { code: "ETIMEDOUT" });
    const timer = setTimeout(() => socket.destroy(timeoutError), DIAL_TIMEOUT_MS);
    this.connecting.add(socket);
    try {
      await once(socket, isSecure ? "secureConnect" : "connect");
      const rejection = undatedCa && socket instanceof TLSSocket && verifyWithoutDates(socket, serverName, undatedCa);
      if (rejection) throw rejection;
      return socket.setKeepAlive(true, KEEP_ALIVE_MS);
    } catch (error) {
      socket.destroy();
      throw error;
    } finally {
      this.connecting.delete(socket);
      clearTimeout(timer);
    }
  }
}

function authenticationHeaders(access: ServerAccess, token: string | undefined): RemoteHeaders {
  const { username, password } = access.basicAuth ?? {};
  return {
    ...(token && { authorization: `Bearer ${token}` }),
    ...(access.basicAuth && { authorization: `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}` }),
    ...(access.impersonate && impersonationHeaders(access.impersonate)),
  };
}

/** Sends a request, and resolves when the response headers arrive. `serverUrl` is only for the error message. */
function sendRequest(
  agent: CertificateAgent,
  serverUrl: string,
  options: AgentRequestOptions,
  { body, signal }: Pick<TransportRequestOptions, "body" | "signal">,
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const clientRequest = request({ agent, ...options }, resolve);
    const fail = (error: Error): void => {
      // Reject immediately, because a request that is still connecting emits its error only when the attempt ends.
      reject(error);
      clientRequest.destroy(error);
    };
    const abort = (): void => fail(signal?.reason);
    const timeOut = (): void => {
      // If this connection is dead, the idle ones probably are too, so close them. Source: cmd/kubelet/app/server.go,
      // OnHeartbeatFailure
      agent.closeIdle();
      fail(new Error(`${serverUrl} does not answer`));
    };

    // This timer covers the time to connect. Node's own timeout starts only once the request has a socket.
    const timer = options.timeout ? setTimeout(timeOut, options.timeout) : undefined;
    signal?.addEventListener("abort", abort);
    clientRequest.on("timeout", timeOut).on("error", reject);
    clientRequest.on("response", () => clearTimeout(timer));
    clientRequest.on("close", () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
    });
    clientRequest.end(body);
  });
}

/** Creates the HTTP transport. `findProxy` is used if `access` specifies no proxy. */
export function createTransport(
  access: ServerAccess,
  findProxy: FindProxy = proxyFromEnvironment(process.env),
): RestTransport {
  const url = new URL(access.url);
  const target = targetOf(url);
  const proxy = chooseProxy(access, target, findProxy);
  const dialer = new ApiServerDialer(access, target, proxy);
  const agent = new CertificateAgent((credential) => dialer.connect(credential));

  const getToken = cachingTokenSource(access);
  const getCertificate = cachingCertificateLoader(access);
  // Returns the current credential from the exec plugin or the certificate files.
  const getCredential = (): Promise<ExecCredential | undefined> =>
    access.execPlugin?.getCredential() ?? getCertificate();
  const headersFor = async (credential: ExecCredential | undefined): Promise<RemoteHeaders> => {
    const token = (await getToken()) ?? credential?.token;
    return authenticationHeaders(access, token);
  };

  // A proxy that forwards requests, instead of tunnelling them, needs the whole URL in the request line.
  const usesAbsoluteUrl = isForwarded(proxy, target);
  const { protocol, host, pathname } = url;
  const prefix = (usesAbsoluteUrl ? `${protocol}//${host}` : "") + pathname.replace(/\/$/, "");

  return {
    url: access.url,
    async request(method, path, { headers, body, timeoutMs, signal } = {}) {
      const credential = await getCredential();
      // Set Content-Length explicitly. Node omits it for DELETE, so the server would parse the body as the next
      // request.
      const lengthHeader = body === undefined ? undefined : { "content-length": String(Buffer.byteLength(body)) };
      const allHeaders = {
        host,
        ...lengthHeader,
        ...headers,
        ...(await headersFor(credential)),
        ...(usesAbsoluteUrl && proxy && proxyHeaders(proxy)),
      };
      const options: AgentRequestOptions = {
        issued: credential,
        method,
        path: prefix + path,
        headers: allHeaders,
        timeout: timeoutMs,
      };
      const response = await sendRequest(agent, access.url, options, { body, signal });
      // Renew the credentials for the next request. If renewal fails, that request reports the error.
      if (response.statusCode === 401 && credential)
        await access.execPlugin?.reportRejected(credential).catch(() => {});
      return response;
    },
    connect: async () => dialer.connect(await getCredential(), { forcesTunnel: true }),
    headers: async () => headersFor(await access.execPlugin?.getCredential()),
    close() {
      dialer.abort();
      agent.destroy();
    },
  };
}

interface AgentRequestOptions extends ClientRequestArgs {
  /** The credential whose client certificate the connection must use. */
  readonly issued?: ExecCredential;
}

/** Keeps connections open between requests, separately for each client certificate. */
class CertificateAgent extends Agent {
  constructor(private readonly open: (issued: ExecCredential | undefined) => Promise<Socket>) {
    super({ keepAlive: true });
  }

  closeIdle(): void {
    for (const socket of Object.values(this.freeSockets).flat()) socket?.destroy();
  }

  override getName(options?: AgentRequestOptions): string {
    return options?.issued?.cert ?? "";
  }

  override createConnection(
    options: AgentRequestOptions,
    done: (error: Error | null, socket: Socket) => void = () => {},
  ): undefined {
    this.open(options.issued).then(
      (socket) => done(null, socket),
      (error: Error) => done(error, undefined as unknown as Socket),
    );
  }
}

/** Returns a function that creates the TLS context, cached per client certificate. */
function cachingSecureContext({ ca, cert, key }: ServerAccess): (issued: ExecCredential | undefined) => SecureContext {
  let last: { readonly cert: ExecCredential["cert"]; readonly context: SecureContext } | undefined;
  return (issued) => {
    if (last && last.cert === issued?.cert) return last.context;
    if (ca && !ca.includes("-----BEGIN CERTIFICATE-----"))
      throw new Error("unable to load root certificates: unable to parse bytes as PEM block");
    // Like Go, trust the given certificates even if they are not certificate authorities (`allowPartialTrustChain`).
    const context = createSecureContext({
      ca,
      cert: issued?.cert ?? cert,
      key: issued?.key ?? key,
      allowPartialTrustChain: true,
    });
    last = { cert: issued?.cert, context };
    return context;
  };
}

/**
 * Returns a token getter that periodically reloads the token file. It keeps the last token if the file cannot be read.
 */
function cachingTokenSource({ token, tokenFile }: ServerAccess): () => Promise<string | undefined> {
  let cached = token;
  let reloadAt = 0;
  return async () => {
    if (!tokenFile || performance.now() < reloadAt) return cached;
    const contents = await readFile(tokenFile, "utf8").catch(() => "");
    cached = contents.trim() || cached;
    reloadAt = performance.now() + TOKEN_RELOAD_MS;
    return cached;
  };
}

/**
 * Returns a getter that periodically reloads the client certificate and key. During a rotation, the two files can be
 * missing or mismatched. The getter then returns the last valid pair. Source: transport.go cachingCertificateLoader.
 */
function cachingCertificateLoader({
  certificateFiles: files,
}: ServerAccess): () => Promise<ExecCredential | undefined> {
  let cached: Promise<ExecCredential | undefined> = Promise.resolve(undefined);
  let reloadAt = 0;
  const read = async (paths: NonNullable<typeof files>): Promise<ExecCredential> => {
    const [cert, key] = await Promise.all([readFile(paths.cert, "utf8"), readFile(paths.key, "utf8")]);
    if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)))
      throw new Error("private key does not match public key");
    return { cert, key };
  };
  return () => {
    if (!files || performance.now() < reloadAt) return cached;
    reloadAt = performance.now() + CERTIFICATE_RELOAD_MS;
    cached = cached.then((last) => read(files).catch(() => last));
    return cached;
  };
}

const impersonationHeaders = ({ user, uid, groups, extra }: ImpersonationConfig): RemoteHeaders => ({
  "impersonate-user": user,
  ...(uid && { "impersonate-uid": uid }),
  ...(groups.length > 0 && { "impersonate-group": groups }),
  ...Object.fromEntries(
    Object.entries(extra).map(([key, values]) => [`impersonate-extra-${escapeExtraKey(key)}`, values]),
  ),
});
