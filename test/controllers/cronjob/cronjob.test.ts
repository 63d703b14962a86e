import { describe, expect, it } from "vitest";
import { parseSchedule } from "../../../api/kinds/batch/cronjob/schedule.js";
import { loadLocation, UTC } from "../../../api/machinery/time-zone.js";
import { type CronJob, JOBS, type Job } from "../../../client/api.js";
import { formatTimestamp } from "../../../client/helpers/time.js";
import { cronJobController } from "../../../controllers/cronjob/index.js";
import { type CronJobSync, startJob } from "../../../controllers/cronjob/job-control.js";
import {
  buildJob,
  findJobsOverLimit,
  msUntilNextStart,
  planCronJob,
  referenceTo,
  UnschedulableError,
} from "../../../controllers/cronjob/plan.js";
import { FakeCluster } from "../support/fake.js";
import { cronJob, job } from "../support/objects.js";

const MINUTE = 60_000;
/** Created at midnight. */
const T0 = Date.UTC(2024, 0, 1);
const buildCronJob = (spec: Partial<CronJob["spec"]> = {}): CronJob => {
  const object = cronJob(spec);
  return { ...object, metadata: { ...object.metadata, creationTimestamp: formatTimestamp(T0) } };
};
const every5 = parseSchedule("*/5 * * * *");
const decision = (spec: Partial<CronJob["spec"]>, status: CronJob["status"], minutes: number) => {
  const {
    scheduledAt: at,
    action,
    hasTooManyMissedStarts: tooMany,
  } = planCronJob(buildCronJob(spec), status ?? {}, every5, T0 + minutes * MINUTE);
  return [at === undefined ? undefined : (at - T0) / MINUTE, action, tooMany];
};
const active = (...names: string[]) =>
  names.map((name) => ({ kind: "Job", apiVersion: "batch/v1", namespace: "default", name, uid: `uid-${name}` }));

