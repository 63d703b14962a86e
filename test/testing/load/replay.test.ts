import { describe, expect, it } from "vitest";
import type { AuditEvent } from "../../../cluster/index.js";
import { isPlayable, toRequest } from "../../../testing/load/replay.js";

const PATH = "/apis/apps/v1/namespaces/shop/deployments";
const event = (more: Partial<AuditEvent>): AuditEvent => ({
  level: "Request",
  auditID: "1",
  stage: "ResponseComplete",
  requestURI: `${PATH}/web`,
  verb: "patch",
  user: { username: "kubernetes-admin" },
  objectRef: { resource: "deployments", namespace: "shop", name: "web", apiGroup: "apps" },
  responseStatus: { code: 200 },
  requestObject: { spec: {} },
  ...more,
});

describe("audit log replay", () => {
  it("includes only successful writes by users and operators", () => {
    const deployments = { resource: "deployments", namespace: "shop", name: "web" };
    const played = [
      event({}),
      event({ user: { username: "system:serviceaccount:shop:operator" } }),
      event({ objectRef: { ...deployments, subresource: "scale" } }),
    ];
    const others = [
      event({ verb: "get" }),
      event({ stage: "RequestReceived" }),
      event({ responseStatus: { code: 409 } }),
      event({ requestURI: `${PATH}/web?dryRun=All` }),
      event({ user: { username: "system:serviceaccount:kube-system:replicaset-controller" } }),
      event({ user: { username: "system:kube-scheduler" } }),
      event({ objectRef: { resource: "pods", subresource: "exec" } }),
      event({ objectRef: { resource: "subjectaccessreviews" } }),
      event({ objectRef: undefined, requestURI: "/mockube/forks", verb: "create" }),
    ];
    expect(played.map(isPlayable)).not.toContain(false);
    expect(others.map(isPlayable)).not.toContain(true);
  });

  it.each<[type: string, more: Partial<AuditEvent>]>([
    ["application/json-patch+json", { requestObject: [{ op: "remove", path: "/spec" }] }],
    ["application/strategic-merge-patch+json", {}],
    [
      "application/merge-patch+json",
      { objectRef: { resource: "certificates", name: "web", apiGroup: "cert-manager.io" } },
    ],
    [
      "application/apply-patch+yaml",
      { requestObject: { apiVersion: "apps/v1", kind: "Deployment" }, requestURI: `${PATH}/web?fieldManager=kubectl` },
    ],
  ])("infers the content type %s from a patch", (contentType, more) => {
    expect(toRequest(event(more), 0)).toMatchObject({ contentType, method: "PATCH", objectPath: `${PATH}/web` });
  });

  it("strips UIDs, resourceVersions and preconditions, and reuses generated names", () => {
    const bodyOf = (more: Partial<AuditEvent>): unknown => JSON.parse(toRequest(event(more), 0)?.body ?? "null");
    expect(
      bodyOf({ verb: "update", requestObject: { metadata: { name: "web", uid: "1", resourceVersion: "2" } } }),
    ).toEqual({ metadata: { name: "web" } });
    expect(
      bodyOf({
        verb: "delete",
        requestObject: { apiVersion: "meta.k8s.io/__internal", kind: "DeleteOptions", preconditions: { uid: "1" } },
      }),
    ).toEqual({
      apiVersion: "v1",
      kind: "DeleteOptions",
    });
    const createEvent = {
      objectRef: { resource: "deployments", namespace: "shop" },
      responseObject: { metadata: { name: "web-x2" } },
      requestURI: PATH,
    };
    expect(bodyOf({ ...createEvent, verb: "create", requestObject: { metadata: { generateName: "web-" } } })).toEqual({
      metadata: { generateName: "web-", name: "web-x2" },
    });
  });

  it("skips events without a requestObject, except for deletions", () => {
    expect(toRequest(event({ requestObject: undefined }), 0)).toBeUndefined();
    expect(toRequest(event({ verb: "delete", requestObject: undefined }), 0)).toMatchObject({
      method: "DELETE",
      contentType: undefined,
      body: undefined,
    });
  });
});
