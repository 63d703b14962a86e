import { expect, it } from "vitest";
import { describeAcceptance } from "../support/kubectl.js";
import { webStatefulSet } from "../support/manifests.js";

const configMap = (data: object, name = "a"): object => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name },
  data,
});

describeAcceptance("kubectl: reading", (fresh) => {
  it("get prints default, wide, sorted and filtered tables", async () => {
    const kubectl = await fresh("tables");
    await kubectl.runOrThrow("apply -f -", webStatefulSet({ replicas: 2 }));
    await kubectl.runOrThrow("rollout status sts/web --timeout=30s");
    const table = async (line: string): Promise<string[][]> =>
      (await kubectl.runOrThrow(line)).split("\n").map((row) => row.trim().split(/ {2,}/));
    expect((await table("get sts"))[0]).toEqual(["NAME", "READY", "AGE"]);
    expect((await table("get sts web -o wide")).map((row) => [row[0], row[1], row[3], row[4]])).toEqual([
      ["NAME", "READY", "CONTAINERS", "IMAGES"],
      ["web", "2/2", "nginx", "nginx:1.25"],
    ]);
    expect((await table("get pods"))[0]).toEqual(["NAME", "READY", "STATUS", "RESTARTS", "AGE"]);
    expect((await table("get pods -o wide"))[0]).toEqual([
      "NAME",
      "READY",
      "STATUS",
      "RESTARTS",
      "AGE",
      "IP",
      "NODE",
      "NOMINATED NODE",
      "READINESS GATES",
    ]);
    expect((await table("get pods --no-headers")).map((row) => row.slice(0, 4))).toEqual([
      ["web-0", "1/1", "Running", "0"],
      ["web-1", "1/1", "Running", "0"],
    ]);
    expect((await table("get pvc"))[0]).toEqual([
      "NAME",
      "STATUS",
      "VOLUME",
      "CAPACITY",
      "ACCESS MODES",
      "STORAGECLASS",
      "VOLUMEATTRIBUTESCLASS",
      "AGE",
    ]);
    expect(await kubectl.runOrThrow("get pods -l apps.kubernetes.io/pod-index=1 -o name")).toBe("pod/web-1");
    expect(
      await kubectl.runOrThrow(
        "get pods -l 'app in (nginx),app!=x' --field-selector status.phase=Running,metadata.name!=web-0 -o name",
      ),
    ).toBe("pod/web-1");
    expect(
      await kubectl.runOrThrow(
        "get pods --sort-by=.metadata.name -o custom-columns=N:.metadata.name,C:.spec.containers[*].name",
      ),
    ).toBe("N       C\nweb-0   nginx\nweb-1   nginx");
    const none = await kubectl.run("get pods -l app=none");
    expect([none.stdout, none.stderr]).toEqual(["", `No resources found in ${kubectl.namespace} namespace.\n`]);
    expect(await kubectl.runExpectingFailure("get pods none")).toBe(
      'Error from server (NotFound): pods "none" not found',
    );
    expect(await kubectl.runExpectingFailure("get nonsense")).toBe(
      'error: the server doesn\'t have a resource type "nonsense"',
    );
    expect(await kubectl.runOrThrow("get pods --chunk-size=1 -o name")).toBe("pod/web-0\npod/web-1");
  });

  it("describe shows a StatefulSet, a pod, a PVC and a node", async () => {
    const kubectl = await fresh("describe");
    await kubectl.runOrThrow("apply -f -", webStatefulSet({ replicas: 1 }));
    await kubectl.runOrThrow("rollout status sts/web --timeout=30s");
    const set = await kubectl.runOrThrow("describe sts web");
    for (const part of [
      /^Name: +web$/m,
      /^Replicas: +1 desired \| 1 total$/m,
      /^Update Strategy: +RollingUpdate$/m,
      /^Pods Status: +1 Running \/ 0 Waiting \/ 0 Succeeded \/ 0 Failed$/m,
      /^ {2}Name: +www$/m,
      /Normal +SuccessfulCreate .* statefulset-controller +Create Claim www-web-0 Pod web-0 in StatefulSet web success$/m,
      /Normal +SuccessfulCreate .* statefulset-controller +Create Pod web-0 in StatefulSet web successful$/m,
    ])
      expect(set).toMatch(part);
    const pod = await kubectl.runOrThrow("describe pod web-0");
    for (const part of [
      /^Status: +Running$/m,
      /^Controlled By: +StatefulSet\/web$/m,
      /^ +ClaimName: +www-web-0$/m,
      /Normal +Scheduled .* default-scheduler +Successfully assigned/m,
    ])
      expect(pod).toMatch(part);
    expect(await kubectl.runOrThrow("describe pvc www-web-0")).toMatch(/^Used By: +web-0$/m);
    const node = await kubectl.runOrThrow(
      `describe node ${await kubectl.runOrThrow("get pod web-0 -o jsonpath={.spec.nodeName}")}`,
    );
    expect(node).toMatch(/^ {2}Ready +True .* kubelet is posting ready status$/m);
    expect(node).toMatch(new RegExp(`^ {2}${kubectl.namespace} +web-0 `, "m"));
  });

  it("get -w streams changes, and wait and delete block until they finish", async () => {
    const kubectl = await fresh("watch");
    await kubectl.runOrThrow("create cm first");
    const child = kubectl.start(
      "get cm -w --output-watch-events -o custom-columns=E:.type,N:.object.metadata.name,V:.object.data.v --no-headers",
    );
    let text = "";
    const lines = (): string[] =>
      text
        .split("\n")
        .map((line) => line.trim().split(/ +/).join(" "))
        .filter((line) => / (first|seen) /.test(line));
    let notify = (): void => {};
    child.stdout?.setEncoding("utf8").on("data", (chunk: string) => {
      text += chunk;
      notify();
    });
    const saw = async (count: number): Promise<void> => {
      while (lines().length < count)
        await new Promise<void>((resolve) => {
          notify = resolve;
        });
    };
    await saw(1);
    await kubectl.runOrThrow("create cm seen --from-literal=v=1");
    await kubectl.runOrThrow(`patch cm seen -p '{"data":{"v":"2"}}'`);
    await kubectl.runOrThrow("delete cm seen");
    await saw(4);
    child.kill();
    expect(lines()).toEqual(["ADDED first <none>", "ADDED seen 1", "MODIFIED seen 2", "DELETED seen 2"]);

    await kubectl.runOrThrow("run p --image=nginx");
    expect(await kubectl.runOrThrow("wait pod/p --for=condition=Ready --timeout=20s")).toBe("pod/p condition met");
    expect(await kubectl.runOrThrow("wait pod/p --for=jsonpath={.status.phase}=Running --timeout=5s")).toBe(
      "pod/p condition met",
    );
    expect(await kubectl.runOrThrow("delete pod p --grace-period=1")).toBe('pod "p" deleted');
    expect(await kubectl.runExpectingFailure("get pod p")).toBe('Error from server (NotFound): pods "p" not found');
    expect(await kubectl.runExpectingFailure("wait pod/p --for=condition=Ready --timeout=1s")).toBe(
      'Error from server (NotFound): pods "p" not found',
    );
  });

  it("explain, api-resources, api-versions and version describe the API", async () => {
    const kubectl = await fresh("explain");
    const explained = await kubectl.runOrThrow("explain sts.spec.updateStrategy");
    expect(explained).toMatch(
      /^GROUP: +apps\nKIND: +StatefulSet\nVERSION: +v1\n\nFIELD: updateStrategy <StatefulSetUpdateStrategy>/,
    );
    expect(explained).toMatch(/^ {2}rollingUpdate\t<RollingUpdateStatefulSetStrategy>$/m);
    expect(await kubectl.runOrThrow("explain pvc.spec --recursive")).toMatch(
      /^ {4}requests\t<map\[string\]Quantity>$/m,
    );
    expect(await kubectl.runExpectingFailure("explain sts.spec.nonsense")).toBe(
      'error: field "nonsense" does not exist',
    );
    expect(await kubectl.runOrThrow("api-resources --api-group=apps -o name")).toContain("statefulsets.apps");
    expect(await kubectl.runOrThrow("api-resources --namespaced=false -o name")).toMatch(/^persistentvolumes$/m);
    expect((await kubectl.runOrThrow("api-versions")).split("\n")).toEqual(
      expect.arrayContaining(["apps/v1", "storage.k8s.io/v1", "v1"]),
    );
    expect(JSON.parse(await kubectl.runOrThrow("version -o json")).serverVersion).toMatchObject({ major: "1" });
  });
});

