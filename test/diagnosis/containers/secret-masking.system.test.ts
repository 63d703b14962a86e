import { describe, expect, it } from "vitest";
import { random } from "../../simulation/random.js";
import { server } from "../network-support.js";
import { check, job, manifest, pod, script, secretVariable, service, start } from "../support.js";

const secret = (value: string) =>
  manifest("v1", "Secret", "token", { stringData: { value, word: "container", short: "in" } });
const TOKEN = secretVariable("token", "value");
const READ = { command: ["sh", "-ec", "cat $TOKEN"] };

describe("Secret values in findings", () => {
  it.each<[string, object, string, string?]>([
    ["a log", script("echo login $TOKEN failed; exit 1"), "login *** failed"],
    ["a log with part of a value", script('echo "$TOKEN" | tail -2; exit 1'), '["***"]', "first\nhunter2\n"],
    ["a log of an unquoted variable", script("echo $TOKEN; exit 1"), '["***"]', "two  spaces"],
    [
      "an error about a part of a URL",
      { image: "postgres:17", command: ["psql", "postgres://me:$(TOKEN)@db/app"] },
      "***",
      "hunter2/x",
    ],
    [
      "a note about the first word of a value",
      { command: ["sh", "-c", "$TOKEN"] },
      "*** in container main",
      "hunter2 x",
    ],
    ["a note", READ, "/*** in container main"],
    ["a truncated note", READ, "/*** in container main", "hunter2/x".repeat(50)],
    [
      "a truncated note that also has the start of the value elsewhere",
      { command: ["sh", "-ec", "cat a-prefix-of-all-tokens-$TOKEN"] },
      "tokens-*** in container main",
      `a-prefix-of-all-tokens/${"hunter2/x".repeat(50)}`,
    ],
    ["an overridden failure", { command: ["sh", "-c", `tool; : \${URL:?not $TOKEN}`] }, "URL: not ***"],
    [
      "a probe's command, whose line breaks stay visible",
      { ...script("sleep 999"), readinessProbe: { exec: { command: ["sh", "-c", "a=hunter2\n  false\n"] } } },
      String.raw`exec sh -c a=***\\nfalse`,
    ],
    ["a start error", { image: "busybox", command: ["$(TOKEN)"] }, "***"],
    [
      "a probe's output",
      {
        ...script("sleep 999"),
        livenessProbe: { periodSeconds: 1, exec: { command: ["sh", "-c", "echo $TOKEN; false"] } },
      },
      "): ***",
    ],
  ])("masks them in %s", async (_, container, expected, value = "hunter2") => {
    const cluster = await start();
    await cluster.apply([secret(value), pod("app", { ...container, ...TOKEN })]);
    const output = JSON.stringify([await check(cluster, "within=5s"), await cluster.why("pod/app")]);
    expect(output).toContain(expected);
    expect(output).not.toContain("hunter2");
  });

  it.each([
    ["postgres", "shop-postgresql"],
    ["release7", "release7-db.store"],
    ["postgres://me:hunter2@shop-db/app", "shop-db"],
  ])("masks %s, but not the name %s that the spec shows", async (value, host) => {
    const cluster = await start({ dnsPort: 0 });
    const client = script(`nc -z ${host} 5432; echo "error: ${host} for $TOKEN, x-$TOKEN"; exit 1`);
    await cluster.apply([secret(value), pod("app", { ...client, ...TOKEN })]);
    await cluster.time?.advance(5000);
    const { text } = await cluster.why("pod/app");
    expect(text).toContain(`the lookup of ${host} failed`);
    expect(text).toContain(`error: ${host} for ***, x-***`);
  });

  const API =
    'curl -fk -H "Authorization: Bearer $(cat /var/run/secrets/kubernetes.io/serviceaccount/token)" https://kubernetes.default.svc';
  it.each([
    ["namespace", `${API}/api/v1/namespaces/$TOKEN/pods`, "list pods in namespace ***"],
    ["resource", `${API}/apis/$TOKEN/v1/$TOKEN/a/$TOKEN`, "get ***.***/*** a"],
    ["method", "sleep 3; curl -f -X $TOKEN http://shop/a", "answered *** http://shop/a"],
  ])("masks them in the %s of a request", async (_, line, expected) => {
    const cluster = await start({ dnsPort: 0 });
    await cluster.apply([secret("Swordfish"), server(), service()]);
    await cluster.time?.advance(10_000);
    await cluster.apply([pod("app", { ...script(line), image: "curlimages/curl", ...TOKEN })]);
    await cluster.time?.advance(5000);
    const report = async () => JSON.stringify([await check(cluster, "within=0"), await cluster.why("pod/app")]);
    await expect.poll(report, { timeout: 10_000 }).toContain(expected);
    expect(await report()).not.toMatch(/swordfish/i);
  });

  it("masks them in the kubelet's error about a container's configuration", async () => {
    const cluster = await start();
    const volumeMounts = [{ name: "data", mountPath: "/data", subPathExpr: "$(TOKEN)" }];
    const volumes = [{ name: "data", emptyDir: {} }];
    await cluster.apply([secret("../swordfish"), pod("app", { ...TOKEN, volumeMounts }, { volumes })]);
    const output = JSON.stringify([await check(cluster, "within=5s"), await cluster.why("pod/app")]);
    expect(output).toContain("its container is in CreateContainerConfigError: unable to provision SubPath `***`");
    expect(output).not.toContain("swordfish");
  });

  it("masks them after a Helm hook and its Secret are deleted", async () => {
    const cluster = await start();
    const metadata = { name: "hook", annotations: { "helm.sh/hook": "pre-install" } };
    await cluster.apply([secret("hunter2"), { ...job("hook", { ...READ, ...TOKEN }), metadata }]);
    await check(cluster);
    for (const object of ["job/hook", "secret/token"]) await cluster.delete(object);
    const output = JSON.stringify(await check(cluster));
    expect(output).toContain("/*** in container main");
    expect(output).not.toContain("hunter2");
  });
});

