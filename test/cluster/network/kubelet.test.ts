import { connect as connectTls } from "node:tls";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { WebSocket } from "ws";
import type { ProgramContext } from "../../../simulation/modules/types.js";
import { SpdyClient, upgrade } from "../../server/streams/spdy/client.js";
import { pollUntil, startTestServer, type TestServer } from "../../support/cluster.js";

let server: TestServer;
let address: string;
/** A pod from which the test talks to others. */
let inside: ProgramContext;
const PROXY = "/api/v1/nodes/node-0/proxy";
const pod = (name: string, container: object) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name },
  spec: { nodeName: "node-0", containers: [{ name: "c", ...container }] },
});

beforeAll(async () => {
  const program = new Promise<ProgramContext>((resolve) => {
    const programs = {
      "example.com/inside": (process: ProgramContext["process"], own: ProgramContext) => {
        resolve(own);
        return process.until(new Promise<number>(() => {}));
      },
    };
    void startTestServer({ nodes: 2, environment: "none", programs }).then(async (testServer) => {
      server = testServer;
      await server.cluster.apply([
        pod("web", { image: "nginx" }),
        pod("inside", { image: "example.com/inside" }),
        {
          ...pod("away", { image: "nginx" }),
          spec: { nodeName: "node-1", containers: [{ name: "c", image: "nginx" }] },
        },
      ]);
    });
  });
  inside = await program;
  const { cluster } = server;
  for (const name of ["web", "inside", "away"]) await cluster.wait(`pod/${name}`, "ready");
  address = (await cluster.get("node/node-0")).status?.addresses?.[0]?.address ?? "";
});
afterAll(() => server.stop());

describe("kubelet streaming endpoints", () => {
  it.each([
    ["/run/default/web/c?cmd=hostname", 200, "web\n"],
    ["/run/default/web/c?cmd=true", 200, ""],
    [
      "/run/default/web/c?cmd=cat+/nope",
      500,
      "command 'cat /nope' exited with 1: cat: /nope: No such file or directory\n",
    ],
    [
      "/run/default/web/c?cmd=nope",
      500,
      'rpc error: code = Unknown desc = failed to exec in container: failed to start exec "ID": OCI runtime exec failed: exec failed: unable to start container process: exec: "nope": executable file not found in $PATH',
    ],
    ["/run/default/web/d?cmd=ls", 500, 'container not found ("d")'],
    ["/run/default/web/0-0/c?cmd=ls", 500, 'container not found ("c")'],
    ["/run/default/away/c?cmd=ls", 404, "pod does not exist"],
    ["/run/default/web", 404, "404: Page Not Found"],
    ["/exec/default/web/c", 400, "you must specify at least 1 of stdin, stdout, stderr"],
    ["/exec/default/away/c?output=1", 404, "pod does not exist"],
    ["/exec/default/web/d?output=1", 500, 'container not found ("d")'],
    ["/exec/default/web/c?output=1&command=ls", 500, "Upgrade request required\n"],
    ["/attach/default/web/d?output=1", 500, "container d not found in pod web_default"],
    ["/portForward/default/web/0-0", 404, "pod not found"],
    ["/portForward/default/web", 500, "Upgrade request required\n"],
  ])("answers POST %s with %i", async (path, code, text) => {
    const answer = await server.api.request("POST", PROXY + path);
    expect([answer.code, answer.text.replace(/"[0-9a-f]{64}"/, '"ID"')]).toEqual([code, text]);
  });

  it("accepts a form body at /run and rejects GET", async () => {
    const body = Buffer.from("cmd=echo a b");
    const { text } = await server.api.request("POST", `${PROXY}/run/default/web/c`, {
      body,
      type: "application/x-www-form-urlencoded",
    });
    expect(text).toBe("a b\n");
    expect((await server.api.request("GET", `${PROXY}/run/default/web/c?cmd=ls`)).code).toBe(405);
  });

  it("/portForward carries connections over SPDY", async () => {
    const { url, token, ca } = server.cluster;
    const headers = { authorization: `Bearer ${token}`, "x-stream-protocol-version": "portforward.k8s.io" };
    const { socket, text } = await upgrade(`${url}${PROXY}/portForward/default/web`, headers, ca);
    if (!socket) throw new Error(text);
    const client = new SpdyClient(socket);
    client.open({ streamtype: "error", port: "80", requestid: "0" }, true);
    const data = client.open({ streamtype: "data", port: "80", requestid: "0" });
    client.send(data, "GET / HTTP/1.0\r\n\r\n");
    await pollUntil(
      () => client.text(data),
      (heard) => heard.includes("Welcome to nginx!"),
    );
    client.socket.destroy();
  });
});

