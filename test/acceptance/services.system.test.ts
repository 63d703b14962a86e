import { expect, it } from "vitest";
import type { Json } from "../support/http.js";
import { describeAcceptance, type Kubectl } from "../support/kubectl.js";
import { webStatefulSet } from "../support/manifests.js";

/** "name ready" of each endpoint of a service, and its ports. */
async function endpoints(kubectl: Kubectl, service: string): Promise<{ pods: string[]; ports: string[] }> {
  const { items } = await kubectl.json(`get endpointslices -l kubernetes.io/service-name=${service}`);
  return {
    pods: items
      .flatMap((s: Json) => (s.endpoints ?? []).map((e: Json) => `${e.targetRef.name} ${e.conditions.ready}`))
      .sort(),
    ports: items.flatMap((s: Json) => (s.ports ?? []).map((p: Json) => `${p.name} ${p.port}`)),
  };
}

describeAcceptance("services", (fresh) => {
  it("updates EndpointSlices as pods are added and removed", async () => {
    const kubectl = await fresh("slices");
    await kubectl.runOrThrow("apply -f -", webStatefulSet({ replicas: 2, claims: false }));
    await kubectl.runOrThrow("rollout status sts/web --timeout=30s");
    const slice =
      "get endpointslices -l kubernetes.io/service-name=nginx -o jsonpath='{.items[*].endpoints[*].targetRef.name}'";
    await kubectl.waitForOutput(slice, (text) => text.trim().split(" ").sort().join() === "web-0,web-1");
    expect(await endpoints(kubectl, "nginx")).toEqual({ pods: ["web-0 true", "web-1 true"], ports: ["web 80"] });
    const hostnames = await kubectl.output(
      "get endpointslices -l kubernetes.io/service-name=nginx -o jsonpath='{.items[0].endpoints[*].hostname}'",
    );
    expect(hostnames.split(" ").sort()).toEqual(["web-0", "web-1"]);
    await kubectl.runOrThrow("scale sts web --replicas=1");
    await kubectl.waitForOutput(slice, "web-0");
    await kubectl.runOrThrow("delete svc nginx");
    await kubectl.waitForOutput("get endpointslices -o name", "");
  });

  it("allocates a unique cluster IP and rejects an invalid port", async () => {
    const kubectl = await fresh("address");
    await kubectl.runOrThrow("create deployment d --image=nginx --replicas=1");
    expect(await kubectl.runOrThrow("expose deploy d --port=80 --target-port=8080")).toBe("service/d exposed");
    const ip = await kubectl.output("get svc d -o jsonpath={.spec.clusterIP}");
    expect(ip).toMatch(/^\d+\.\d+\.\d+\.\d+$/);
    await kubectl.runOrThrow("rollout status deploy/d --timeout=30s");
    await kubectl.waitForOutput(
      "get endpointslices -l kubernetes.io/service-name=d -o jsonpath='{.items[0].endpoints[0].conditions.ready}'",
      "true",
    );
    expect(
      await kubectl.output(
        "get endpointslices -l kubernetes.io/service-name=d -o jsonpath='{.items[0].ports[0].port}'",
      ),
    ).toBe("8080");
    expect(
      await kubectl.runExpectingFailure(`create -f -`, {
        apiVersion: "v1",
        kind: "Service",
        metadata: { name: "other" },
        spec: { clusterIP: ip, ports: [{ port: 80 }] },
      }),
    ).toContain(
      `spec.clusterIPs: Invalid value: ["${ip}"]: failed to allocate IP ${ip}: provided IP is already allocated`,
    );
    expect(await kubectl.runExpectingFailure(`patch svc d -p '{"spec":{"ports":[{"port":99999}]}}'`)).toContain(
      "Invalid value: 99999: must be between 1 and 65535, inclusive",
    );
    expect(await kubectl.output("get svc kubernetes -n default -o jsonpath={.spec.ports[0].port}")).toBe("443");
  });
});

describeAcceptance("namespaces", (fresh) => {
  it("gets kube-root-ca.crt on creation and removes all content on deletion", async () => {
    const kubectl = await fresh("space");
    await kubectl.waitForOutput("get cm kube-root-ca.crt -o name", "configmap/kube-root-ca.crt");
    await kubectl.runOrThrow("apply -f -", webStatefulSet({ replicas: 2 }));
    await kubectl.runOrThrow("rollout status sts/web --timeout=30s");
    await kubectl.runOrThrow("create deployment d --image=nginx");
    await kubectl.runOrThrow("create cm held");
    await kubectl.runOrThrow(`patch cm held -p '{"metadata":{"finalizers":["example.com/hold"]}}'`);
    const volumes = (await kubectl.output("get pvc -o jsonpath='{.items[*].spec.volumeName}'")).split(" ");
    await kubectl.runOrThrow(`delete namespace ${kubectl.namespace} --wait=false`);
    await kubectl.waitForOutput("get sts,deploy,rs,pods,pvc,svc,sa,cm -o name", "configmap/held");
    expect(await kubectl.output(`get namespace ${kubectl.namespace} -o jsonpath={.status.phase}`)).toBe("Terminating");
    await kubectl.waitForOutput(
      `get namespace ${kubectl.namespace} -o jsonpath='{.status.conditions[?(@.type=="NamespaceFinalizersRemaining")].message}'`,
      "Some content in the namespace has finalizers remaining: example.com/hold in 1 resource instances",
    );
    expect(await kubectl.runExpectingFailure("create cm late")).toContain(
      `namespace ${kubectl.namespace} because it is being terminated`,
    );
    await kubectl.runOrThrow(`patch cm held -p '{"metadata":{"finalizers":null}}'`);
    await kubectl.waitForDeletion(`namespace/${kubectl.namespace}`);
    for (const name of volumes) await kubectl.waitForDeletion(`pv/${name}`);
  });
});
