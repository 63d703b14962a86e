/** The admission webhook of Kubernetes' own tests. Source: test/images/agnhost/webhook/main.go. */
import { goJson } from "../../../../api/machinery/go-json.js";
import type { Process } from "../../../kernel/program.js";
import { CLOSE_CONNECTION, type WebHandler, type WebResponse } from "../../../lib/net/http-server.js";
import { parseGoFlags } from "../../go/flags.js";
import { writeKlog } from "../../go/log.js";
import { createTextResponse, httpError, notFound } from "../../go/web.js";
import { FATAL_EXIT_CODE, LOG_FLAGS, loadTlsIdentity, TLS_FLAGS } from "../identity.js";
import { readReview } from "../reviews.js";
import type { AgnhostCommand } from "../servers.js";
import { serve } from "../serving.js";
import * as verdicts from "./verdicts.js";

const DELAY_MS = 5000;
const REVIEW_VERSIONS = ["admission.k8s.io/v1", "admission.k8s.io/v1beta1"];

type AgnhostHandler = (
  request: verdicts.AdmissionRequest,
  process: Process,
) => ReturnType<typeof verdicts.admitPods> | undefined | Promise<verdicts.AgnhostVerdict | undefined>;

const handlers = (sidecarImage: string): Readonly<Record<string, AgnhostHandler>> => ({
  async "/always-allow-delay-5s"(request, process) {
    await process.sleep(DELAY_MS);
    return verdicts.alwaysAllow(request);
  },
  "/always-deny": verdicts.alwaysDeny,
  "/add-label": verdicts.addLabel,
  "/pods": verdicts.admitPods,
  "/pods/attach": verdicts.admitAttach,
  "/mutating-pods": verdicts.mutatePods,
  "/mutating-pods-sidecar": verdicts.addSidecar(sidecarImage),
  "/configmaps": verdicts.admitConfigMaps,
  "/mutating-configmaps": verdicts.mutateConfigMaps,
  "/custom-resource": verdicts.admitCustomResources,
  "/mutating-custom-resource": verdicts.mutateCustomResources,
  "/crd": verdicts.admitCrd,
});

interface AdmissionReview {
  readonly kind?: string;
  readonly apiVersion?: string;
  readonly request?: verdicts.AdmissionRequest;
}

async function reply(process: Process, handler: AgnhostHandler, body: Buffer): Promise<WebResponse> {
  const review = readReview<AdmissionReview>(
    body.toString(),
    "AdmissionReview",
    REVIEW_VERSIONS,
    (reason) => `Request could not be decoded: ${reason}`,
  );
  if (typeof review === "string") {
    await writeKlog(process, review, "E", "main.go:114");
    return httpError(review, 400);
  }

  const { kind, apiVersion, request } = review;
  const verdict = request && (await handler(request, process));
  // "forever" simulates a webhook that hangs and never responds.
  if (verdict === "forever") return process.until(new Promise<never>(() => {}));
  // For an unexpected request, upstream's handler panics, which closes the connection without a response.
  if (!verdict) return CLOSE_CONNECTION;
  return createTextResponse(goJson({ kind, apiVersion, response: { uid: request.uid, ...verdict } }), 200, {
    "Content-Type": "application/json",
  });
}

export const webhook: AgnhostCommand = async (process, args) => {
  const { flags } = parseGoFlags(args, { ...TLS_FLAGS, ...LOG_FLAGS, port: 443, "sidecar-image": "" }, { v: "v" });
  const identity = await loadTlsIdentity(process, flags, "config.go:34");
  if (!identity) return FATAL_EXIT_CODE;
  const handlersByPath = handlers(flags["sidecar-image"]);
  const handleRequest: WebHandler = async ({ path, headers, body }, child) => {
    if (path === "/readyz") return createTextResponse("ok");
    if (!Object.hasOwn(handlersByPath, path)) return notFound();
    const type = headers["content-type"] ?? "";
    if (type !== "application/json") {
      await writeKlog(child, `contentType=${type}, expect application/json`, "E", "main.go:104");
      return createTextResponse("");
    }
    if (flags.v >= 2) await writeKlog(child, `handling request: ${body.toString()}`, "I", "main.go:108");
    return reply(child, handlersByPath[path] as AgnhostHandler, body);
  };
  return serve(process, [[flags.port, handleRequest, identity]]);
};
