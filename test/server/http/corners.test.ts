import { describe, expect, it } from "vitest";
import {
  APPLY,
  APPS,
  config,
  deployment,
  failure,
  HOME,
  invalid,
  MERGE,
  refusals,
  STRATEGIC,
  secret,
  wired,
} from "./support.js";

const server = wired({ nodes: 0, environment: "none" });
const { ask, get200, make } = server;
const warnings = (headers: Record<string, unknown>): string => String(headers.warning ?? "");

describe("values as Go reads them", () => {
  it("null among bytes is empty bytes, among texts an empty text", async () => {
    const made = await make(`${HOME}/secrets`, { metadata: { name: "blank" }, data: { "tls.crt": null } });
    expect(made.data).toEqual({ "tls.crt": "" });
    expect(
      (await make(`${HOME}/configmaps`, { metadata: { name: "blank" }, data: { a: null }, binaryData: { b: null } }))
        .binaryData,
    ).toEqual({ b: "" });
    expect((await get200(`${HOME}/configmaps/blank`)).data).toEqual({ a: "" });
  });

  it("bytes may come as a list of numbers", async () => {
    expect(
      (await make(`${HOME}/secrets`, { metadata: { name: "bytes" }, data: { a: [104, null, 105] } })).data,
    ).toEqual({ a: "aABp" });
  });

  const unreadable = (why: string) =>
    failure(400, "BadRequest", `Secret in version "v1" cannot be handled as a Secret: ${why}`);
  refusals(server, [
    [
      "a list of texts where bytes belong",
      "post",
      `${HOME}/secrets`,
      unreadable("json: cannot unmarshal string into Go struct field Secret.data of type uint8"),
      { body: { metadata: { name: "s" }, data: { password: [""] } } },
    ],
    [
      "a number that is no byte",
      "post",
      `${HOME}/secrets`,
      unreadable("json: cannot unmarshal number 256 into Go struct field Secret.data of type uint8"),
      { body: { metadata: { name: "s" }, data: { password: [256] } } },
    ],
  ]);

  it("the old annotations of init containers are dropped from templates of every kind", async () => {
    const annotations = {
      "pod.beta.kubernetes.io/init-containers": "[]",
      "pod.alpha.kubernetes.io/init-container-statuses": "[]",
      kept: "1",
    };
    const spec = { restartPolicy: "Never", containers: [{ name: "c", image: "i" }] };
    const job = await make("/apis/batch/v1/namespaces/default/jobs", {
      metadata: { name: "j" },
      spec: { template: { metadata: { annotations }, spec } },
    });
    expect(job.spec.template.metadata.annotations).toEqual({ kept: "1" });
    const template = await make(`${HOME}/podtemplates`, {
      metadata: { name: "t" },
      template: { metadata: { annotations }, spec },
    });
    expect(template.template.metadata.annotations).toEqual({ kept: "1" });
  });

  it("a pod keeps the QoS class that its manifest names", async () => {
    const pod = {
      metadata: { name: "web" },
      spec: { containers: [{ name: "web", image: "nginx" }] },
      status: { qosClass: "Burstable", phase: "Running" },
    };
    const { status } = await make(`${HOME}/pods`, pod);
    expect([status.qosClass, status.phase]).toEqual(["Burstable", "Pending"]);
  });
});

