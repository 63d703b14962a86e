import { SECRETS } from "../../client/api.js";
import { type Phrase, say, verbatim, withError } from "../../client/component/phrase.js";
import type { ConfigObject } from "../../kubelet/config.js";
import type { CheckRule } from "../context.js";
import { listRecords, readRelease, revisionOf } from "../helm-records.js";
import { maskValuesOf } from "../secret-masking.js";

const MAX_DESCRIPTION_LENGTH = 600;

/** Helm 4 names the resource that it waited for, and then appends that resource's status, which is not a wrapped error. */
function withDescription(failed: Phrase, description: string): ReturnType<typeof withError> {
  const [summary, status] = description.split(". status: ");
  const { cause, facts } = withError(failed, summary);
  return { cause, facts: status === undefined ? facts : [verbatim(description)] };
}

export const checkHelmRelease: CheckRule<ConfigObject> = ({ informers }, { ref, object }) => {
  const { namespace = "", labels: { owner, name = "", status } = {} } = object.metadata;
  if (owner !== "helm" || !name || status !== "failed") return [];
  const revisions = listRecords(informers, ref.kind, namespace).filter(
    ({ metadata }) => metadata.labels?.name === name,
  );
  if (revisions.some((other) => revisionOf(other) > revisionOf(object))) return [];

  const ownSecrets = informers
    .informer<ConfigObject>(SECRETS)
    .list(namespace)
    .filter(({ metadata }) => metadata.annotations?.["meta.helm.sh/release-name"] === name);
  const description = maskValuesOf(ownSecrets, readRelease(ref.kind, object).description).replace(/\s+/g, " ");
  const quote = description.slice(0, MAX_DESCRIPTION_LENGTH) + (description.length > MAX_DESCRIPTION_LENGTH ? "…" : "");
  const failed = say`revision ${revisionOf(object)} of Helm release ${name} has failed`;
  const deployed = revisions.find(({ metadata }) => metadata.labels?.status === "deployed");
  const { cause, facts } = quote
    ? withDescription(failed, quote)
    : { cause: say`${failed}. Its record is unreadable, so the cause is unknown`, facts: [] };
  return [
    {
      severity: "error",
      code: "HelmReleaseFailed",
      object: ref,
      field: "",
      message: cause,
      facts: deployed ? [...facts, say`the last successful revision is ${revisionOf(deployed)}`] : facts,
    },
  ];
};
