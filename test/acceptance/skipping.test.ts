import { expect, it } from "vitest";
import { describeAcceptance } from "../support/kubectl.js";

describeAcceptance(
  "kubectl with a skipping clock",
  (fresh) => {
    it("skips ahead to the end of an hour-long Job and to a yearly CronJob's next run", async () => {
      const kubectl = await fresh("skipping");
      await kubectl.runOrThrow("create job long --image=busybox -- sleep 3600");
      await kubectl.runOrThrow("wait --for=condition=Complete job/long --timeout=20s");
      await kubectl.runOrThrow("create cronjob yearly --image=busybox --schedule=@yearly -- true");
      await kubectl.runOrThrow("wait --for=jsonpath={.status.lastSuccessfulTime} cronjob/yearly --timeout=20s");
      expect(await kubectl.output("get cronjob yearly -o jsonpath={.status.lastScheduleTime}")).toMatch(
        /-01-01T00:00:00Z$/,
      );
    });
  },
  { clock: "skipping", nodes: 1, requiresMockube: "time does not skip elsewhere" },
);
