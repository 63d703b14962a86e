import { describe, expect, it } from "vitest";
import { pollUntil } from "../../support/cluster.js";
import { heard, POD, served } from "./served.js";

const server = served();
const V5 = "v5.channel.k8s.io";
const V4 = "v4.channel.k8s.io";

const run = (pod: string, command: readonly string[], more = "stdout=true&stderr=true"): string =>
  `${POD}/${pod}/exec?${command.map((word) => `command=${encodeURIComponent(word)}`).join("&")}&${more}`;

/** Messages as `channel:text`, without those that are empty. */
const read = (messages: readonly Buffer[]): string[] =>
  messages.filter(({ length }) => length > 1).map((message) => `${message[0]}:${message.subarray(1)}`);

const success = '3:{"metadata":{},"status":"Success"}';
const failed = (why: string, code: number): string =>
  `3:{"metadata":{},"status":"Failure","message":"command terminated with non-zero exit code: ${why}","reason":"NonZeroExitCode","details":{"causes":[{"reason":"ExitCode","message":"${code}"}]}}`;
const broken = (why: string): string =>
  `3:${JSON.stringify({ metadata: {}, status: "Failure", message: `Internal error occurred: ${why}`, reason: "InternalError", details: { causes: [{ message: why }] }, code: 500 })}`;
const NO_PROGRAM =
  'error executing command in container: failed to exec in container: exec: "nothing": executable file not found in $PATH';

describe("exec: over WebSocket", () => {
  it.each([
    ["stdout and stderr", V5, ["both"], ["1:out", "2:err", success]],
    ["the exit code in v5", V5, ["exit", "3"], [failed("command terminated with exit code 3", 3)]],
    ["the exit code in v4", V4, ["exit", "3"], [failed("error executing command [exit 3], exit code 3", 3)]],
    [
      "the exit code in v1",
      "channel.k8s.io",
      ["exit", "3"],
      ["3:command terminated with non-zero exit code: error executing command [exit 3], exit code 3"],
    ],
    ["no success status in v1", "channel.k8s.io", ["echo", "a b"], ["1:a b\n"]],
    ["a start failure in v5", V5, ["nothing"], [broken(`Internal error occurred: ${NO_PROGRAM}`)]],
    ["a start failure in v4", V4, ["nothing"], [broken(NO_PROGRAM)]],
  ])("sends %s", async (_what, protocol, command, expected) => {
    const answer = await heard(server.socket(run("web", command), [protocol]));
    expect([answer.protocol, read(answer.messages)]).toEqual([protocol, expected]);
    // an empty first message signals that the connection is ready
    expect(answer.messages[0]).toEqual(Buffer.of(1));
  });

  it("prefers v5 and supports the base64 protocol", async () => {
    expect((await heard(server.socket(run("web", ["echo"]), [V4, V5]))).protocol).toBe(V5);
    const socket = server.socket(run("web", ["size"], "stdin=1&stdout=1&tty=1"), ["v4.base64.channel.k8s.io"]);
    socket.on("open", () => socket.send(`4${Buffer.from('{"Width":120,"Height":40}').toString("base64")}`));
    expect((await heard(socket)).messages.map(String)).toEqual([
      "1",
      `1${btoa("120x40")}`,
      `3${btoa(success.slice(2))}`,
    ]);
  });

  it("starts the command with the client's terminal size", async () => {
    const socket = server.socket(run("web", ["first size"], "stdout=1&tty=1"), [V5]);
    socket.on("open", () => socket.send(Buffer.from('\x04{"Width":120,"Height":40}')));
    expect(read((await heard(socket)).messages)).toEqual(["1:120x40", success]);
    // falls back to the default if the client sends no size
    expect(read((await heard(server.socket(run("web", ["first size"], "stdout=1&tty=1"), [V5]))).messages)).toEqual([
      "1:80x24",
      success,
    ]);
  });

  it("forwards stdin until the client closes the stream", async () => {
    const socket = server.socket(run("web", ["cat"], "stdin=true&stdout=true"), [V5]);
    socket.on("open", () => {
      for (const message of ["\0one", "\0", "\x07nobody", "\0two"]) socket.send(Buffer.from(message));
      socket.send(Buffer.of(255, 0));
    });
    const { messages } = await heard(socket);
    const text = read(messages).filter((message) => message.startsWith("1:"));
    expect(text.map((message) => message.slice(2)).join("")).toBe("onetwo");
    expect(read(messages).at(-1)).toBe(success);
  });

  it("drains stdin that arrives after the command has exited", async () => {
    const socket = server.socket(run("web", ["exit", "2"], "stdin=true&stdout=true"), [V5]);
    const sent: boolean[] = [];
    socket.on("open", () => {
      for (let i = 0; i < 50; i++) socket.send(Buffer.alloc(64 * 1024), (error) => sent.push(!error));
      socket.send(Buffer.of(255, 0), (error) => sent.push(!error));
    });
    expect(read((await heard(socket)).messages)).toEqual([failed("command terminated with exit code 2", 2)]);
    expect(sent).toEqual(Array(51).fill(true));
  });

  it("stops the command when the client disconnects", async () => {
    const socket = server.socket(run("web", ["wait"]), [V5]);
    socket.on("message", () => socket.terminate());
    await pollUntil(
      () => server.pods.left,
      (left) => left.includes("wait"),
    );
  });

  it("streams 20 MiB of output completely", async () => {
    const socket = server.socket(run("web", ["flood", "20"]), [V5]);
    const { messages } = await heard(socket);
    expect(messages.reduce((sum, { length }) => sum + Math.max(0, length - 1), 0)).toBe(
      20 * 1024 * 1024 + success.length - 2,
    );
  });
});

