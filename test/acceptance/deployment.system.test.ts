import { expect, it } from "vitest";
import type { Json } from "../support/http.js";
import { describeAcceptance, type Kubectl, podTransitions } from "../support/kubectl.js";
import { webStatefulSet } from "../support/manifests.js";

const done = (kubectl: Kubectl, n: number) =>
  kubectl.waitForOutput("get deploy d -o json", (text) => {
    const { metadata, spec, status } = JSON.parse(text);
    const counts = [spec.replicas, status.replicas, status.updatedReplicas, status.availableReplicas].map(
      (c) => c ?? 0,
    );
    return status.observedGeneration === metadata.generation && counts.every((c) => c === n);
  });
const image = (kubectl: Kubectl): Promise<string> =>
  kubectl.output("get deploy d -o jsonpath={.spec.template.spec.containers[0].image}");

describeAcceptance("Deployment", (fresh) => {
  it("rolls out, keeps history, undoes, pauses, resumes and restarts", async () => {
    const kubectl = await fresh("deploy");
    expect(await kubectl.runOrThrow("create deployment d --image=nginx:1.25 --replicas=2")).toBe(
      "deployment.apps/d created",
    );
    expect(await kubectl.runOrThrow("rollout status deploy/d --timeout=30s")).toMatch(
      /deployment "d" successfully rolled out$/,
    );
    await kubectl.runOrThrow("set image deploy/d nginx=nginx:1.26");
    await kubectl.runOrThrow("annotate deploy d kubernetes.io/change-cause='to 1.26'");
    await done(kubectl, 2);
    await kubectl.waitForOutput(
      "rollout history deploy/d",
      "deployment.apps/d \nREVISION  CHANGE-CAUSE\n1         <none>\n2         to 1.26\n".trimEnd(),
    );
    expect(await kubectl.runOrThrow("rollout undo deploy/d --to-revision=1")).toBe("deployment.apps/d rolled back");
    await done(kubectl, 2);
    expect(await image(kubectl)).toBe("nginx:1.25");
    expect(
      (await kubectl.runOrThrow("rollout history deploy/d"))
        .split("\n")
        .slice(2)
        .map((line) => line.split(/\s/)[0]),
    ).toEqual(["2", "3"]);

    expect(await kubectl.runOrThrow("rollout pause deploy/d")).toBe("deployment.apps/d paused");
    expect(await kubectl.runExpectingFailure("rollout pause deploy/d")).toBe(
      'error: deployments.apps "d" is already paused',
    );
    await kubectl.runOrThrow("set image deploy/d nginx=nginx:1.27");
    await kubectl.waitForOutput(
      "get deploy d -o jsonpath='{.status.observedGeneration}{.metadata.generation}{.status.updatedReplicas}'",
      (text) => text[0] === text[1],
    );
    expect(await kubectl.names("pods")).toHaveLength(2);
    expect((await kubectl.json("get pods")).items.map((p: Json) => p.spec.containers[0].image)).toEqual([
      "nginx:1.25",
      "nginx:1.25",
    ]);
    await kubectl.runOrThrow("rollout resume deploy/d");
    await done(kubectl, 2);
    const before = await kubectl.names("pods");
    await kubectl.runOrThrow("rollout restart deploy/d");
    await done(kubectl, 2);
    await kubectl.waitForOutput("get pods -o name", (text) => text.trim().split("\n").length === 2);
    const after = await kubectl.names("pods");
    expect(after.filter((name) => before.includes(name))).toEqual([]);
  });

  it("never has fewer ready pods than maxUnavailable allows, nor more than maxSurge", async () => {
    const kubectl = await fresh("surge");
    await kubectl.runOrThrow("create deployment d --image=nginx:1.25 --replicas=4");
    await done(kubectl, 4);
    await kubectl.runOrThrow(
      `patch deploy d -p '{"spec":{"strategy":{"rollingUpdate":{"maxSurge":1,"maxUnavailable":0}}}}'`,
    );
    await done(kubectl, 4);
    const from = await kubectl.revision();
    const old = new Set(await kubectl.names("pods -l app=d"));
    await kubectl.runOrThrow("set image deploy/d nginx=nginx:1.26");
    await done(kubectl, 4);
    const events = await kubectl.history("pods", from, (es) => es.filter((e) => e.type === "DELETED").length === 4);
    const ready = new Set<string>(old);
    const there = new Set<string>(old);
    for (const { type, object } of events) {
      const name = object.metadata?.name as string;
      const isReady =
        type !== "DELETED" &&
        !object.metadata?.deletionTimestamp &&
        object.status?.conditions?.some((c: Json) => c.type === "Ready" && c.status === "True");
      if (isReady) ready.add(name);
      else if (type === "DELETED" || object.metadata?.deletionTimestamp) ready.delete(name);
      if (type === "DELETED" || object.metadata?.deletionTimestamp) there.delete(name);
      else there.add(name);
      expect(ready.size).toBeGreaterThanOrEqual(4);
      expect(there.size).toBeLessThanOrEqual(5);
    }
  });

  it("creates randomly named pods in parallel and does not reuse their names", async () => {
    const kubectl = await fresh("versus");
    await kubectl.runOrThrow("apply -f -", webStatefulSet({ replicas: 3, claims: false }));
    await kubectl.runOrThrow("rollout status sts/web --timeout=30s");
    const from = await kubectl.revision();
    await kubectl.runOrThrow("create deployment d --image=nginx --replicas=3");
    await done(kubectl, 3);
    const transitions = podTransitions(
      await kubectl.history("pods", from, (es) => podTransitions(es).filter((l) => l.endsWith("ready")).length === 3),
    );
    expect(transitions.slice(0, 3).every((line) => line.endsWith("made"))).toBe(true);
    const hash = await kubectl.output("get rs -l app=d -o jsonpath={.items[0].metadata.labels.pod-template-hash}");
    const pods = await kubectl.names("pods -l app=d");
    for (const name of pods) expect(name).toMatch(new RegExp(`^d-${hash}-[bcdfghjklmnpqrstvwxz2456789]{5}$`));
    await kubectl.runOrThrow(`delete pod ${pods[0]} web-0 --wait=false`);
    await kubectl.waitForOutput("get pods -o json", (text) => {
      const { items } = JSON.parse(text);
      const ready = items
        .filter((p: Json) => !p.metadata.deletionTimestamp && p.status.phase === "Running")
        .map((p: Json) => p.metadata.name);
      return ready.length === 6 && !ready.includes(pods[0]);
    });
    const now = await kubectl.names("pods");
    expect(now).not.toContain(pods[0]);
    expect(now).toContain("web-0");
    expect(now).toHaveLength(6);
  });

  it("honours orphan and foreground cascading deletion", async () => {
    const kubectl = await fresh("cascade");
    await kubectl.runOrThrow("create deployment d --image=nginx --replicas=2");
    await done(kubectl, 2);
    await kubectl.runOrThrow("delete deploy d --cascade=orphan");
    await kubectl.waitForOutput("get rs -o jsonpath={.items[*].metadata.ownerReferences}", "");
    expect(await kubectl.names("pods")).toHaveLength(2);
    expect(await kubectl.runOrThrow("delete rs -l app=d --cascade=foreground")).toMatch(
      /^replicaset\.apps "d-[a-z0-9]+" deleted$/,
    );
    await kubectl.waitForOutput("get rs,pods -o name", "");
  });
});
