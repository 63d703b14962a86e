import { expect, it } from "vitest";
import { describeAcceptance, type Kubectl } from "../support/kubectl.js";

const pod = (name: string) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels: { app: name } },
  spec: { containers: [{ name: "c", image: "nginx" }] },
});
const nodeOf = (kubectl: Kubectl, name: string): Promise<string> =>
  kubectl.output(`get pod ${name} -o jsonpath={.spec.nodeName}`);
const taintsOf = (node: string): string =>
  `get node ${node} -o jsonpath='{range .spec.taints[*]}{.key}:{.effect} {end}'`;

describeAcceptance(
  "kubectl and nodes",
  (fresh) => {
    it("cordon blocks new pods but keeps running ones, until uncordon", async () => {
      const kubectl = await fresh("cordon");
      await kubectl.runOrThrow("create -f -", pod("before"));
      await kubectl.waitForReady("before");
      const node = await nodeOf(kubectl, "before");
      expect(await kubectl.runOrThrow(`cordon ${node}`)).toBe(`node/${node} cordoned`);
      await kubectl.waitForOutput(`get node ${node}`, /Ready,SchedulingDisabled/);
      await kubectl.waitForOutput(taintsOf(node), "node.kubernetes.io/unschedulable:NoSchedule");
      for (const name of ["a", "b", "c"]) await kubectl.runOrThrow("create -f -", pod(name));
      await kubectl.waitForReady("a", "b", "c");
      for (const name of ["a", "b", "c"]) expect(await nodeOf(kubectl, name)).not.toBe(node);
      expect(await kubectl.output("get pod before -o jsonpath={.status.phase}")).toBe("Running");
      expect(await kubectl.runOrThrow(`uncordon ${node}`)).toBe(`node/${node} uncordoned`);
      await kubectl.waitForOutput(`get node ${node} -o jsonpath={.spec.taints}`, "");
    });

    it("drain requires --force for unmanaged pods and respects PodDisruptionBudgets", async () => {
      const kubectl = await fresh("drain");
      await kubectl.runOrThrow("create deployment web --image=nginx --replicas=2");
      await kubectl.runOrThrow("rollout status deploy/web --timeout=20s");
      const [name] = await kubectl.names("pods -l app=web");
      const node = await nodeOf(kubectl, name);
      await kubectl.runOrThrow("create -f -", { ...pod("bare"), spec: { ...pod("bare").spec, nodeName: node } });
      await kubectl.waitForReady("bare");
      expect(await kubectl.runExpectingFailure(`drain ${node} --timeout=20s`)).toContain(
        "cannot delete Pods that declare no controller (use --force to override)",
      );

      await kubectl.runOrThrow("create poddisruptionbudget web --selector=app=web --min-available=2");
      await kubectl.waitForOutput("get pdb web -o jsonpath={.status.currentHealthy}", "2");
      expect(await kubectl.runExpectingFailure(`drain ${node} --force --timeout=1s`)).toContain(
        "Cannot evict pod as it would violate the pod's disruption budget.",
      );
      expect(await kubectl.names(`pods ${name}`)).toEqual([name]);

      await kubectl.runOrThrow("delete pdb web");
      const output = await kubectl.runOrThrow(`drain ${node} --force --timeout=20s`);
      expect(output).toMatch(new RegExp(`node/${node} drained$`));
      await kubectl.runOrThrow("rollout status deploy/web --timeout=20s");
      expect(await kubectl.names(`pods --field-selector spec.nodeName=${node}`)).toEqual([]);
      expect(await kubectl.runOrThrow(taintsOf(node))).toBe("node.kubernetes.io/unschedulable:NoSchedule");
      await kubectl.runOrThrow(`uncordon ${node}`);
    });

    it("drain waits for the pods of a stopped node until it restarts", async () => {
      const kubectl = await fresh("stopped");
      await kubectl.runOrThrow("create deployment web --image=nginx");
      await kubectl.runOrThrow("rollout status deploy/web --timeout=20s");
      const [name] = await kubectl.names("pods");
      const node = await nodeOf(kubectl, name);
      await kubectl.runOrThrow(`annotate node ${node} simulate.mockube.dev/stopped=true`);
      expect(await kubectl.runExpectingFailure(`drain ${node} --timeout=1s`)).toContain(`waiting for pod "${name}"`);
      // the replacement pod is already running
      await kubectl.runOrThrow("rollout status deploy/web --timeout=20s");
      expect(await kubectl.names("pods")).toContain(name);
      await kubectl.runOrThrow(`annotate node ${node} simulate.mockube.dev/stopped-`);
      await kubectl.waitForDeletion(`pod/${name}`);
      await kubectl.runOrThrow(`uncordon ${node}`);
    });
  },
  { requiresMockube: "it drains nodes, and stops one" },
);
