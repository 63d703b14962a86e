import { SystemError } from "../../errors.js";
import { isGnu } from "../../files/users.js";
import { TlsError, type TlsTrust } from "../../kernel/network/secure.js";
import type { Process, Program } from "../../kernel/program.js";
import { warnOfIgnored } from "../../kernel/unsimulated.js";
import { printError, tryOrFail } from "../../lib/command-line/complain.js";
import { parseDuration } from "../../lib/command-line/numbers.js";
import { CommandError, type CommandOptions, readOptions, refuse } from "../../lib/command-line/options.js";
import { openOutputFile } from "../../lib/io/streams.js";
import {
  HostUnreachableError,
  NameResolutionError,
  OperationTimeoutError,
  withTimeout,
} from "../../lib/net/connection.js";
import {
  HttpProtocolError,
  type HttpRequest,
  type HttpResponse,
  joinHeaders,
  parseUrl,
  portOf,
  sendRequest,
} from "../../lib/net/http-client.js";
import { baseName } from "../files/copying.js";

const MAX_REDIRECTS = 10;

/** Extracts the host and port from a URL exactly as the user typed them, for use in messages. */
const authorityOf = (text: string): string => /^(?:\w+:\/\/)?(?:[^/?#]*@)?([^/?#]*)/.exec(text)?.[1] ?? "";

function buildRequest(process: Process, options: CommandOptions, url: URL, authority: string): HttpRequest {
  const file = options.value("post-file");
  const body = file === undefined ? options.value("post-data") : process.files.read(file);
  const userHeaders = options.values("header").map((line) => {
    const index = line.indexOf(":");
    return [line.slice(0, index), line.slice(index + 1).trim()] as const;
  });
  const bytes = body === undefined ? undefined : Buffer.from(body);
  const defaultHeaders = {
    Host: authority,
    "User-Agent": options.value("U") ?? "Wget",
    Connection: "close",
    "Content-Type": bytes && "application/x-www-form-urlencoded",
    "Content-Length": bytes && String(bytes.length),
  };
  const methodWithoutBody = options.has("spider") ? "HEAD" : "GET";
  return {
    method: bytes ? "POST" : methodWithoutBody,
    url,
    headers: joinHeaders(defaultHeaders, userHeaders),
    body: bytes,
  };
}

const CA_BUNDLE_PATH = "/etc/ssl/certs/ca-certificates.crt";

/**
 * Chooses which certificates to trust. Plain busybox accepts any certificate, whereas Alpine and GNU wget verify it.
 */
function loadTlsTrust({ files, env }: Process, options: CommandOptions): TlsTrust {
  if (options.has("no-check-certificate") || !(files.kind("/etc/alpine-release") || isGnu(files)))
    return { skipsVerification: true };
  const path = options.value("ca-certificate") ?? env.get("SSL_CERT_FILE") ?? CA_BUNDLE_PATH;
  return files.kind(path) === "file" && files.may(path, "read") ? { ca: files.read(path) } : {};
}

const VERIFY_FAILED =
  "error:0A000086:SSL routines:tls_post_process_server_certificate:certificate verify failed:ssl/statem/statem_clnt.c:2123";

/** Formats the error of `ssl_client`, busybox's TLS helper. The leading hex number stands for OpenSSL's thread ID. */
const tlsErrorMessage = ({ verifyFailure, message }: TlsError): string =>
  `40B7E6C5F87F0000:${verifyFailure ? VERIFY_FAILED : message}:\nssl_client: SSL_connect\n`;

function formatResponseHead({ version, status, reason, headers }: HttpResponse): string {
  const lines = [`HTTP/${version} ${status} ${reason}`, ...headers.map((pair) => pair.join(": "))];
  return lines.map((line) => `  ${line}\n`).join("");
}

/** Requests a URL and follows redirects. Returns the final URL and its response. */
async function fetchResponse(
  process: Process,
  options: CommandOptions,
  text: string,
  timeoutMs: number | undefined,
  logProgress: (text: string) => Promise<void>,
): Promise<{ readonly url: URL; readonly reply: HttpResponse }> {
  const initialUrl = parseUrl(text);
  if (!initialUrl) throw new CommandError(`bad address '${text}'`);
  let url = initialUrl;
  let authority = authorityOf(text);
  for (let redirectCount = 0; redirectCount <= MAX_REDIRECTS; redirectCount++) {
    if (url.protocol === "ftp:") refuse("the protocol ftp://");
    if (!/^https?:$/.test(url.protocol)) throw new CommandError(`not an http or ftp url: ${url.href}`);

    const tls = url.protocol === "https:" ? loadTlsTrust(process, options) : undefined;
    const { promise: resolved, resolve: onResolved } = Promise.withResolvers<void>();
    const onAttempt = async (address: string): Promise<void> => {
      onResolved();
      await logProgress(`Connecting to ${authority} (${address}:${portOf(url)})\n`);
      // Busybox prints this note once, even with `-q`.
      if (tls?.skipsVerification && !options.has("no-check-certificate") && redirectCount === 0)
        await printError(process, "note: TLS certificate validation not implemented");
    };
    const request = { ...buildRequest(process, options, url, authority), tls };
    const sent = sendRequest(process, request, onAttempt);
    // The timeout does not cover the lookup of the name.
    const pendingReply = Promise.race([resolved, sent]).then(() => withTimeout(process, timeoutMs, sent));
    const reply = await pendingReply.catch(async (error) => {
      if (error instanceof TlsError && !tls?.skipsVerification) await process.stderr.write(tlsErrorMessage(error));
      const isBadAddress = error instanceof NameResolutionError && !isGnu(process.files);
      throw isBadAddress ? new CommandError(`bad address '${authority}'`) : error;
    });
    if (options.has("S")) await process.stderr.write(formatResponseHead(reply));

    const location = reply.header("location");
    if (reply.status < 300 || reply.status >= 400 || location === undefined) return { url, reply };
    url = new URL(location, url);
    const isAbsolute = /^\w+:/.test(location);
    if (isAbsolute) authority = authorityOf(location);
  }
  throw new CommandError("too many redirections");
}

const progressBar = (name: string, size: number): string =>
  `${name.slice(0, 20).padEnd(20)} 100% |${"*".repeat(32)}| ${String(size).padStart(5)}  0:00:00 ETA\n`;

async function download(
  process: Process,
  options: CommandOptions,
  text: string,
  timeoutMs: number | undefined,
): Promise<void> {
  const logProgress = async (line: string): Promise<void> => {
    if (!options.has("q")) await process.stderr.write(line);
  };
  const { reply, url: finalUrl } = await fetchResponse(process, options, text, timeoutMs, logProgress);
  if (reply.status >= 400)
    throw new CommandError(`server returned error: HTTP/${reply.version} ${reply.status} ${reply.reason}`);
  if (options.has("spider")) return logProgress("remote file exists\n");

  const folder = options.value("P");
  const fileName = finalUrl.pathname.endsWith("/") ? "index.html" : baseName(decodeURI(finalUrl.pathname));
  const path = options.value("O") ?? (folder === undefined ? fileName : `${folder}/${fileName}`);
  // Starting again gives the same file if the part that exists is the start of the same download.
  const resumes = options.has("c") && process.files.kind(path) === "file";
  if (resumes && !options.has("O")) refuse("resuming a download");
  let part = resumes ? process.files.read(path) : new Uint8Array();
  if (options.value("O") === undefined && process.files.kind(path))
    throw new CommandError(`can't open '${path}': File exists`);

  const output = tryOrFail(`can't open '${path}'`, () => openOutputFile(process, path));
  await logProgress(path === "-" ? "writing to stdout\n" : `saving to '${path}'\n`);
  let size = 0;
  try {
    for await (const bytes of reply.body) {
      const overlap = part.subarray(0, bytes.length);
      if (Buffer.compare(overlap, bytes.subarray(0, overlap.length)) !== 0) refuse("resuming another download");
      part = part.subarray(overlap.length);
      await output.write(bytes);
      size += bytes.length;
    }
  } finally {
    output.close();
  }
  await logProgress(`${progressBar(path, size)}${path === "-" ? "written to stdout" : `'${path}' saved`}\n`);
}

/** Returns busybox's message for a network error, or undefined for other errors. */
function describeNetworkError(error: unknown): string | undefined {
  if (error instanceof HostUnreachableError) return `can't connect to remote host (${error.address}): ${error.message}`;
  if (error instanceof OperationTimeoutError) return "download timed out";
  if (error instanceof TlsError) return "error getting response: Connection reset by peer";
  if (error instanceof HttpProtocolError) return "error getting response";
  return error instanceof SystemError && error.code === "ECONNRESET"
    ? `error getting response: ${error.message}`
    : undefined;
}

const GNU_NETWORK_FAILURE = 4;

/** Unlike busybox, GNU wget says why a lookup has failed. */
async function reportGnuLookupFailure(
  { stderr }: Process,
  options: CommandOptions,
  { host, reason }: NameResolutionError,
): Promise<number> {
  const text = `Resolving ${host} (${host})... failed: ${reason}.\nwget: unable to resolve host address '${host}'\n`;
  if (!options.has("q")) await stderr.write(text);
  return GNU_NETWORK_FAILURE;
}

const OPTIONS = `
  q,quiet,no-verbose O,output-document: S,server-response T,timeout: t,tries: c,continue U,user-agent: P,directory-prefix: --spider --header:
  --post-data: --post-file: --no-check-certificate --ca-certificate: Y:nv
`;

export const wget: Program = async (process) => {
  const options = readOptions(process.args, OPTIONS, "URL");
  if (options.value("Y") === "on" && process.env.get("http_proxy")) refuse("a proxy");
  const timeoutMs = parseDuration(options.value("T") ?? "0") || undefined;
  for (const url of options.operands) {
    try {
      await download(process, options, url, timeoutMs);
    } catch (error) {
      if (error instanceof NameResolutionError) return reportGnuLookupFailure(process, options, error);
      const message = describeNetworkError(error);
      // Busybox accepts `-t`, but never retries either.
      if (message && isGnu(process.files) && (options.value("t") ?? "1") !== "1") await warnOfIgnored(process, ["-t"]);
      throw message === undefined ? error : new CommandError(message);
    }
  }
  return 0;
};
