import { expect, it } from "vitest";
import { acceptance } from "../support/kubectl.js";

acceptance(
  "kubectl with a skipping clock",
  (fresh) => {
    it("skips ahead to the end of an hour-long Job and to a yearly CronJob's next run", async () => {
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
