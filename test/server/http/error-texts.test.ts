/** Errors have Go's text, and never that of the JavaScript engine. */
import { describe, expect, it } from "vitest";
import { messageOrRethrow, publicMessage } from "../../../api/machinery/engine-errors.js";
import { deserializeError, serializeError } from "../../../server/replica-pool/messages.js";
import { createApp, createPipeline } from "../pipeline/test-pipeline.js";
import { APPLY, APPS_DEFAULT, CORE_DEFAULT, deployment, MERGE, useTestServer } from "./support.js";

const { request, create } = useTestServer();
const messageOf = async (path: string, body: object): Promise<string> =>
  (await request("post", `${path}?dryRun=All`, { body })).body.message;

describe("an internal error", () => {
  const bug = new TypeError("Cannot read properties of null (reading 'type')");

  it("is logged, and returned as a 500 without the JavaScript message", async () => {
    const fail = () => {
      throw bug;
    };
    const { app, internal } = createApp(
      await createPipeline({ authenticator: { authenticateRequest: fail, authenticateToken: fail } }),
    );
    const response = await app.inject(`${CORE_DEFAULT}/pods`);
    await app.close();
    expect([response.statusCode, response.json().message]).toEqual([
      500,
      "Internal error occurred: unexpected error in mockube",
    ]);
    expect(internal.map(({ error }) => error)).toEqual([bug]);
  });

  it("stays hidden when it comes from a worker thread", () => {
    expect(publicMessage(deserializeError(serializeError(bug)))).toBe("unexpected error in mockube");
  });

  it("stays hidden when another error quotes it", () => {
    const error = new Error(`cannot commit: ${bug.message}`, { cause: bug });
    expect(publicMessage(error)).toBe("cannot commit: unexpected error in mockube");
  });

  it("is not mistaken for bad input", () => {
    expect(() => messageOrRethrow(bug)).toThrow(bug);
    expect(messageOrRethrow(new Error("apiVersion must not be empty"))).toBe("apiVersion must not be empty");
  });
});

describe("JSON in an annotation", () => {
  it.each([
    ["a word", "all", "invalid character 'a' looking for beginning of value"],
    ["a character of two bytes", "é", "invalid character 'Ã' looking for beginning of value"],
    ["an object", "{}", "json: cannot unmarshal object into Go value of type []core.Toleration"],
    ["a list of numbers", "[1]", "json: cannot unmarshal number into Go value of type core.Toleration"],
    ["a wrong type", '[{"KEY":1}]', "json: cannot unmarshal number into Go struct field Toleration.Key of type string"],
    ["null", "[null]", "operator must be Exists when `key` is empty"],
    ["excessive nesting", "[".repeat(200_000), "invalid character '[' exceeded max depth"],
  ])("reports Go's error for %s in the tolerations annotation", async (_what, text, message) => {
    const body = deployment("web");
    body.spec.template.metadata.annotations = { "scheduler.alpha.kubernetes.io/tolerations": text };
    expect(await messageOf(`${APPS_DEFAULT}/deployments`, body)).toContain(message);
  });
});

describe("CRD schema errors", () => {
  const refusal = (schema: object) =>
    messageOf("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
      metadata: { name: "doors.example.com" },
      spec: {
        group: "example.com",
        scope: "Cluster",
        names: { plural: "doors", kind: "Door" },
        versions: [{ name: "v1", storage: true, schema: { openAPIV3Schema: { type: "object", ...schema } } }],
      },
    });

  it.each([1, "a", true, null])("rejects dependencies with the value %s", async (value) => {
    expect(await refusal({ dependencies: { size: value } })).toContain("Forbidden: dependencies is not supported");
  });

  it("reports the full path of a type error in nested items", async () => {
    expect(await refusal({ items: { items: { pattern: 1 } } })).toContain(
      "JSONSchemaProps.spec.versions.schema.openAPIV3Schema.items.items.pattern of type string",
    );
  });
});

describe("values in errors", () => {
  it("prints a string of a named Go type as JSON", async () => {
    const spec = { ports: [{ port: 80 }], externalTrafficPolicy: "<none>" };
    expect(await messageOf(`${CORE_DEFAULT}/services`, { metadata: { name: "web" }, spec })).toContain(
      String.raw`Invalid value: "\u003cnone\u003e"`,
    );
  });

  it("prints an immutable Event field with Go's field names", async () => {
    const reporter = { reportingController: "example.com/a", reportingInstance: "a" };
    const events = "/apis/events.k8s.io/v1/namespaces/default/events";
    const eventTime = "2024-03-01T10:00:00.000000Z";
    await create(events, { metadata: { name: "e" }, eventTime, type: "Normal", reason: "R", action: "A", ...reporter });
    const { body } = await request("patch", `${events}/e`, { body: { deprecatedSource: { host: "h" } }, type: MERGE });
    expect(body.message).toContain('source: Invalid value: {"Component":"","Host":"h"}: field is immutable');
  });

  it("reports the first of two type errors in a merge patch, in key order", async () => {
    await create(`${APPS_DEFAULT}/deployments`, deployment("api"));
    const patch = { spec: { replicas: "a", paused: 1 } };
    const { body } = await request("patch", `${APPS_DEFAULT}/deployments/api`, { body: patch, type: MERGE });
    expect(body.message).toContain("DeploymentSpec.spec.paused of type bool");
  });

  it("prints an unparsable apiVersion as empty", async () => {
    const applied = { apiVersion: "a/b/c", kind: "Service" };
    const { body } = await request("patch", `${CORE_DEFAULT}/services/web?fieldManager=a`, {
      body: applied,
      type: APPLY,
    });
    expect(body.message).toBe("invalid object type: /, Kind=");
  });

  it("accepts an apiVersion with an empty group", async () => {
    const applied = { apiVersion: "/v1", kind: "ConfigMap", metadata: { name: "slash" } };
    const { code, body } = await request("patch", `${CORE_DEFAULT}/configmaps/slash?fieldManager=a`, {
      body: applied,
      type: APPLY,
    });
    expect([code, body.apiVersion]).toEqual([201, "v1"]);
  });

  it("reports 'is a directory' for a region given as timeZone", async () => {
    const cronJob = { metadata: { name: "nightly" }, spec: { schedule: "@daily", timeZone: "Asia" } };
    expect(await messageOf("/apis/batch/v1/namespaces/default/cronjobs", cronJob)).toContain('"Asia": is a directory');
  });

  it("treats an IPv4-mapped CIDR as IPv4", async () => {
    const cidr = { metadata: { name: "more" }, spec: { cidrs: ["::ffff:10.1.0.0/112", "10.2.0.0/16"] } };
    expect(await messageOf("/apis/networking.k8s.io/v1/servicecidrs", cidr)).toContain("no more than one IP for each");
  });
});