describeAcceptance("kubectl: writing", (fresh) => {
  it("apply creates, updates, skips unchanged objects and prunes removed fields", async () => {
    const kubectl = await fresh("apply");
    expect(await kubectl.runOrThrow("apply -f -", configMap({ a: "1", b: "2" }))).toBe("configmap/a created");
    expect(await kubectl.runOrThrow("apply -f -", configMap({ a: "1", b: "2" }))).toBe("configmap/a unchanged");
    await kubectl.runOrThrow(`patch cm a -p '{"data":{"c":"3"}}'`);
    expect(await kubectl.runOrThrow("apply -f -", configMap({ a: "9" }))).toBe("configmap/a configured");
    expect(await kubectl.runOrThrow("get cm a -o jsonpath={.data}")).toBe('{"a":"9","c":"3"}');
    const diff = await kubectl.run("diff -f -", configMap({ a: "10" }));
    expect([diff.code, /^-\s+a: "9"$/m.test(diff.stdout), /^\+\s+a: "10"$/m.test(diff.stdout)]).toEqual([
      1,
      true,
      true,
    ]);
    expect(await kubectl.runOrThrow("apply --dry-run=server -f -", configMap({ a: "11" }))).toBe(
      "configmap/a configured (server dry run)",
    );
    expect(await kubectl.runOrThrow("get cm a -o jsonpath={.data.a}")).toBe("9");
  });

  it("server-side apply tracks field managers and reports conflicts", async () => {
    const kubectl = await fresh("owners");
    expect(await kubectl.runOrThrow("apply --server-side -f -", configMap({ a: "1" }))).toBe(
      "configmap/a serverside-applied",
    );
    expect(
      await kubectl.runExpectingFailure("apply --server-side --field-manager=other -f -", configMap({ a: "2" })),
    ).toContain('Apply failed with 1 conflict: conflict with "kubectl": .data.a');
    expect(
      await kubectl.runOrThrow(
        "apply --server-side --field-manager=other --force-conflicts -f -",
        configMap({ a: "2" }),
      ),
    ).toBe("configmap/a serverside-applied");
    expect(
      await kubectl.runOrThrow(
        "get cm a --show-managed-fields -o jsonpath='{range .metadata.managedFields[*]}{.manager} {.operation};{end}'",
      ),
    ).toBe("other Apply;");
  });

  it("patch, label, annotate, replace and create modify objects", async () => {
    const kubectl = await fresh("patch");
    await kubectl.runOrThrow("create cm a --from-literal=x=1");
    await kubectl.runOrThrow(`patch cm a --type=json -p '[{"op":"add","path":"/data/y","value":"2"}]'`);
    await kubectl.runOrThrow(`patch cm a --type=merge -p '{"data":{"x":null}}'`);
    expect(await kubectl.runOrThrow("get cm a -o jsonpath={.data}")).toBe('{"y":"2"}');
    expect(await kubectl.runOrThrow("label cm a k=v")).toBe("configmap/a labeled");
    expect(await kubectl.runExpectingFailure("label cm a k=w")).toBe(
      "error: 'k' already has a value (v), and --overwrite is false",
    );
    // kubectl before 1.28 says "annotate"
    expect(await kubectl.runOrThrow("annotate cm a note=b")).toMatch(/^configmap\/a annotated?$/);
    expect(await kubectl.runOrThrow("replace -f -", configMap({ z: "1" }))).toBe("configmap/a replaced");
    expect(await kubectl.runOrThrow("get cm a -o jsonpath={.data}{.metadata.labels}")).toBe('{"z":"1"}');
    expect(await kubectl.runOrThrow("create secret generic s --from-literal=k=v")).toBe("secret/s created");
    expect(await kubectl.runOrThrow("get secret s -o jsonpath={.type}/{.data.k}")).toBe("Opaque/dg==");
    expect(await kubectl.runOrThrow("create sa robot")).toBe("serviceaccount/robot created");
    expect(await kubectl.runOrThrow("create service clusterip s --tcp=80:8080")).toBe("service/s created");
    expect(await kubectl.runExpectingFailure("create cm a")).toBe(
      'error: failed to create configmap: configmaps "a" already exists',
    );
    expect(await kubectl.runExpectingFailure("create cm Bad_Name")).toContain(
      'ConfigMap "Bad_Name" is invalid: metadata.name: Invalid value: "Bad_Name": a lowercase RFC 1123 subdomain must consist of',
    );
    expect(await kubectl.runOrThrow("delete cm a --dry-run=server")).toBe('configmap "a" deleted (server dry run)');
    expect(await kubectl.runOrThrow("delete cm -l nothing=here")).toBe("No resources found");
  });
});

