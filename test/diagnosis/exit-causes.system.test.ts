import { describe, expect, it } from "vitest";
import type { Finding } from "../../cluster/index.js";
import { random } from "../simulation/random.js";
import { server } from "./network-support.js";
import { job, type Manifest, pod, problems, script, service, start } from "./support.js";

type Findings = (Finding | undefined)[];

/** Runs the workloads side by side. The returned function lets time pass, and gives the finding of each. */
async function launch(workloads: readonly Manifest[]): Promise<() => Promise<Findings>> {
  const cluster = await start({ dnsPort: 0 });
  await cluster.apply([server(), service()]);
  await cluster.time?.advance(5000);
  await cluster.apply([...workloads]);
  return async () => {
    await cluster.time?.advance(25_000);
    const findings = await problems(cluster, "within=0");
    return workloads.map(({ metadata }) => findings.find(({ object }) => object.name === metadata.name));
  };
}

const play = async (workloads: readonly Manifest[]): Promise<Findings> => (await launch(workloads))();

// In these scripts, FAIL is the operation that fails, and @ is a place where other commands change nothing.
const CAUSED = [
  "@ FAIL",
  "set -e; @ FAIL; echo unreachable",
  "@ FAIL || { @ echo failed; @ exit 1; }",
  "@ FAIL || exit",
  "@ FAIL && echo done",
  "@ ! FAIL && echo failed && exit 1",
  "if ! FAIL; then @ exit 2; fi",
  "if FAIL; then :; else @ exit 2; fi",
  "die() { @ exit 1; }; @ FAIL || die",
  "set -e; get() { @ FAIL || { @ return 4; }; }; get; echo unreachable",
  "set -o pipefail; @ FAIL | cat",
  "@ echo | FAIL",
  "set -e; text=$(@ FAIL); echo unreachable",
  "(@ FAIL) || (@ false)",
  "FAIL; code=$?; @ exit $code",
  "FAIL; if [ $? -ne 0 ]; then @ exit 1; fi",
  "FAIL; case $? in 0) ;; *) @ exit 1 ;; esac",
  "set -e; trap '@ echo cleanup' EXIT; FAIL",
  "FAIL & pid=$!; @ wait $pid",
  "sh -c '@ FAIL' || exit 1",
  "n=0; until FAIL; do @ n=$((n + 1)); [ $n -lt 2 ] || exit 1; done",
  "timeout 9 sh -c 'until FAIL; do @ sleep 4; done'",
  "for n in 1 2; do FAIL || { @ [ $n = 2 ] && exit 1; }; done",
  "FAIL || { [ -f /log ] && cat /log; expr 0; @ exit 1; }",
  "nc -z noise 80 || { @ FAIL || exit 4; }",
  // These are still waiting.
  "@ until FAIL; do @ sleep 30; done",
  "while ! FAIL; do @ sleep 30; done",
  "while :; do @ FAIL && break; @ sleep 30; done",
  "while :; do if FAIL; then exit 0; fi; @ sleep 30; done",
  "until FAIL | grep -q up; do @ sleep 30; done",
  'until [ "$(FAIL)" = up ]; do @ sleep 30; done',
];
const NOT_CAUSED = [
  "FAIL; @ exit 1",
  'FAIL || true; @ [ -n "$URL" ] || { @ exit 3; }',
  "FAIL || { @ echo ignored; }; exit 1",
  "if ! FAIL; then @ echo ignored; fi; false",
  "if FAIL; then :; fi && exit 1",
  'if FAIL; then :; elif [ -z "$URL" ]; then @ exit 1; fi',
  "FAIL || { @ expr 0; }",
  "@ FAIL | false",
  "FAIL; code=$?; @ code=3; exit $code",
  "FAIL & wait; @ exit 1",
  "FAIL\nfi",
  "set -u; FAIL || echo $UNSET",
  "build() { @ expr 0 || { @ exit 4; }; }; FAIL || build",
  "if ! FAIL; then if [ ! -f /built ]; then @ exit 4; fi; fi",
  "FAIL || { expr 0; code=$?; @ exit $code; }",
  "for f in a; do FAIL || { [ -f /$f ] || exit 4; }; done",
  // These are still running.
  "FAIL || until [ -f /go ]; do @ sleep 30; done",
  "FAIL; @ sleep 9999",
  "until [ -f /go ]; do FAIL; @ sleep 30; done",
  "until FAIL; do sleep 30; done & @ sleep 9999",
  "until FAIL; do @ break; done; sleep 9999",
];
const OPERATIONS = ["nc -z culprit 80", "wget -qO- shop/culprit", "cat /culprit", "touch /culprit/a 2>/dev/null"];
const NOISE = [
  "",
  "sleep 3;",
  "nc -z noise 80 || true;",
  "wget -qO- shop/noise || echo ignored;",
  "if cat /noise; then :; fi;",
  "nc -z shop 80;",
  ': "$(nc -z noise 80)";',
  "nc -z noise 80 &",
  // More than the kubelet's record holds.
  "for i in 1 2 3 4 5 6 7 8 9; do cat /noise$i || :; done;",
];

