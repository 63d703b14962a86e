import { expect, it } from "vitest";
import { findLab } from "../../labs/definition/format.js";
import type { CheckFailure } from "../../labs/engine/check.js";
import { firstError } from "../../labs/engine/evidence.js";
import { beginStep, waitForStep } from "../../labs/engine/steps.js";
import { withLabFixture } from "../../labs/play/stage.js";
import { testAlternatives, testSolution } from "../../labs/play/step.js";
import { blocksOf } from "../support/recipes.js";
import { hasTool } from "../support/tools.js";
import { WAIT_MS } from "../support/wait-for.js";

const REPLACE_CLAIM = "kubectl delete pvc/data-db-0 pod/db-0";
const RETYPE_ORDERS = `kubectl patch pvc data-db-0 -p '{"spec":{"resources":{"requests":{"storage":"64Mi"}}}}'
kubectl wait --for=condition=Ready pod/db-0 --timeout=60s
kubectl exec db-0 -- psql -c "DELETE FROM orders" -c "INSERT INTO orders (item) VALUES ('shoes'), ('hat'), ('scarf')"`;
const RELEASED = "PV=$(kubectl get pv | awk '/Released/ { print $1 }')";
const setPolicy = (policy: string): string =>
  `kubectl patch pv $PV -p 'spec: {persistentVolumeReclaimPolicy: ${policy}}'`;
const [PROTECT, UNDO_PROTECTION] = blocksOf("protect-volumes");
const REBIND = `NS=default CLAIM=data-db-0 POD=db-0\n${blocksOf("rebind-volume").join("")}`;
const FORMER = "PV=$(cat former)";
const REMEMBER_VOLUME = "kubectl get pvc data-db-0 -o jsonpath={.spec.volumeName} > former";
const DECLARE_AGAIN = `kubectl create -f - <<END
apiVersion: v1
kind: PersistentVolume
metadata: {name: again}
spec:
  persistentVolumeReclaimPolicy: Retain
  claimRef: {namespace: default, name: data-db-0}
  storageClassName: disk
  accessModes: [ReadWriteOnce]
  capacity: {storage: 64Mi}
  csi: {driver: hostpath.csi.k8s.io, volumeHandle: $(kubectl get configmap rescue -n kube-system -o jsonpath={.data.disk})}
END
PV=again`;
/** Saves the volume before it is protected, so the file has the policy Delete. */
const SAVE_TOO_EARLY = `kubectl get pv -o yaml > saved.yaml\n${PROTECT}${REPLACE_CLAIM}`;

/** What a learner runs, and the checks that then fail. */
type Move = readonly [commands: string, failedChecks: readonly string[]];

/** For each step, the wrong paths. Those that leave the disk intact go on with the advice of the failed check. */
const PATHS: readonly (readonly Move[])[][] = [
  [[[REPLACE_CLAIM, ["erased", "orders"]]], [[RETYPE_ORDERS, ["deleted", "orders", "template"]]]],
  [
    [
      [`${RELEASED}\nkubectl delete pv $PV`, ["undeclared", "orders"]],
      [`${DECLARE_AGAIN}\n${REBIND}`, []],
    ],
    [[`${RELEASED}\n${setPolicy("Delete")}`, ["erased", "orders"]]],
    [
      [
        `${RELEASED}\nkubectl patch pv $PV -p 'spec: {claimRef: {uid: null}}'\n${setPolicy("Delete")}`,
        ["unprotected", "orders"],
      ],
    ],
  ],
  [
    [["kubectl delete pod db-0", ["erased", "orders"]]],
    [
      [`${REMEMBER_VOLUME}\n${PROTECT}kubectl delete pod db-0`, ["released", "orders"]],
      [`${FORMER}\n${REBIND}`, []],
    ],
  ],
  [
    [[REPLACE_CLAIM, ["erased", "orders"]]],
    [
      [SAVE_TOO_EARLY, ["undeclared", "orders"]],
      ["kubectl create -f saved.yaml", ["erased", "orders"]],
      [`${DECLARE_AGAIN}\n${REBIND}`, ["deleted", "orders"]],
    ],
    [
      [`${REMEMBER_VOLUME}\n${SAVE_TOO_EARLY}`, ["undeclared", "orders"]],
      ["sed 's/ReclaimPolicy: Delete/ReclaimPolicy: Retain/' saved.yaml | kubectl create -f -", ["released", "orders"]],
      [`${FORMER}\n${REBIND}`, []],
    ],
  ],
];

it("solves the rescue lab with the commands of all six recipes", async () => {
  const { steps, texts } = await findLab("rescue");
  const topics = [["enlarge-volumes", "immutable-field"], ["rebind-volume"], ["deleted-claim"], ["deleted-volume"]];
  for (const [i, { solution }] of steps.entries())
    for (const topic of ["protect-volumes", ...topics[i]]) expect(solution, topic).toContain(blocksOf(topic)[0]);
  for (const {
    steps: [first],
  } of texts.values())
    expect(first.text).toContain(PROTECT);
  expect(steps[1].solution).toContain(blocksOf("rebind-volume").join(""));
});

it.runIf(hasTool("kubectl"))(
  "tells a learner of the rescue lab what has become of the disk, and gives the orders back for another try",
  { timeout: 600_000 },
  async () => {
    const lab = await findLab("rescue");
    await withLabFixture(lab, undefined, async (stage) => {
      let { session } = stage;
      let failures: readonly CheckFailure[] = [];
      async function failedChecks(): Promise<string[]> {
        failures = await waitForStep(session, 0);
        return failures.map(({ check }) => check.name);
      }
      async function play([commands, expected]: Move): Promise<void> {
        expect(await stage.runAsLearner(commands), commands).toMatchObject({ exitCode: 0 });
        await expect.poll(failedChecks, { message: commands, timeout: WAIT_MS }).toEqual(expected);
        // The learner has no other way to learn the handle.
        if (expected[0] === "undeclared") expect(firstError(failures[0])[0]).toMatch(/volumeHandle: [\w-]{36}$/);
      }
      const atFirst = [["running", "orders"], ["released", "orders"], ["claim"], ["volume"]];
      for (const [i, step] of lab.steps.entries()) {
        session = await beginStep(session, i);
        await play(["true", atFirst[i]]);
        if (i >= 2) {
          const { body } = await session.api.request("GET", "/mockube/why?object=pvc/data-db-0");
          expect(body.text).toContain("its files will be erased");
          expect(body.text).not.toContain("backup");
        }
        for (const moves of PATHS[i]) {
          await stage.tryAndUndo(async () => {
            for (const move of moves) await play(move);
          });
        }
        const trial = { ...stage, session, step, timeoutMs: 60_000 };
        expect(await testAlternatives(trial)).toEqual({ problems: [], deadEnds: [] });
        expect(await testSolution(trial)).toEqual([]);
      }
      await play([UNDO_PROTECTION, []]);
    });
  },
);