describeAcceptance(
  "kubectl: nodes",
  (fresh) => {
    it("drain moves pods elsewhere and keeps new ones away", async () => {
      const kubectl = await fresh("drain");
      await kubectl.runOrThrow("apply -f -", webStatefulSet({ replicas: 2, claims: false }));
      await kubectl.runOrThrow("rollout status sts/web --timeout=30s");
      const node = await kubectl.runOrThrow("get pod web-0 -o jsonpath={.spec.nodeName}");
      const drained = await kubectl.runOrThrow(`drain ${node} --pod-selector=app=nginx --timeout=20s`);
      expect(drained).toContain(`evicting pod ${kubectl.namespace}/web-0`);
      await kubectl.waitForOutput("get sts web -o jsonpath={.status.readyReplicas}", "2");
      expect(await kubectl.runOrThrow("get pod web-0 -o jsonpath={.spec.nodeName}")).not.toBe(node);
      expect((await kubectl.runOrThrow(`get node ${node}`)).split("\n")[1]).toMatch(/ Ready,SchedulingDisabled /);
      expect(await kubectl.runOrThrow(`uncordon ${node}`)).toBe(`node/${node} uncordoned`);
    });
  },
  { requiresMockube: "it drains a node" },
);

describeAcceptance(
  "kubectl: unsupported features",
  (fresh) => {
    it("names an unsupported kubelet endpoint in the error", async () => {
      const kubectl = await fresh("missing");
      const [node] = await kubectl.names("nodes");
      expect(await kubectl.runExpectingFailure(`get --raw /api/v1/nodes/${node}/proxy/checkpoint/a/b/c`)).toContain(
        "mockube does not support /checkpoint of a kubelet",
      );
    });
  },
  { requiresMockube: "it is about what we leave out" },
);
