import { expect, it } from "vitest";
import { acceptance } from "../support/kubectl.js";

acceptance(
  "kubectl and time that skips",
  (fresh) => {
    it("waits for a Job of an hour and for the next run of a CronJob, and neither takes long", async () => {
      const kubectl = await fresh("skipping");
      await kubectl.ok("create job long --image=busybox -- sleep 3600");
      await kubectl.ok("wait --for=condition=Complete job/long --timeout=20s");
      await kubectl.ok("create cronjob yearly --image=busybox --schedule=@yearly -- true");
      await kubectl.ok("wait --for=jsonpath={.status.lastSuccessfulTime} cronjob/yearly --timeout=20s");
      expect(await kubectl.see("get cronjob yearly -o jsonpath={.status.lastScheduleTime}")).toMatch(
        /-01-01T00:00:00Z$/,
      );
    });
  },
  { clock: "skipping", nodes: 1, oursBecause: "time does not skip elsewhere" },
);
