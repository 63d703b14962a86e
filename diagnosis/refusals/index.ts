/** Words one entry of a container's record of refusals. */
import { baseNameOf, toReference } from "../../api/machinery/image-reference.js";
import { PODS, splitKey } from "../../client/api.js";
import { incidental, type Phrase, phraseValuesEqual, say, verbatim } from "../../client/explanations/phrase.js";
import { parseTime } from "../../client/helpers/time.js";
import type { ContainerName } from "../../containers/contract/index.js";
import { servicesAt } from "../../kubelet/kube-proxy/index.js";
import type { OperationFailure, RefusalEntry } from "../../kubelet/pod/refusals.js";
import { containersOf, type InspectedContainer } from "../containers/inspected.js";
import { maskSecrets, maskWords } from "../containers/secret-masking.js";
import type { CheckContext } from "../context.js";
import { findUnexpandedVariables } from "../evidence/injected.js";
import { causeIdOf, nameFrom, nameOf } from "../findings/cause-id.js";
import { explainFailure } from "../network/index.js";
import { explainApiDenial, type RequestMasks } from "./api.js";
import type { ExplainedRefusal } from "./explained.js";
import { describeMissingPage, describeMount, explainCapability, explainFile } from "./files.js";
import { explainFullClaim, explainFullServer } from "./full-claims.js";
import { withLockHolder } from "./locks.js";
import { describeCredentials, describeSharedService } from "./logins.js";

function adviseRealDatabase(server: InspectedContainer | undefined): Phrase {
  const entry = `{ image: ${baseNameOf(toReference(server?.container.image ?? "NAME"))} }`;
  return say`a driver needs a real server. To run this machine's (Linux only), add ${entry} to the run option, without a command. Or use the real image (--real-images)`;
}

function findContainer({ informers }: CheckContext, by: ContainerName | undefined): InspectedContainer | undefined {
  const [namespace = "", name = ""] = by?.pod.split("/") ?? [];
  const pod = by && informers.informer(PODS).get(namespace, name);
  return pod && containersOf(pod).find(({ container }) => container.name === by.container);
}

/** The whole request is masked, because its length shows whether it was shortened. The scheme is kept. */
function maskRequest(request: string, { mask, maskAll }: RequestMasks): string {
  const [start] = request.split("://", 1);
  return maskAll(request).replace(/^.*?(?=:\/\/)/, () => start.replace(/.*(?= )/, mask));
}

function explainFileFailure(
  context: CheckContext,
  client: InspectedContainer,
  failure: Extract<OperationFailure, { kind: "file" | "save" }>,
  mask: (text: string) => string,
  error: string,
): ExplainedRefusal {
  const { pod, container } = client;
  const path = mask(failure.target);
  const subject = say`container ${container.name} of ${nameOf(pod)}`;
  const access =
    failure.code === "ENOSPC" ? say`${subject} cannot write to ${path}` : say`${subject} cannot use ${path}`;
  const effect = failure.kind === "save" ? say`${nameOf(pod)} cannot save its data in ${path}` : access;
  const full = explainFullClaim(context, client, failure, effect);
  if (full) return full;
  const { reason, ...denial } = explainFile(context, client, failure, mask);
  return { cause: reason ? say`${effect}: ${error} (${reason})` : say`${effect}: ${error}`, ...denial };
}