describe("attach: over WebSocket", () => {
  it("connects to the main process and does not report its exit code", async () => {
    const socket = server.socket(`${POD}/typed/attach?stdin=true&stdout=true&tty=true`, [V5]);
    socket.on("open", () => {
      socket.send(Buffer.from("\0you"));
      socket.send(Buffer.of(255, 0));
    });
    expect(read((await heard(socket)).messages)).toEqual(["1:hello ", "1:you", success]);
  });
});

describe("exec and attach: errors", () => {
  it.each([
    ["a request without an upgrade", "web/exec?command=ls&stdout=1", 400, "Upgrade request required"],
    ["an unknown container", "web/exec?container=x&command=ls", 400, "container x is not valid for pod web"],
    ["an unscheduled pod", "nowhere/exec?command=ls", 400, "pod nowhere does not have a host assigned"],
    ["a dry run", "web/exec?command=ls&dryRun=All", 400, "dryRun is not supported"],
    ["a missing pod", "none/attach", 404, 'pods "none" not found'],
  ])("rejects %s", async (_what, path, code, message) => {
    const { body } = await server.get(`${POD}/${path}`);
    expect([body.code, body.message]).toEqual([code, message]);
  });

  it.each([
    ["no streams", "web/exec?command=ls", [V5], 400, "you must specify at least 1 of stdin, stdout, stderr"],
    [
      "only stderr with a TTY",
      "web/exec?command=ls&stderr=1&tty=1",
      [V5],
      400,
      "you must specify at least 1 of stdin, stdout, stderr",
    ],
    [
      "exec into a container that is not running",
      "new/exec?command=ls&stdout=1",
      [V5],
      500,
      'container not found ("main")',
    ],
    [
      "attach to a container that is not running",
      "new/attach?stdout=1",
      [V4],
      500,
      "container main not found in pod new_default",
    ],
    [
      "stderr of a TTY container",
      "typed/attach?stdout=1&stderr=1",
      [V4],
      500,
      "rpc error: code = InvalidArgument desc = tty and stderr cannot both be true",
    ],
    ["an unknown protocol", "web/exec?command=ls&stdout=1", ["v6.channel.k8s.io"], 403, ""],
  ])("rejects an upgrade for %s", async (_what, path, protocols, code, text) => {
    expect((await heard(server.socket(`${POD}/${path}`, protocols))).refusal).toEqual({ code, text });
  });
});

describe("exec: authorization", () => {
  const grant = async (name: string, ...verbs: string[]): Promise<void> => {
    await server.pipeline.create(`roles/${name}`, {
      rules: [{ apiGroups: [""], resources: ["pods/exec", "pods/log"], verbs }],
    });
    const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name };
    await server.pipeline.create(`rolebindings/${name}`, {
      roleRef,
      subjects: [{ kind: "User", apiGroup: "rbac.authorization.k8s.io", name }],
    });
  };

  it("requires the create verb even for a GET", async () => {
    await grant("reader", "get");
    await grant("maker", "get", "create");
    const execAs = (user: string) =>
      heard(server.socket(run("web", ["echo"]), [V5], { authorization: `Bearer ${user}` }));
    expect((await execAs("maker")).protocol).toBe(V5);
    const { refusal } = await execAs("reader");
    expect([refusal?.code, JSON.parse(refusal?.text ?? "{}").message]).toEqual([403, 'pods "web" is forbidden: ']);
    expect(JSON.parse((await execAs("stranger")).refusal?.text ?? "{}").message).toContain(
      'User "stranger" cannot get resource "pods/exec"',
    );
    expect((await server.get(`${POD}/web/log`, { authorization: "Bearer reader" })).text).toBe("one\ntwo\n");
  });
});