describe("what messages print", () => {
  const labels = (value: object | undefined) => ({
    template: { metadata: { labels: value }, spec: { containers: [{ name: "c", image: "i" }] } },
  });
  const mismatch = (shown: string) =>
    invalid(
      "Deployment",
      "web",
      "spec.template.metadata.labels",
      "FieldValueInvalid",
      `Invalid value: ${shown}: \`selector\` does not match template \`labels\``,
      "apps",
    );
  refusals(server, [
    [
      "labels that are empty",
      "post",
      `${APPS}/deployments`,
      mismatch("{}"),
      { body: deployment("web", 1, labels({})) },
    ],
    [
      "labels that are not there",
      "post",
      `${APPS}/deployments`,
      mismatch("null"),
      { body: deployment("web", 1, labels(undefined)) },
    ],
    [
      "a name with a quote in it",
      "get",
      `${HOME}/configmaps/a%22b`,
      failure(404, "NotFound", 'configmaps "a\\"b" not found', { name: 'a"b', kind: "configmaps" }),
    ],
  ]);

  it("what is empty and what is not there differ in immutable fields, too, and nowhere else", async () => {
    const at = "/apis/storage.k8s.io/v1/storageclasses/plain";
    const depot = { metadata: { name: "plain" }, provisioner: "example.com/x" };
    await make("/apis/storage.k8s.io/v1/storageclasses", { ...depot, parameters: { a: "b" } });
    expect((await ask("put", at, { body: { ...depot, parameters: {} } })).body.message).toContain(
      "parameters: Invalid value: {}: field is immutable",
    );
    expect((await ask("put", at, { body: depot })).body.message).toContain(
      "parameters: Invalid value: null: field is immutable",
    );
    const ingress = await make("/apis/networking.k8s.io/v1/namespaces/default/ingresses", {
      metadata: { name: "n" },
      spec: { defaultBackend: { service: { name: "a", port: { number: 1 } } } },
    });
    const body = { ...ingress, spec: { ...ingress.spec, rules: [], tls: [] } };
    const put = await ask("put", "/apis/networking.k8s.io/v1/namespaces/default/ingresses/n", { body });
    expect([put.code, put.body.metadata.generation, put.body.metadata.resourceVersion]).toEqual([
      200,
      1,
      ingress.metadata.resourceVersion,
    ]);
    // but for network policies, whose strategy looks closer
    const policy = await make("/apis/networking.k8s.io/v1/namespaces/default/networkpolicies", {
      metadata: { name: "n" },
      spec: { podSelector: {} },
    });
    const open = { ...policy, spec: { ...policy.spec, ingress: [] } };
    expect(
      (await ask("put", "/apis/networking.k8s.io/v1/namespaces/default/networkpolicies/n", { body: open })).body
        .metadata.generation,
    ).toBe(2);
  });

  it("an applied object keeps what is empty, too", async () => {
    const at = "/apis/networking.k8s.io/v1/namespaces/default/ingresses/applied?fieldManager=m";
    const ingress = {
      apiVersion: "networking.k8s.io/v1",
      kind: "Ingress",
      metadata: { name: "applied" },
      spec: { rules: [] },
    };
    const { body } = await ask("patch", at, { body: ingress, type: APPLY });
    expect(body.message).toContain("spec: Invalid value: []: either `defaultBackend` or `rules` must be specified");
  });

  it("texts of types of their own are printed as JSON, others in Go's quotes", async () => {
    const pod = {
      metadata: { name: "p" },
      spec: { containers: [{ name: "<name>", image: "i", imagePullPolicy: "<policy>" }] },
    };
    const { message } = (await ask("post", `${HOME}/pods`, { body: pod })).body;
    expect(message).toContain('imagePullPolicy: Unsupported value: "\\u003cpolicy\\u003e": supported values: "Always"');
    expect(message).toContain('spec.containers[0].name: Invalid value: "<name>": a lowercase RFC 1123 label');
    const binding = {
      metadata: { name: "b" },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "<kind>", name: "x" },
    };
    const refused = await ask("post", "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings", {
      body: binding,
    });
    expect(refused.body.message).toContain(
      'roleRef.kind: Unsupported value: "<kind>": supported values: "Role", "ClusterRole"',
    );
  });

  it("a diff of volumes has the characters of HTML escaped", async () => {
    const volume = (path: string) => ({
      metadata: { name: "nfs" },
      spec: { capacity: { storage: "1Gi" }, accessModes: ["ReadWriteMany"], nfs: { server: "<nfs server ip>", path } },
    });
    await make("/api/v1/persistentvolumes", volume("/a"));
    const { code, body } = await ask("put", "/api/v1/persistentvolumes/nfs", { body: volume("/b") });
    expect([code, body.message]).toEqual([422, expect.stringContaining('"Server": "\\u003cnfs server ip\\u003e"')]);
  });

  it("what has no name yet is called by its prefix, or Unknown", async () => {
    const pod = { metadata: {}, spec: { serviceAccountName: "nobody", containers: [{ name: "c", image: "i" }] } };
    const why = 'is forbidden: error looking up service account default/nobody: serviceaccount "nobody" not found';
    const { body } = await ask("post", `${HOME}/pods`, { body: pod });
    expect([body.message, body.details]).toEqual([`pods "Unknown" ${why}`, { name: "Unknown", kind: "pods" }]);
    expect(
      (await ask("post", `${HOME}/pods`, { body: { ...pod, metadata: { generateName: "p-" } } })).body.message,
    ).toBe(`pods "p-" ${why}`);
  });

  it("the metadata of an Event is looked at only when the rest is right", async () => {
    await make("/api/v1/namespaces", { metadata: { name: "shop" } });
    const event = {
      type: "Warning",
      reason: "Refused",
      involvedObject: { apiVersion: "v1", kind: "Pod", name: "web" },
    };
    const { body } = await ask("post", "/api/v1/namespaces/shop/events", { body: event });
    expect(body.details.causes).toEqual([
      {
        reason: "FieldValueInvalid",
        message: 'Invalid value: "": does not match event.namespace',
        field: "involvedObject.namespace",
      },
    ]);
  });

  it("an Event of events.k8s.io is judged in the order of both sets of rules", async () => {
    const event = { type: "Warning", reason: "Refused", regarding: { apiVersion: "v1", kind: "Pod", name: "web" } };
    const { body } = await ask("post", "/apis/events.k8s.io/v1/namespaces/shop/events", { body: event });
    expect(body.details.causes.map(({ field }: { field: string }) => field)).toEqual([
      "involvedObject.namespace",
      "metadata.name",
      "eventTime",
    ]);
  });

  it("the metadata of a review stands in Go's order", async () => {
    const path = `/apis/authorization.k8s.io/v1/namespaces/default/localsubjectaccessreviews`;
    const { body } = await ask("post", path, {
      body: { metadata: { labels: { a: "b" } }, spec: { user: "u", resourceAttributes: { namespace: "default" } } },
    });
    expect(body.message).toContain(
      'metadata: Invalid value: {"namespace":"default","labels":{"a":"b"},"managedFields":',
    );
  });

  refusals(server, [
    [
      "a binding that says nothing",
      "post",
      `${HOME}/bindings`,
      failure(500, undefined, "target.name: Required value"),
      { body: {} },
    ],
  ]);
});

