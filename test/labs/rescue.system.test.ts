import { expect, it } from "vitest";
import { findLab } from "../../labs/engine/format.js";
import { beginStep, waitForStep } from "../../labs/engine/steps.js";
import { withLabFixture } from "../../labs/play/stage.js";
import { testSolution } from "../../labs/play/step.js";
import { hasTool } from "../support/tools.js";
import { WAIT_MS } from "../support/wait-for.js";

const REPLACE_CLAIM = "kubectl delete pvc/data-db-0 pod/db-0";
const RETYPE_ORDERS = `kubectl patch pvc data-db-0 -p '{"spec":{"resources":{"requests":{"storage":"64Mi"}}}}'
kubectl wait --for=condition=Ready pod/db-0 --timeout=60s
kubectl exec db-0 -- psql -c "DELETE FROM orders" -c "INSERT INTO orders (item) VALUES ('shoes'), ('hat'), ('scarf')"`;
const DELETE_RELEASED = "kubectl delete pv $(kubectl get pv | awk '/Released/ { print $1 }')";

/** For each step, the ways to lose the orders, each with the check whose message says what happened. */
const LOSSES: readonly Readonly<Record<string, string>>[] = [
  { erased: REPLACE_CLAIM, deleted: RETYPE_ORDERS },
  { erased: DELETE_RELEASED },
  { erased: "kubectl delete pod db-0" },
  { erased: REPLACE_CLAIM },
];

it.runIf(hasTool("kubectl"))(
  "tells a learner of the rescue lab how the orders were lost, and gives them back for another try",
  { timeout: 300_000 },
  async () => {
    const lab = await findLab("rescue");
    await withLabFixture(lab, undefined, async (stage) => {
      let { session } = stage;
      const failedChecks = async () => (await waitForStep(session, 0)).map(({ check }) => check.name);
      for (const [i, step] of lab.steps.entries()) {
        session = await beginStep(session, i);
        expect(await failedChecks(), `step ${i + 1} begins`).not.toContain("erased");
        for (const [name, commands] of Object.entries(LOSSES[i])) {
          await stage.tryAndUndo(async () => {
            expect(await stage.runAsLearner(commands)).toMatchObject({ exitCode: 0 });
            await expect.poll(failedChecks, { message: commands, timeout: WAIT_MS }).toEqual([name, "orders"]);
          });
        }
        expect(await testSolution({ ...stage, session, step, timeoutMs: 60_000 })).toEqual([]);
      }
    });
  },
);
