import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { inEnglish, say, withError } from "../../client/explanations/phrase.js";
import { type Cluster, startCluster } from "../../cluster/index.js";
import { selectEnd } from "../../diagnosis/evidence/log-excerpt.js";
import { foldLines } from "../../diagnosis/findings/folding.js";
import { policy, server } from "./network-support.js";
import { manifest, OPTIONS, pod, script, service, start } from "./support.js";

const ONCE = { restartPolicy: "Never" };
const SCRATCH = { volumes: [{ name: "v", emptyDir: {} }] };
const volumeMounts = [{ name: "v", mountPath: "/v" }];
const FAIL_ONCE = "[ -e /v/ran ] || { touch /v/ran; sleep 5; echo half done; exit 3; }";
const probe = { tcpSocket: { port: 80 } };

describe("the evidence in a report", () => {
  let cluster: Cluster;
  const why = async (name: string): Promise<string> => (await cluster.why(name)).text;
  const findings = async (name: string) => (await cluster.why(name)).findings ?? [];

  beforeAll(async () => {
    cluster = await startCluster({ ...OPTIONS, dnsPort: 0 });
    const login = 'redis-server --requirepass "$PW" & sleep 2; redis-cli -a example-one ping; wait';
    await cluster.apply([
      server(),
      service(),
      pod("again", { ...script(`${FAIL_ONCE}; sleep 9999`), volumeMounts }, SCRATCH),
      pod("init", script("sleep 9999"), {
        ...SCRATCH,
        initContainers: [{ name: "setup", ...script(FAIL_ONCE), volumeMounts }],
      }),
      pod(
        "slow",
        { ...script("echo migrating; sleep 99"), livenessProbe: probe, readinessProbe: probe },
        { terminationGracePeriodSeconds: 1 },
      ),
      pod("local", script("nc -z localhost 5432"), ONCE),
      pod("url", script("nc -z http://shop 80"), ONCE),
      pod("port", script("nc -z -w1 shop 81"), ONCE),
      pod("login", { ...script(login), image: "redis", env: [{ name: "PW", value: "example-one\n" }] }),
      manifest("v1", "ConfigMap", "conf", { data: { peer: "billing.default.svc" } }),
      pod(
        "mount",
        { ...script("sleep 9999"), volumeMounts },
        { volumes: [{ name: "v", configMap: { name: "conf" } }] },
      ),
      policy("out", "cut", "Egress"),
      {
        ...pod("cut", script("while :; do nc -z shop 80; sleep 9; done")),
        metadata: { name: "cut", labels: { app: "cut" } },
      },
    ]);
    await cluster.time?.advance(38_000);
  });
  afterAll(() => cluster.stop());

  it.each(["pod/again", "pod/init"])("has the last failure of %s, which is ready", async (name) => {
    const message = expect.stringMatching(/restarts: 1.*code 3.*it ran for [56] s/s);
    expect(await findings(name)).toMatchObject([{ severity: "note", code: "Restarted", message, log: ["half done"] }]);
  });

  it("has the time that a probe allowed, although the next run fails another probe", async () => {
    expect(await why("pod/slow")).toMatch(
      /was killed.*allows up to 30 s.*ran for \d+ s, and exited with code 137.*\| migrating/s,
    );
  });

  it.each([
    ["pod/local", "the connection to localhost on port 5432 failed: the pod itself does not listen"],
    ["pod/url", "the lookup of http://shop failed: it is a URL"],
    ["pod/login", "the value of PW in login ends with a newline"],
    ["service/shop", "in pod port: the connection to service shop on port 81 failed"],
  ])("says of %s: %s", async (name, text) => expect(await why(name)).toContain(text));

  it("names no field of the pod for a mistake in a ConfigMap", async () => {
    expect(await findings("pod/mount")).toMatchObject([{ code: "UnknownServiceName", field: "" }]);
  });

  it("notes dropped DNS queries until the policy is gone", async () => {
    const message = expect.stringContaining("networkpolicy out allows nothing");
    expect(await findings("pod/cut")).toMatchObject([{ severity: "note", code: "Refused", message }]);
    await cluster.delete("networkpolicy/out");
    expect(await findings("pod/cut")).toEqual([]);
  });
});

it("counts the minimum uptime from when the last workload became ready", async () => {
  const cluster = await start({ dnsPort: 0 });
  await cluster.apply([
    service(),
    server({
      command: ["sh", "-c", "sleep 8; exec nginx -g 'daemon off;'"],
      readinessProbe: { ...probe, periodSeconds: 1 },
    }),
    pod("client", script("until nc -z shop 80; do sleep 1; done; sleep 1.5; exit 1"), ONCE),
  ]);
  expect((await cluster.check({ minUptimeMs: 3000 })).findings).toMatchObject([{ code: "Failed" }]);
});

it("quotes the end of a log after its first errors, and marks the gaps", () => {
  expect(selectEnd("a\nb\nERROR: lock\nc\nd\ne\n\nf\n", 2)).toEqual(["…", "ERROR: lock", "…", "e", "f"]);
  expect(selectEnd("", 2)).toEqual([]);
});

it("counts the repeated lines of a log", () => {
  expect(foldLines("start\nrefused\nOK\r\nrefused\n\nOK\n")).toBe("start\n[2×] refused\n[2×] OK");
});

it.each(["(using password: NO)", '"password: NO"'])("does not begin a shortened error inside %s", (part) => {
  const error = `access denied for the user monitor at localhost ${part}, so the check of the engine failed`;
  expect(inEnglish(withError(say`it fails`, error).cause)).toMatch(/^it fails: access denied/);
});