describe("changes of what must stay", () => {
  it("a revision's data is compared as it stands, null and all", async () => {
    const revision = (data: object) => ({ metadata: { name: "r" }, revision: 1, data });
    await make(`${APPS}/controllerrevisions`, revision({ a: [{ b: null }] }));
    const { body } = await ask("put", `${APPS}/controllerrevisions/r`, { body: revision({ a: [{}] }) });
    expect(body.message).toContain('data: Invalid value: {"a":[{}]}: field is immutable');
  });

  it("a scope without a text is a scope", async () => {
    await make(`${HOME}/resourcequotas`, { metadata: { name: "q" }, spec: { hard: { pods: "1" } } });
    const { body } = await ask("put", `${HOME}/resourcequotas/q`, {
      body: { metadata: { name: "q" }, spec: { hard: { pods: "1" }, scopes: [null] } },
    });
    expect(body.details.causes.map(({ message }: { message: string }) => message)).toContain(
      'Invalid value: [""]: field is immutable',
    );
  });

  it("the labels of a RuntimeClass are judged by both sets of rules", async () => {
    const path = "/apis/node.k8s.io/v1/runtimeclasses";
    const made = await make(path, { metadata: { name: "fast" }, handler: "fast" });
    const { body } = await ask("put", `${path}/fast`, {
      body: { ...made, metadata: { ...made.metadata, labels: { a: "<b>" } } },
    });
    expect(body.details.causes.filter(({ field }: { field: string }) => field === "metadata.labels")).toHaveLength(4);
  });
});

describe("amounts beyond 64 bits", () => {
  const LARGE = "99999999999999999999";
  refusals(server, [
    [
      "a quota",
      "post",
      `${HOME}/resourcequotas`,
      invalid(
        "ResourceQuota",
        "q",
        "spec.hard[pods]",
        "FieldValueInvalid",
        `Invalid value: "${LARGE}": must be an integer`,
      ),
      { body: { metadata: { name: "q" }, spec: { hard: { pods: LARGE } } } },
    ],
  ]);
  it("a claim", async () => {
    const claim = {
      metadata: { name: "c" },
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: LARGE } } },
    };
    const { code, headers } = await ask("post", `${HOME}/persistentvolumeclaims`, { body: claim });
    expect([code, warnings(headers)]).toEqual([
      201,
      expect.stringContaining(`fractional byte value \\"${LARGE}\\" is invalid, must be an integer`),
    ]);
  });
});