describe("CronJob scheduling", () => {
  it.each<[string, Partial<CronJob["spec"]>, CronJob["status"], number, unknown[]]>([
    ["starts no Job before the first scheduled time", {}, {}, 4, [undefined, "none", false]],
    ["starts a Job at the first scheduled time", {}, {}, 5, [5, "start", false]],
    [
      "does not start a scheduled run twice",
      {},
      { lastScheduleTime: formatTimestamp(T0 + 5 * MINUTE) },
      6,
      [undefined, "none", false],
    ],
    ["starts only the latest missed run", {}, {}, 19, [15, "start", false]],
    ["reports more than 100 missed runs", {}, {}, 5 * 102, [510, "start", true]],
    ["skips a run past startingDeadlineSeconds", { startingDeadlineSeconds: 30 }, {}, 6, [undefined, "none", false]],
    [
      "skips a run exactly at startingDeadlineSeconds",
      { startingDeadlineSeconds: 60 },
      {},
      6,
      [undefined, "none", false],
    ],
    ["starts a run within startingDeadlineSeconds", { startingDeadlineSeconds: 61 }, {}, 6, [5, "start", false]],
    [
      "blocks a concurrent run with Forbid",
      { concurrencyPolicy: "Forbid" },
      { active: active("cj-1") },
      5,
      [5, "blocked", false],
    ],
    [
      "starts a concurrent run with Allow",
      { concurrencyPolicy: "Allow" },
      { active: active("cj-1") },
      5,
      [5, "start", false],
    ],
    ["skips a run whose Job is already active", {}, { active: active(`cj-${T0 / MINUTE + 5}`) }, 5, [5, "none", false]],
  ])("%s", (_, spec, status, minutes, want) => expect(decision(spec, status, minutes)).toEqual(want));
  it("requeues 100 ms after the next scheduled time", () => {
    const wait = (status: CronJob["status"], minutes: number) =>
      msUntilNextStart(buildCronJob(), status ?? {}, every5, T0 + minutes * MINUTE);
    expect([wait({}, 1), wait({}, 6), wait({ lastScheduleTime: formatTimestamp(T0 + 5 * MINUTE) }, 6)]).toEqual(
      [4, 4, 4].map((m) => m * MINUTE + 100),
    );
  });
  it("throws for an impossible date, and does not requeue", () => {
    const never = parseSchedule("0 0 31 2 *");
    expect(() => planCronJob(buildCronJob(), {}, never, T0)).toThrow(UnschedulableError);
    expect(msUntilNextStart(buildCronJob(), {}, never, T0)).toBe(Number.POSITIVE_INFINITY);
  });
  it("counts @every from lastScheduleTime", () => {
    const status = { lastScheduleTime: formatTimestamp(T0 + 7_000) };
    expect(planCronJob(buildCronJob(), status, parseSchedule("@every 90s"), T0 + 400_000).scheduledAt).toBe(
      T0 + 7_000 + 360_000,
    );
  });
  it("builds the Job from the template, with an owner reference and the scheduled timestamp", () => {
    const of = buildJob(buildCronJob({ timeZone: "Asia/Kolkata" }), T0, loadLocation("Asia/Kolkata"));
    expect(of.metadata).toEqual({
      name: `cj-${T0 / MINUTE}`,
      labels: { from: "cj" },
      annotations: { note: "x", "batch.kubernetes.io/cronjob-scheduled-timestamp": "2024-01-01T05:30:00+05:30" },
      ownerReferences: [
        {
          apiVersion: "batch/v1",
          kind: "CronJob",
          name: "cj",
          uid: "uid-cj",
          controller: true,
          blockOwnerDeletion: true,
        },
      ],
    });
    expect(of.spec).toEqual(buildCronJob().spec.jobTemplate.spec);
    expect(
      buildJob(buildCronJob(), T0, UTC).metadata.annotations?.["batch.kubernetes.io/cronjob-scheduled-timestamp"],
    ).toBe("2024-01-01T00:00:00Z");
  });
  it("deletes the oldest finished Jobs beyond the history limits", () => {
    const ended = (name: string, type: string, start: number): Job => ({
      ...job({}, name),
      status: { startTime: formatTimestamp(T0 + start), conditions: [{ type, status: "True" }] },
    });
    const jobs = [
      ended("c", "Complete", 3000),
      ended("a", "Complete", 1000),
      ended("b", "Complete", 2000),
      ended("x", "Failed", 1000),
      job({}, "runs"),
    ];
    const names = (spec: Partial<CronJob["spec"]>) =>
      findJobsOverLimit(buildCronJob(spec), jobs).map((j) => j.metadata.name);
    expect(names({ successfulJobsHistoryLimit: 1, failedJobsHistoryLimit: 1 })).toEqual(["a", "b"]);
    expect(names({ successfulJobsHistoryLimit: undefined, failedJobsHistoryLimit: 0 })).toEqual(["x"]);
  });
});

async function started(spec: Partial<CronJob["spec"]> = {}): Promise<FakeCluster> {
  const cluster = new FakeCluster();
  cluster.start(cronJobController);
  cluster.add("cronjobs", cronJob(spec));
  await cluster.settle();
  return cluster;
}
const status = (cluster: FakeCluster): CronJob["status"] => cluster.get<CronJob>("cronjobs", "cj")?.status;
async function pass(cluster: FakeCluster, minutes: number): Promise<void> {
  for (let i = 0; i < minutes; i++) {
    cluster.clock.advance(MINUTE);
    await cluster.settle();
  }
}
async function end(cluster: FakeCluster, name: string, type: "Complete" | "Failed"): Promise<void> {
  const at = formatTimestamp(cluster.clock.now());
  cluster.patch("jobs", name, {
    status: {
      startTime: at,
      ...(type === "Complete" ? { completionTime: at } : {}),
      conditions: [{ type, status: "True" }],
    },
  });
  await cluster.settle();
}

