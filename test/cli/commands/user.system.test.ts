import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import { renderUserKubeconfig } from "../../../client/kubeconfig/index.js";
import { connect } from "../../../client/remote/cluster-api.js";
import { issueCa, issueCertificate } from "../../support/pki.js";
import { buildOnce, type Ended, mockube, run, type Started } from "../mockube.js";

let home: string;
let config: string;
let cluster: Started;
const others = issueCa("CN=others");
const here = (name: string): string => path.join(home, name);
const user = (...args: string[]): Promise<Ended> =>
  run(["user", "add", ...args], { cwd: home, env: { HOME: home, KUBECONFIG: config } });

/** The user name and groups that the server sees for a kubeconfig. */
async function whoIs(file: string): Promise<string> {
  const api = await connect(file);
  const { body } = await api.request("POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", {});
  const { username, groups } = body.status.userInfo;
  return `${username}: ${groups.join(" ")}; ${api.namespace}`;
}

describe("mockube user", () => {
  beforeAll(async () => {
    home = mkdtempSync(path.join(os.tmpdir(), "mockube-user-"));
    config = here("config");
    buildOnce();
    writeFileSync(here("ca.crt"), others.cert);
    writeFileSync(here("users.csv"), 'abc123,till,2,"guests,testers"\n');
    const known = ["--client-ca-file", here("ca.crt"), "--token-auth-file", here("users.csv")];
    cluster = mockube(
      ["up", ...known, "--memory", "--nodes", "0", "--port", "0", "--dns-port", "0", "--kubeconfig", config],
      { env: { HOME: home } },
    );
    await cluster.shows(/is ready[\s\S]*KUBECONFIG/);
  });
  afterAll(async () => {
    cluster.kill("SIGTERM");
    await cluster.ended;
    rmSync(home, { recursive: true, force: true });
  });

  it("writes a kubeconfig and lists the user's roles", async () => {
    const { code, stdout } = await user("jane", "--group", "developers", "-g", "ops", "-n", "shop");
    expect([code, stdout]).toEqual([
      0,
      expect.stringMatching(
        /^jane can log in until \d{4}-\d\d-\d\d \d\d:\d\d UTC: kubectl --kubeconfig jane.kubeconfig\njane has no permissions yet\. To grant some: kubectl create rolebinding developers --clusterrole=edit --group=developers\n$/,
      ),
    ]);
    expect(await whoIs(here("jane.kubeconfig"))).toBe("jane: ops developers system:authenticated; shop");
    expect(statSync(here("jane.kubeconfig")).mode & 0o777).toBe(0o600);
    const api = await connect(config);
    const binding = {
      metadata: { name: "ops" },
      roleRef: { kind: "ClusterRole", name: "view" },
      subjects: [{ kind: "Group", name: "ops" }],
    };
    expect(
      (await api.request("POST", "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings", binding)).code,
    ).toBe(201);
    expect((await user("jane", "-g", "ops")).stdout).toContain("jane has these roles: view in default\n");
  });

  it("binds a role in a namespace with --role", async () => {
    const add = () => user("rose", "--role", "edit", "-n", "kube-public");
    // a second time, too
    for (const { stdout } of [await add(), await add()])
      expect(stdout).toContain("rose has these roles: edit in kube-public\n");
    expect(
      (await (await connect(here("rose.kubeconfig"))).request("GET", "/api/v1/namespaces/kube-public/configmaps")).code,
    ).toBe(200);
  });

  it("writes to stdout, or merges into the cluster's kubeconfig without switching context", async () => {
    const { stdout, stderr } = await user("system:kube-scheduler", "-o", "-");
    expect(stderr).toContain("these roles: system:kube-scheduler, ");
    writeFileSync(here("printed"), stdout);
    expect(await whoIs(here("printed"))).toBe("system:kube-scheduler: system:authenticated; default");

    const before = readFileSync(config, "utf8");
    onTestFinished(() => writeFileSync(config, before));
    expect((await user("root", "-g", "system:masters", "--merge")).stdout).toMatch(
      /: kubectl --context root@mockube\nroot has full access\n$/,
    );
    expect(await whoIs(config)).toBe("admin: system:masters system:authenticated; default");
    writeFileSync(
      here("as-root"),
      readFileSync(config, "utf8").replace("current-context: mockube", "current-context: root@mockube"),
    );
    expect(await whoIs(here("as-root"))).toBe("root: system:masters system:authenticated; default");
    // kubectl does not look into this file by itself
    const elsewhere = await run(["user", "add", "eve", "--merge", "--kubeconfig", config], {
      cwd: home,
      env: { HOME: home, KUBECONFIG: here("as-root") },
    });
    expect(elsewhere.stdout).toContain(`: kubectl --kubeconfig ${config} --context eve@mockube\n`);
    expect((await run(["kubeconfig", "--remove", "--kubeconfig", here("as-root")])).stdout).toContain(
      "removed mockube, root@mockube from",
    );
  });

  it("requires an administrator", async () => {
    await user("anna");
    expect((await run(["user", "add", "otto", "--kubeconfig", "anna.kubeconfig"], { cwd: home })).stderr).toBe(
      'mockube: forbidden: User "anna" cannot post path "/mockube/users": choose the context of an administrator with `kubectl config use-context`\n',
    );
  });

  it("authenticates certificates from --client-ca-file", async () => {
    const { server, ca } = parse(readFileSync(config, "utf8")).clusters.map(
      ({ cluster: its }: { cluster: Record<string, string> }) => ({
        server: its.server,
        ca: Buffer.from(its["certificate-authority-data"] ?? "", "base64").toString(),
      }),
    )[0];
    writeFileSync(
      here("till"),
      renderUserKubeconfig({ server, ca }, { name: "till", ...issueCertificate("CN=till O=guests", {}, others) }),
    );
    expect(await whoIs(here("till"))).toBe("till: guests system:authenticated; default");
  });

  it("authenticates tokens from --token-auth-file", async () => {
    writeFileSync(here("token"), readFileSync(config, "utf8").replace(/token: .*/, "token: abc123"));
    expect(await whoIs(here("token"))).toBe("till: guests testers system:authenticated; default");
  });

  it.each<[string, string[], string]>([
    [
      "an existing output file",
      ["taken"],
      "taken.kubeconfig already exists with different content: choose another file with --output, or --merge",
    ],
    ["--merge with --output", ["x", "--merge", "-o", "y"], "--merge and --output cannot be used together"],
    ["an unknown role", ["x", "--role", "king"], 'clusterroles.rbac.authorization.k8s.io "king" not found'],
    ["an unknown namespace", ["x", "--role", "view", "-n", "nowhere"], 'namespaces "nowhere" not found'],
    ["an invalid duration", ["x", "--for", "soon"], 'time: invalid duration "soon"'],
  ])("rejects %s", async (_name, args, message) => {
    writeFileSync(here("taken.kubeconfig"), "mine");
    expect(await user(...args)).toEqual({ code: 1, stdout: "", stderr: `mockube: ${message}\n` });
    expect(readFileSync(here("taken.kubeconfig"), "utf8")).toBe("mine");
  });
});