describe("TLS pairs that are none are warned of in Go's words", () => {
  const pem = (type: string, text: string): string => `-----BEGIN ${type}-----\n${text}\n-----END ${type}-----\n`;
  const key = pem("PRIVATE KEY", "MAA=");
  it.each([
    ["placeholders", "<your certificate>", "tls: failed to find any PEM data in certificate input"],
    ["no certificate", "bm9wZQ==", "x509: malformed certificate"],
    ["a certificate without content", "MAA=", "x509: malformed tbs certificate"],
    ["a certificate without a version", "MAQwAgUA", "x509: malformed serial number"],
  ])("%s", async (name, text, expected) => {
    const body = {
      ...secret(name.replaceAll(" ", "-"), { "tls.crt": pem("CERTIFICATE", text), "tls.key": key }),
      type: "kubernetes.io/tls",
    };
    const { code, headers } = await ask("post", `${HOME}/secrets`, { body });
    expect([code, warnings(headers)]).toEqual([201, `299 - "${expected}"`]);
  });
});

describe("who owns what", () => {
  it("an object with an item that cannot be named has no managedFields", async () => {
    const account = await make(`${HOME}/serviceaccounts`, { metadata: { name: "x" }, secrets: [{}] });
    expect(account.metadata.managedFields).toBeUndefined();
    expect(
      (await make(`${HOME}/serviceaccounts`, { metadata: { name: "y" }, secrets: [{ name: "s" }] })).metadata
        .managedFields,
    ).toHaveLength(1);
  });

  it("nobody owns the traffic policy of an external name once it was written back", async () => {
    const owns = (service: { metadata: object }): boolean =>
      JSON.stringify(service.metadata).includes("f:internalTrafficPolicy");
    const at = `${HOME}/services/ext`;
    await make(`${HOME}/services`, { metadata: { name: "ext" }, spec: { ports: [{ port: 80 }] } });
    const patched = await ask("patch", at, {
      body: { spec: { type: "ExternalName", externalName: "a.example" } },
      type: STRATEGIC,
    });
    expect([patched.body.spec.internalTrafficPolicy, owns(patched.body)]).toEqual([undefined, true]);
    const again = await ask("patch", at, { body: { metadata: { labels: { a: "b" } } }, type: MERGE });
    expect(owns(again.body)).toBe(true);
    const put = await ask("put", at, { body: again.body });
    expect([put.code, owns(put.body)]).toEqual([200, false]);
  });

  it("an applied object with managedFields is refused before its uid is looked at", async () => {
    const metadata = { name: "settings", uid: "11111111-2222-4333-8444-555555555555" };
    const apply = (object: object) =>
      ask("patch", `${HOME}/configmaps/settings?fieldManager=m`, { body: object, type: APPLY });
    const entry = { manager: "kubectl", operation: "Apply", apiVersion: "v1", fieldsType: "FieldsV1", fieldsV1: {} };
    expect((await apply({ ...config("settings"), metadata: { ...metadata, managedFields: [entry] } })).body).toEqual(
      failure(400, "BadRequest", "metadata.managedFields must be nil"),
    );
    expect((await apply({ ...config("settings"), metadata })).body.message).toContain(
      "uid mismatch: the provided object specified uid 11111111-",
    );
  });
});

describe("kinds without a table", () => {
  const accept = "application/json;as=Table;v=v1;g=meta.k8s.io";
  const accepted = ["application/json", "application/yaml", "application/vnd.kubernetes.protobuf"];
  const none = failure(406, "NotAcceptable", `only the following media types are accepted: ${accepted.join(", ")}`);
  refusals(server, [
    [
      "an access review",
      "post",
      "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
      none,
      { body: { spec: {} }, accept, raw: true },
    ],
    [
      "a token review",
      "post",
      "/apis/authentication.k8s.io/v1/tokenreviews",
      none,
      { body: { spec: {} }, accept, raw: true },
    ],
    ["a namespace's finalizers", "put", "/api/v1/namespaces/default/finalize", none, { body: {}, accept, raw: true }],
  ]);
  it("are answered as they are where the client takes that, too", async () => {
    const spec = { resourceAttributes: { verb: "get", resource: "pods" } };
    const path = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";
    const { code, body } = await ask("post", path, { body: { spec }, accept: `${accept},application/json` });
    expect([code, body.kind]).toEqual([201, "SelfSubjectAccessReview"]);
  });
});

it("the tracking of legacy tokens says since when", async () => {
  const { data, metadata } = await get200(
    "/api/v1/namespaces/kube-system/configmaps/kube-apiserver-legacy-service-account-token-tracking",
  );
  expect(data).toEqual({ since: metadata.creationTimestamp.slice(0, 10) });
});
