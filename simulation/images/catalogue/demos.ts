/** Small HTTP servers from tutorials. Most respond with details that show which pod handled the request. */

import { fromHeaderBytes } from "../../../api/http/headers.js";
import { executable, folder } from "../../files/layer.js";
import type { Process, Program } from "../../kernel/program.js";
import { reportServer } from "../../kernel/server-report.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { serveUntilStopped, type WebHandler, type WebRequest } from "../../lib/net/http-server.js";
import { bindHostOf } from "../../lib/net/listener.js";
import { parseGoFlags } from "../../servers/go/flags.js";
import { createTextResponse } from "../../servers/go/web.js";
import { logTime } from "../../servers/nginx/messages.js";
import { resolveVersion } from "../../servers/versions.js";
import { alpineSystem } from "../base/alpine.js";
import { debianSystem } from "../base/debian.js";
import { BUILD_TOOLS } from "../base/packages.js";
import { createProgramLayer, mergeLayers } from "../base/system.js";
import type { IdleServer, Image, ImageCatalogue } from "../image.js";

/** Writes a line to stderr in the format of Go's log package: `2026/01/02 03:04:05 text`. */
const logLine = (process: Process, text: string): Promise<void> =>
  process.stderr.write(`${logTime(process.now())} ${text}\n`);

/** Returns the headers with Go's canonical names, such as `User-Agent`. */
const canonicalHeaders = ({ headers }: WebRequest): (readonly [string, string])[] =>
  Object.entries(headers).map(([name, value]) => [
    name.replace(/\b[a-z]/g, (letter) => letter.toUpperCase()),
    fromHeaderBytes(String(value)),
  ]);

/** The exit code of Go's runtime after a signal that the program does not handle. */
const GO_SIGNAL_EXIT_CODE = 2;

/** Rewrites Go's single-dash long flags, such as `-text`, to the `--text` that `parseGoFlags` expects. */
const withDoubleDashes = (args: readonly string[]): string[] => args.map((arg) => arg.replace(/^-(?=\w{2})/, "--"));

/** Source: github.com/hashicorp/http-echo. */
const httpEcho: Program = async (process) => {
  const args = withDoubleDashes(process.args.slice(1));
  const { flags } = parseGoFlags(args, {
    listen: ":5678",
    text: process.env.get("ECHO_TEXT") ?? "",
    version: false,
    "status-code": 200,
  });
  if (flags.text === "") return writeAndReturn(process.stderr, "Missing -text option!\n", 127);
  const port = Number(flags.listen.slice(flags.listen.lastIndexOf(":") + 1));
  await logLine(process, `[INFO] server is listening on ${flags.listen}`);

  const body = `${flags.text}\n`;
  const handleRequest: WebHandler = async ({ method, target, version, remoteEndpoint, headers }, child) => {
    const line = `"${method} ${target} HTTP/${version}" ${flags["status-code"]} ${Buffer.byteLength(body)} "${headers["user-agent"] ?? ""}"`;
    await logLine(child, `${headers.host ?? ""} ${remoteEndpoint} ${line}`);
    return createTextResponse(body, flags["status-code"], {
      "X-App-Name": "http-echo",
      "X-App-Version": "1.0.0",
    });
  };
  return serveUntilStopped(process, port, handleRequest, 0, [bindHostOf(flags.listen)]);
};

/** Source: github.com/traefik/whoami. */
const whoami: Program = async (process) => {
  const args = withDoubleDashes(process.args.slice(1));
  const { flags } = parseGoFlags(args, {
    port: process.env.get("WHOAMI_PORT_NUMBER") ?? "80",
    name: process.env.get("WHOAMI_NAME") ?? "",
    verbose: false,
  });
  await reportServer(process, { maySpeakH2c: true });
  await logLine(process, `Starting up on port ${flags.port}`);
  const handleRequest: WebHandler = (request, { machine }) => {
    const { method, target, version, remoteEndpoint, headers } = request;
    const otherHeaders = canonicalHeaders(request).filter(([name]) => name !== "Host");
    const headerLines = otherHeaders.sort().map(([name, value]) => `${name}: ${value}`);
    const lines = [
      ...(flags.name ? [`Name: ${flags.name}`] : []),
      `Hostname: ${machine.hostname}`,
      "IP: 127.0.0.1",
      "IP: ::1",
      `IP: ${machine.network.address}`,
      `RemoteAddr: ${remoteEndpoint}`,
      `${method} ${target} HTTP/${version}`,
      `Host: ${headers.host ?? ""}`,
      ...headerLines,
    ];
    return createTextResponse(`${lines.join("\n")}\n\n`);
  };
  return serveUntilStopped(process, Number(flags.port), handleRequest, GO_SIGNAL_EXIT_CODE);
};