describe("CronJob controller", () => {
  it("creates a Job each minute, tracks it in the status and prunes the history", async () => {
    const cluster = await started({ successfulJobsHistoryLimit: 1 });
    expect([cluster.names("jobs"), status(cluster)]).toEqual([[], undefined]);
    cluster.clock.advance(MINUTE + 100);
    await cluster.settle();
    const [first] = cluster.names("jobs") as [string];
    expect(first).toBe(`cj-${T0 / MINUTE + 1}`);
    expect(status(cluster)).toMatchObject({
      active: [{ kind: "Job", apiVersion: "batch/v1", name: first }],
      lastScheduleTime: "2024-01-01T00:01:00Z",
    });
    await end(cluster, first, "Complete");
    expect(status(cluster)).toEqual({
      lastScheduleTime: "2024-01-01T00:01:00Z",
      lastSuccessfulTime: "2024-01-01T00:01:00Z",
    });
    await pass(cluster, 1);
    await end(cluster, cluster.names("jobs")[1] as string, "Complete");
    expect(cluster.names("jobs")).toEqual([`cj-${T0 / MINUTE + 2}`]);
    expect(cluster.events("cj")).toEqual([
      `Normal SuccessfulCreate Created job ${first}`,
      `Normal SawCompletedJob Saw completed job: ${first}, condition: Complete`,
      `Normal SuccessfulCreate Created job cj-${T0 / MINUTE + 2}`,
      `Normal SuccessfulDelete Deleted job ${first}`,
      `Normal SawCompletedJob Saw completed job: cj-${T0 / MINUTE + 2}, condition: Complete`,
    ]);
  });
  it.each([
    ["Allow", 3],
    ["Forbid", 1],
    ["Replace", 1],
  ])("applies concurrencyPolicy %s, leaving %i of 3 Jobs active", async (concurrencyPolicy, running) => {
    const cluster = await started({ concurrencyPolicy });
    cluster.clock.advance(100);
    await pass(cluster, 3);
    expect([cluster.names("jobs").length, status(cluster)?.active?.length]).toEqual([running, running]);
    const last = `cj-${T0 / MINUTE + (concurrencyPolicy === "Forbid" ? 1 : 3)}`;
    expect(cluster.names("jobs").at(-1)).toBe(last);
    if (concurrencyPolicy === "Forbid")
      expect(cluster.events("cj").some((e) => e.startsWith("Normal JobAlreadyActive"))).toBe(true);
  });
  it("creates no Jobs while suspended, and catches up when resumed", async () => {
    const cluster = await started({ suspend: true });
    await pass(cluster, 2);
    expect(cluster.names("jobs")).toEqual([]);
    cluster.patch("cronjobs", "cj", { spec: { suspend: false } });
    await cluster.settle();
    expect(cluster.names("jobs")).toEqual([`cj-${T0 / MINUTE + 2}`]);
  });
  it("requeues when the schedule changes", async () => {
    const cluster = await started({ schedule: "0 0 1 1 *" });
    cluster.patch("cronjobs", "cj", { spec: { schedule: "*/2 * * * *" } });
    await cluster.settle();
    expect(cluster.names("jobs")).toEqual([]);
    cluster.clock.advance(2 * MINUTE + 100);
    await cluster.settle();
    expect(cluster.names("jobs")).toEqual([`cj-${T0 / MINUTE + 2}`]);
  });
  it("emits MissingJob for a deleted Job and UnexpectedJob for one that it did not create", async () => {
    const cluster = await started();
    cluster.clock.advance(MINUTE + 100);
    await cluster.settle();
    const [first] = cluster.names("jobs") as [string];
    cluster.remove("jobs", first);
    await cluster.settle();
    expect([status(cluster)?.active, cluster.events("cj").at(-1)]).toEqual([
      undefined,
      `Normal MissingJob Active job went missing: ${first}`,
    ]);
    const owner = cluster.get("cronjobs", "cj");
    cluster.add("jobs", {
      ...job({}, "hand-made"),
      metadata: {
        name: "hand-made",
        ownerReferences: [
          { apiVersion: "batch/v1", kind: "CronJob", name: "cj", uid: owner?.metadata.uid ?? "", controller: true },
        ],
      },
    });
    await cluster.settle();
    expect(cluster.events("cj").at(-1)).toBe(
      "Warning UnexpectedJob Saw a job that the controller did not create or forgot: hand-made",
    );
  });
  it.each<[string, Partial<CronJob["spec"]>, string]>([
    [
      "an unknown time zone",
      { timeZone: "Gone/Away" },
      'Warning UnknownTimeZone invalid timeZone: "Gone/Away": unknown time zone Gone/Away',
    ],
    [
      "an unparseable schedule",
      { schedule: "often" },
      'Warning UnparseableSchedule unparseable schedule: "often" : expected exactly 5 fields, found 1: [often]',
    ],
    [
      "an impossible date",
      { schedule: "0 0 31 2 *" },
      "Warning InvalidSchedule invalid schedule: 0 0 31 2 * : time difference between two schedules is less than 1 second",
    ],
    [
      "TZ= in the schedule",
      { schedule: "TZ=UTC 0 0 1 1 *" },
      'Warning UnsupportedSchedule CRON_TZ or TZ used in schedule "TZ=UTC 0 0 1 1 *" is not officially supported, see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details',
    ],
  ])("emits a warning Event for %s", async (_, spec, event) => {
    expect((await started(spec)).events("cj")).toEqual([event]);
  });
  it("does not list an unowned Job with the scheduled name as active", async () => {
    const cluster = new FakeCluster();
    cluster.add("jobs", job({}, `cj-${T0 / MINUTE + 1}`));
    cluster.start(cronJobController);
    cluster.add("cronjobs", cronJob());
    cluster.clock.advance(MINUTE + 100);
    await cluster.settle();
    expect([cluster.names("jobs").length, status(cluster)]).toEqual([1, undefined]);
  });
  it.each([
    ["get", "Warning FailedGet Get job: refused", "refused"],
    ["delete", "Warning FailedDelete Deleted job: refused", "could not replace job default/b"],
  ] as const)("stops replacing Jobs at a failed %s, and keeps its progress", async (verb, event, error) => {
    const cluster = new FakeCluster();
    for (const name of ["a", "b", "c"]) cluster.add("jobs", job({}, name));
    const jobs = cluster.context.client.resource(JOBS);
    const refuseB = (namespace: string, name: string): Promise<unknown> =>
      name === "b" ? Promise.reject(new Error("refused")) : jobs[verb](namespace, name);
    const entries = cluster.list<Job>("jobs").map(referenceTo);
    const events: string[] = [];
    const sync: CronJobSync = {
      cronJob: cronJob({ concurrencyPolicy: "Replace" }),
      jobClient: { ...jobs, [verb]: refuseB },
      recordEvent: (...parts) => events.push(parts.join(" ")),
      status: { active: entries },
    };

    await expect(startJob(sync, T0)).rejects.toThrow(error);
    expect(events).toEqual(["Normal SuccessfulDelete Deleted job a", event]);
    expect(cluster.names("jobs")).toEqual(["b", "c"]);
    expect(sync.status).toEqual({ active: entries.slice(1) });
  });
  it("emits FailedCreate and retries when creating the Job fails", async () => {
    const cluster = await started();
    let refused = 0;
    cluster.fail = (call) =>
      call.verb === "create" && call.resource === "jobs" && refused++ === 0 ? new Error("no room") : undefined;
    cluster.clock.advance(MINUTE + 100);
    await cluster.settle();
    expect(cluster.events("cj")).toEqual(["Warning FailedCreate Error creating job: no room"]);
    cluster.clock.advance(5);
    await cluster.settle();
    expect(cluster.names("jobs")).toHaveLength(1);
  });
});