function explainOperation(
  context: CheckContext,
  client: InspectedContainer,
  failure: OperationFailure,
  server: InspectedContainer | undefined,
): ExplainedRefusal {
  const { informers } = context;
  const { pod, container } = client;
  const mask = (text: string): string => maskSecrets(informers, pod, text, failure.config);
  const maskAll = (text: string): string => maskWords(informers, pod, text, failure.config);
  // Servers quote the user and the database, which may be too short for `mask`.
  const error = mask(failure.error).replace(/(?<=['"])[^'"\s]+(?=['"])/g, maskAll);
  const by = failure.by && incidental(nameFrom(pod.metadata.namespace, splitKey(failure.by.pod)));
  const peer = by ?? say`the server`;
  switch (failure.kind) {
    case "api":
      return explainApiDenial(context, failure.denied, { mask, maskAll });
    case "http": {
      if (failure.denied) return explainApiDenial(context, failure.denied, { mask, maskAll });
      const request = maskRequest(failure.target, { mask, maskAll });
      const facts =
        server && /^40[34]/.test(error)
          ? describeMissingPage(context, server, failure.target, pod.metadata.namespace)
          : [];
      return { cause: say`${peer} answered ${request} with ${error}`, facts };
    }
    case "login": {
      const [service] = servicesAt(informers, failure.address);
      const facts = [
        ...describeSharedService(context, service, pod.metadata.namespace),
        ...describeCredentials(context, client, failure, server),
      ];
      return { cause: say`${peer} refused the login of container ${container.name}: ${error}`, facts };
    }
    case "command": {
      const refused = say`${peer} refused ${failure.verb} from container ${container.name}`;
      const full = server && explainFullServer(context, server, failure.error, refused);
      return full
        ? { ...full, facts: [verbatim(error), ...full.facts] }
        : { cause: say`${refused}: ${error}`, facts: [] };
    }
    case "driver":
      return {
        cause: say`${peer} is a simulated database, and has refused the driver of container ${container.name}`,
        facts: [adviseRealDatabase(server)],
      };
    case "replication":
      return {
        cause: say`${nameOf(pod)} cannot replicate from ${peer}: ${error}`,
        facts: describeCredentials(context, client, failure, server),
      };
    case "lock":
      return withLockHolder(informers, pod, server?.pod, {
        cause: say`${nameOf(pod)} cannot lock ${mask(failure.target)}, because ${by ?? say`another process`} holds the lock`,
        facts: describeMount(context, client, failure.target),
      });
    case "capability":
      return {
        cause: say`container ${container.name} of ${nameOf(pod)} was denied an operation: ${failure.target}`,
        ...explainCapability(client, failure.lacks),
      };
    case "save":
    case "file":
      return explainFileFailure(context, client, failure, mask, error);
  }
}

/** Lists a container's refusals since one of its runs started. */
export const refusalsSince = (context: CheckContext, { pod, container }: InspectedContainer, startedAt?: string) =>
  context.refusals(pod.metadata.uid ?? "", container.name).filter(({ at }) => at >= (parseTime(startedAt) ?? 0));

/** Such a replication link says less than the lookup or connection that has broken it, which is recorded too. */
export const isUnreachable = (refusal: RefusalEntry): boolean =>
  refusal.kind === "replication" && refusal.state === "unreachable";

/** If the name that was looked up, or the refused part of a login, has kept a `$(NAME)`, that is the cause. */
function withUnexpanded(
  context: CheckContext,
  { pod, container }: InspectedContainer,
  refusal: RefusalEntry,
  explained: ExplainedRefusal,
): ExplainedRefusal {
  const sent = "credentials" in refusal ? refusal.credentials?.references : undefined;
  const host = (!refusal.kind && refusal.host?.toLowerCase()) || "";
  if (!sent?.length && !host.includes("$(")) return explained;
  const isUsed = (name: string): boolean => sent?.includes(name) ?? host.includes(`$(${name.toLowerCase()})`);
  const [reference] = findUnexpandedVariables(context, pod, container, { isUsed });
  if (!reference) return explained;
  return {
    cause: say`${reference}, so ${explained.cause}`,
    facts: explained.facts.filter((fact) => !phraseValuesEqual(fact, reference)),
    danglingId: causeIdOf([reference]),
  };
}

export function explainRefusal(
  context: CheckContext,
  client: InspectedContainer,
  refusal: RefusalEntry,
): ExplainedRefusal {
  const complete = (explained: ExplainedRefusal) => withUnexpanded(context, client, refusal, explained);
  if (refusal.kind) return complete(explainOperation(context, client, refusal, findContainer(context, refusal.by)));
  const { what, because, ...rest } = explainFailure({ ...context, pod: client.pod }, refusal);
  return complete({ facts: [], ...rest, cause: say`${what} failed: ${because}` });
}