/** Source: github.com/kubernetes/ingress-nginx, images/echo. */
const serveEcho: Program = (process) =>
  serveUntilStopped(process, 8080, (request, { env, machine }) => {
    const { method, path, target, query, version, remoteAddress, headers, body } = request;
    const podInfoLines = [
      ["node name", env.get("NODE_NAME")],
      ["pod name", env.get("POD_NAME")],
      ["pod namespace", env.get("POD_NAMESPACE")],
      ["pod IP", env.get("POD_IP")],
    ].flatMap(([name, value]) => (value ? [`\t${name}:\t${value}`] : []));
    const lines = [
      "",
      "",
      `Hostname: ${machine.hostname}`,
      "",
      "Pod Information:",
      ...(podInfoLines.length > 0 ? podInfoLines : ["\t-no pod information available-"]),
      "",
      "Server values:",
      "\tserver_version=nginx: 1.13.3 - lua: 10008",
      "",
      "Request Information:",
      `\tclient_address=${remoteAddress}`,
      `\tmethod=${method}`,
      `\treal path=${path}`,
      `\tquery=${query}`,
      `\trequest_version=${version}`,
      "\trequest_scheme=http",
      `\trequest_uri=http://${headers.host ?? ""}${target}`,
      "",
      "Request Headers:",
      ...Object.entries(headers)
        .sort()
        .map(([name, value]) => `\t${name}=${fromHeaderBytes(String(value))}`),
      "",
      "Request Body:",
      body.length > 0 ? body.toString() : "\t-no body in request-",
      "",
      "",
    ];
    return { headers: { "Content-Type": "text/plain", Server: "nginx" }, body: lines.join("\n") };
  });

const echoserver: Program = (process) =>
  reportServer(process, { unservedPorts: [8443] }).then(() => serveEcho(process));

/** Source: github.com/jocatalin/kubernetes-bootcamp. */
const bootcamp =
  (version: string): Program =>
  async (process) => {
    const startTime = process.now();
    const host = process.machine.hostname;
    let requests = 0;
    await process.stdout.write(
      `Kubernetes Bootcamp App Started At: ${new Date(startTime).toISOString()} | Running On:  ${host}\n\n`,
    );
    return serveUntilStopped(process, 8080, async (_, child) => {
      requests++;
      const uptime = (child.now() - startTime) / 1000;
      await child.stdout.write(
        `Running On: ${host} | Total Requests: ${requests} | App Uptime: ${uptime} seconds | Log Time: ${new Date(child.now()).toISOString()}\n`,
      );
      return {
        headers: { "Content-Type": "text/plain" },
        body: `Hello Kubernetes bootcamp! | Running on: ${host} | v=${version}\n`,
      };
    });
  };

/** Source: github.com/GoogleCloudPlatform/kubernetes-engine-samples, quickstarts/hello-app. */
const helloApp =
  (version: string): Program =>
  async (process) => {
    const port = process.env.get("PORT") ?? "8080";
    await logLine(process, `Server listening on port ${port}`);
    const handleRequest: WebHandler = async ({ path }, child) => {
      await logLine(child, `Serving request: ${path}`);
      return createTextResponse(`Hello, world!\nVersion: ${version}\nHostname: ${child.machine.hostname}\n`);
    };
    return serveUntilStopped(process, Number(port), handleRequest, GO_SIGNAL_EXIT_CODE);
  };