/** Opens a WebSocket from a pod to the kubelet. Returns the output by channel, or the body of an error response. */
async function talk(path: string, token: string, say = ""): Promise<string[]> {
  const wireToNode = await inside.connect(address, 10_250);
  const secure = connectTls({ socket: wireToNode, rejectUnauthorized: false });
  const socket = new WebSocket(`wss://${address}:10250${path}`, ["v4.channel.k8s.io"], {
    headers: { authorization: `Bearer ${token}` },
    createConnection: () => secure,
    // All output precedes the close frame. Over an in-process connection, no end of TLS follows it.
    ...{ closeTimeout: 1 },
  });
  const heard: string[] = [];
  return new Promise((resolve, reject) => {
    socket.on("open", () => say && socket.send(`\0${say}`));
    socket.on("message", (bytes: Buffer) => {
      const [channel = 0] = bytes;
      heard[channel] = (heard[channel] ?? "") + bytes.subarray(1);
    });
    socket.on("close", () => resolve(heard));
    socket.on("error", reject);
    socket.on(
      "unexpected-response",
      (_, answer) => void answer.toArray().then((chunks) => resolve([Buffer.concat(chunks).toString()])),
    );
  });
}

describe("kubelet access from pods", () => {
  it("runs exec for an authorized client", async () => {
    const { token } = server.cluster;
    const [, out, error, end] = await talk(
      "/exec/default/web/c?output=1&error=1&command=sh&command=-c&command=hostname;ls /nope",
      token,
    );
    expect([out, error]).toEqual(["web\n", "ls: cannot access '/nope': No such file or directory\n"]);
    expect(JSON.parse(end as string)).toMatchObject({
      status: "Failure",
      details: { causes: [{ reason: "ExitCode", message: "2" }] },
    });
    const [, echoed] = await talk("/exec/default/web/c?input=1&output=1&command=head&command=-n1", token, "hello\n");
    expect(echoed).toBe("hello\n");
  });

  it("delegates authentication and authorization to the API server", async () => {
    const { cluster } = server;
    const path = "/exec/default/web/c?output=1&command=ls";
    expect(await talk(path, "nobody's")).toEqual(["Unauthorized"]);
    const { stdout: token } = await cluster.exec("pod/web", [
      "cat",
      "/var/run/secrets/kubernetes.io/serviceaccount/token",
    ]);
    expect(await talk(path, token)).toEqual([
      "Forbidden (user=system:serviceaccount:default:default, verb=get, resource=nodes, subresource(s)=[proxy])\n",
    ]);
    const about = { apiVersion: "rbac.authorization.k8s.io/v1", metadata: { name: "kubelets" } };
    await cluster.apply([
      { ...about, kind: "ClusterRole", rules: [{ apiGroups: [""], resources: ["nodes/proxy"], verbs: ["get"] }] },
      {
        ...about,
        kind: "ClusterRoleBinding",
        roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "kubelets" },
        subjects: [{ kind: "ServiceAccount", name: "default", namespace: "default" }],
      },
    ]);
    expect((await talk(path, token))[1]).toContain("docker-entrypoint.sh\n");
  });
});