describe("generated Secret values", () => {
  /** The characters between the words of a value, grouped by what rewrites them. */
  const SEPARATORS = [
    ["%2B", "%2F", "+"],
    ["\t", "  ", "%"],
    ["'", '"', "\\"],
    ["//", "/./", "/"],
    ["{", "?", "#"],
    ["é", "\u001b", " "],
  ];
  const probing = (text: string) => ({
    ...script("sleep 999"),
    readinessProbe: { exec: { command: ["sh", "-c", text] } },
  });
  /** Each kind of evidence. The padding moves the value across the lengths at which evidence is shortened. */
  const containersWith = (padding: string): object[] => [
    script(`wget -qO- "http://shop/${padding}$TOKEN"`),
    script(`echo "error ${padding}$TOKEN"; exit 1`),
    script(`cat "/${padding}$TOKEN"`),
    script(`echo >"/${padding}$TOKEN"`),
    script(`echo "${padding}$TOKEN" >/dev/termination-log; exit 1`),
    script('nc -z "x$TOKEN" 80'),
    script('set -x; false "$TOKEN"'),
    { image: "debian", command: ["bash", "-xc", 'false "$TOKEN"'] },
    { image: "busybox", command: [`/${padding}$(TOKEN)`] },
    { command: ["sh", "-ec", `cat "/${padding}$TOKEN"`] },
    { command: ["sh", "-c", `tool; : "\${URL:?${padding}$TOKEN}"`] },
    { image: "postgres:17", command: ["psql", "-h", "sql", "-U", "$(TOKEN)", "-c", "select 1"] },
    probing(`echo "${padding}$TOKEN"; false`),
    { ...script("sleep 999"), lifecycle: { postStart: { exec: { command: ["sh", "-c", 'echo "$TOKEN"; false'] } } } },
  ];
  const DATABASE = [
    {
      ...pod("sql", { image: "postgres:17", env: [{ name: "POSTGRES_HOST_AUTH_METHOD", value: "trust" }] }),
      metadata: { name: "sql", labels: { app: "sql" } },
    },
    { ...service({ port: 5432 }, { selector: { app: "sql" } }), metadata: { name: "sql" } },
  ];

  it.each([...SEPARATORS.entries()])("hides value %i, with %j", async (seed, separators) => {
    const below = random(seed + 1);
    const pick = <T>(items: ArrayLike<T>): T => items[below(items.length)];
    // Generated names have no vowels, so nothing else in a report looks like these words.
    const word = () => `${pick("QZ")}o${pick("qxJ")}U${pick("2468")}${pick("kW")}`;
    const value = word() + separators.map((separator) => separator + word()).join("");
    const containers = ["x", "p/".repeat(pick([114, 121, 139, 144]))].flatMap(containersWith);
    const cluster = await start({ dnsPort: 0 });
    await cluster.apply([
      manifest("v1", "Secret", "token", { stringData: { value } }),
      server(),
      service(),
      ...DATABASE,
    ]);
    await cluster.time?.advance(10_000);
    await cluster.apply(containers.map((container, i) => pod(`app-${i}`, { ...container, ...TOKEN })));
    await cluster.time?.advance(5000);

    const explanations = await Promise.all(containers.map((_, i) => cluster.why(`pod/app-${i}`)));
    const output = JSON.stringify([await check(cluster, "within=0"), explanations]);
    expect(output).toContain("***");
    expect([...new Set(output.match(/.{0,30}[qz]o[qxj]u.{0,30}/gi))]).toEqual([]);
  });
});