describe("the cause of a script's failure", () => {
  const seeds = process.env.MOCKUBE_SEED ? [Number(process.env.MOCKUBE_SEED)] : [0, 1, 2, 3];

  it.each(seeds)("does not change with ignored failures and delays (seed %i)", async (seed) => {
    const below = random(seed);
    const noise = () => (seed === 0 ? "" : `${NOISE[below(NOISE.length)]} ${NOISE[below(NOISE.length)]}`);
    const texts = [...CAUSED, ...NOT_CAUSED].map((template, i) =>
      template.replace("FAIL", OPERATIONS[(seed + i) % OPERATIONS.length]).replaceAll("@", noise),
    );
    const advance = await launch(texts.map((text, i) => job(`job-${i}`, script(text))));
    const blamedIn = (finding?: Finding) => finding && (/^.*(culprit|noise)/.exec(finding.message)?.[1] ?? "nothing");
    // On a busy machine, the clock does not wait for all of these programs.
    await expect
      .poll(async () => (await advance()).map((finding, i) => `${texts[i]}: ${blamedIn(finding)}`), { timeout: 90_000 })
      .toEqual(texts.map((text, i) => `${text}: ${i < CAUSED.length ? "culprit" : "nothing"}`));
  });

  it("passes through bash's own constructs", async () => {
    const texts = [
      "trap 'exit 7' ERR; cat /culprit; echo unreachable",
      "f() { cat /culprit; local code=$?; ((code == 0)) || exit 1; }; f",
      "cat /culprit; [[ $? == 0 ]] || exit 1",
      "until (: </dev/tcp/culprit/80); do sleep 9; done",
    ];
    const findings = await play(
      texts.map((text, i) => job(`job-${i}`, { image: "debian", command: ["bash", "-c", text] })),
    );
    expect(findings.map((finding) => finding?.message)).toEqual(texts.map(() => expect.stringMatching(/^.*culprit/)));
  });

  it("is not that of an earlier run", async () => {
    const text = "[ -f /state/ran ] && exit 3; touch /state/ran; nc -z culprit 80";
    const container = { ...script(text), volumeMounts: [{ name: "state", mountPath: "/state" }] };
    const [finding] = await play([pod("app", container, { volumes: [{ name: "state", emptyDir: {} }] })]);
    expect(finding?.message).toMatch(/^container main of app exited with code 3/);
  });

  it("is not a refusal that the program has got past", async () => {
    const findings = await play([
      job("loop", script("until nc -z localhost 81 && sleep 9999; do httpd -p 81; sleep 1; done")),
      job("curl", { image: "curlimages/curl", command: ["curl", "-o", "/out/a", "shop/missing"] }),
    ]);
    expect(findings.map((finding) => finding?.message.split("\n")[0])).toEqual([
      expect.stringContaining("has not finished"),
      expect.stringContaining("cannot use /out/a"),
    ]);
  });

  it("leaves the other failures of a running Job in the report", async () => {
    const [finding] = await play([job("app", script("nc -z other 80; sleep 9999"))]);
    expect(finding?.message).toContain("\nalso seen: the lookup of other failed");
  });

  it("determines the field, or leaves it empty", async () => {
    const readinessProbe = { tcpSocket: { port: 81 } };
    const waiting = (host: string) => ({ ...script(`until nc -z ${host} 80; do sleep 9; done`), readinessProbe });
    const findings = await play([pod("host", waiting("shop"), { hostNetwork: true }), pod("app", waiting("nowhere"))]);
    expect(findings).toMatchObject([{ field: "spec.dnsPolicy" }, { field: "" }]);
  });
});

describe("a denied operation", () => {
  const USER = { runAsUser: 7 };
  const volumes = [{ name: "data", hostPath: { path: "/srv/data" } }];
  const POSTGRES_ENV = [
    { name: "POSTGRES_PASSWORD", value: "x" },
    { name: "PGDATA", value: "/data" },
  ];
  const CASES: [container: object, securityContext: object, message: RegExp][] = [
    [script("chown -R 9 /data"), { capabilities: { drop: ["ALL"] } }, /as root, but .* lacks the capability CHOWN/],
    [script("chown 9 /data"), USER, /capability CHOWN, which the program lacks as user 7/],
    [script("chmod 700 /data"), USER, /runs as user 7, and \/data belongs to 0:0/],
    [script("mkdir -m 0 /tmp/a; cat /tmp/a/b"), USER, /\/tmp\/a belongs to 7:0 with mode 0000/],
    [script("mkdir -p /var/a/b"), { readOnlyRootFilesystem: true }, /readOnlyRootFilesystem: true/],
    [script("mount -t tmpfs none /tmp"), {}, /capability SYS_ADMIN/],
    [{ image: "nginx" }, USER, /runs as user 7, and \/var\/cache\/nginx belongs/],
    [{ image: "postgres:17", env: POSTGRES_ENV }, USER, /runs as user 7, and \/data belongs/],
    [{ image: "redis:7", args: ["--appendonly", "yes"] }, USER, /fsGroup does not apply to a hostPath/],
  ];

  it("heads the finding, with the kernel's reason", async () => {
    const volumeMounts = [{ name: "data", mountPath: "/data" }];
    const jobs = CASES.map(([container, securityContext], i) =>
      job(`job-${i}`, { ...container, securityContext, volumeMounts }, { volumes }),
    );
    const messages = (await play(jobs)).map((finding) => finding?.message);
    expect(messages).toEqual(CASES.map(([, , message]) => expect.stringMatching(message)));
    expect(messages.join()).not.toContain("also seen");
  });
});