/** The backend in "Connect a Frontend to a Backend Using Services" of kubernetes.io. */
const helloGo: Program = (process) =>
  serveUntilStopped(
    process,
    80,
    () => ({ headers: { "Content-Type": "application/json" }, body: '{"message":"Hello"}\n' }),
    GO_SIGNAL_EXIT_CODE,
  );

const nodeHello: Program = (process) =>
  serveUntilStopped(process, 8080, () => ({ headers: { "Content-Type": "text/plain" }, body: "Hello Kubernetes!" }));

/** The load generator of kubernetes.io's walkthrough sends up to 100 requests a second, which then need its seven pods. */
const CPU_MS_PER_REQUEST = 6.5;
const USAGE_WINDOW_MS = 15_000;
const APACHE_BYTES = 8 * 2 ** 20;

/** Declares CPU usage in proportion to its requests. Source: docs/user-guide/horizontal-pod-autoscaling/image in kubernetes. */
const hpaExample: Program = (process) => {
  let requests = 0;
  let isMeasuring = false;
  const reportUsage = (): void => {
    const millicores = Math.round((1000 * requests * CPU_MS_PER_REQUEST) / USAGE_WINDOW_MS);
    process.declareUsage({ cpus: millicores / 1000, memoryBytes: APACHE_BYTES });
    // An idle server has no timer.
    isMeasuring = requests > 0;
    requests = 0;
    if (isMeasuring) process.after(USAGE_WINDOW_MS, reportUsage);
  };
  reportUsage();
  return serveUntilStopped(process, 80, () => {
    requests++;
    if (!isMeasuring) process.after(USAGE_WINDOW_MS, reportUsage);
    isMeasuring = true;
    return { headers: { "Content-Type": "text/html; charset=UTF-8" }, body: "OK!" };
  });
};

/** An image with only one program. */
const singleProgramImage = (name: string, program: Program, idleServer?: IdleServer): Image => ({
  entrypoint: [`/${name}`],
  layer: folder({ [name]: executable(program) }),
  idleServer,
  isComplete: true,
});

const imageOnSystem = (system: Image["layer"], name: string, program: Program, idleServer?: IdleServer): Image => ({
  command: [name],
  idleServer,
  layer: mergeLayers(system, createProgramLayer({ [name]: program })),
});

const imageOnDebian = (name: string, program: Program, idleServer?: IdleServer): Image =>
  imageOnSystem(debianSystem("", {}, BUILD_TOOLS), name, program, idleServer);

const webServer = (port: number, more?: Partial<IdleServer>): IdleServer => ({ ports: [port], isWeb: true, ...more });

/** Source: contrib/for-demos/serve_hostname; agnhost has its own version. */
const serveHostname: Program = (process) =>
  serveUntilStopped(process, 9376, (_, { machine }) => createTextResponse(`${machine.hostname}\n`));

export const DEMOS: ImageCatalogue = {
  echoserver: () => imageOnSystem(alpineSystem(), "echoserver", echoserver, webServer(8080)),
  "hashicorp/http-echo": () => singleProgramImage("http-echo", httpEcho),
  "hello-app": (tag) =>
    imageOnSystem(
      alpineSystem(),
      "hello-app",
      helloApp(resolveVersion(tag, ["2.0.0", "1.0.0"])),
      webServer(8080, { stopCode: GO_SIGNAL_EXIT_CODE, variables: /^PORT$/ }),
    ),
  "hello-go-gke": () => imageOnDebian("hello", helloGo, webServer(80, { stopCode: GO_SIGNAL_EXIT_CODE })),
  // Its start is not deferred, because it declares its usage while it is idle too.
  "hpa-example": () => imageOnDebian("apache2-foreground", hpaExample),
  "kubernetes-bootcamp": (tag) => imageOnDebian("server.js", bootcamp(tag.replace(/^v/, "") || "1"), webServer(8080)),
  "node-hello": () => imageOnDebian("server.js", nodeHello, webServer(8080)),
  serve_hostname: () => singleProgramImage("serve_hostname", serveHostname, webServer(9376)),
  "traefik/whoami": () =>
    singleProgramImage("whoami", whoami, webServer(80, { stopCode: GO_SIGNAL_EXIT_CODE, variables: /^WHOAMI_/ })),
};
