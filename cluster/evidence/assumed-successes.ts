/**
 * Remembers the containers that succeeded although their script needed a result that mockube does not know. A cluster
 * shares one record with all its forks, because they and their namespaces are usually gone when the run ends. It is
 * kept in memory.
 */

import { PODS, type Pod } from "../../client/api.js";
import type { Informers } from "../../client/client.js";
import { type Caller, inEnglish } from "../../client/explanations/phrase.js";
import { addressedTo, USAGE } from "../../client/explanations/usage.js";
import type { Assumption, ImageInventory, OnAssumption } from "../../containers/contract/index.js";
import { formatUnprovenMessage } from "../../diagnosis/causes/unproven.js";
import { maskSecretsInSkip } from "../../diagnosis/containers/secret-masking.js";
import { formatObject } from "../../diagnosis/findings/finding.js";
import { isHelmTest, topWorkloadOf } from "../../diagnosis/objects/workloads.js";
import { toRecordField } from "../../kubelet/logs/skipped.js";
import { parseExit, readContainerAnnotation, readSpecificAnnotation } from "../../kubelet/placeholder/annotations.js";
import { adviseRealImages, explainDatabases } from "../../simulation/images/real-image-advice.js";
import { type FailingAssumptions, judgeAssumptions } from "./assumption-policy.js";
import { ReadyPlaceholders } from "./ready-placeholders.js";

const MAX_RECORDED = 1000;
const MAX_LISTED = 5;

/** mockube's `kind` command takes options from a config file. */
type Reader = Caller | "kind";

interface AssumedSuccess {
  /** Names the container and the assumption. Replicas, retries and forks have the same line. */
  readonly line: string;
  /** What would have to run for real, as of that moment. */
  readonly images: ImageInventory;
  wasTaken?: boolean;
}

const inKindConfig = (setting: string): string => `\`${setting}\` in the file that MOCKUBE_KIND_CONFIG names`;

function describeRealRemedy(inventories: readonly ImageInventory[], reader: Reader): string {
  const advice = adviseRealImages([], {
    real: inventories[0].real,
    placeholders: inventories.flatMap(({ placeholders }) => placeholders),
    databases: inventories.flatMap(({ databases }) => databases),
  });
  const { names } = advice;
  const flag = `--real-images ${names.includes("*") ? "'*'" : names.join()}`;
  const option =
    reader === "kind"
      ? inKindConfig(`realImages: ${JSON.stringify(names)}`)
      : addressedTo(reader, inEnglish)(USAGE.realImages(names, flag));
  return `For a real result, start a new cluster with ${option} (needs Linux and Podman).${explainDatabases(advice)}`;
}

function describeSuccesses(successes: readonly AssumedSuccess[], hasDropped: boolean, reader: Reader): string[] {
  if (successes.length === 0) return [];
  const unlisted = successes.length - MAX_LISTED;
  const failing =
    reader === "kind" ? inKindConfig("failOnAssumption: true") : addressedTo(reader, inEnglish)(USAGE.failOnAssumption);
  return [
    `${successes.length === 1 ? "this container" : "these containers"} succeeded, but mockube assumed the result:`,
    ...successes.slice(0, MAX_LISTED).map(({ line }) => `  ${line}`),
    ...(unlisted > 0 ? [`  and ${hasDropped ? "at least " : ""}${unlisted} more`] : []),
    describeRealRemedy(
      successes.map(({ images }) => images),
      reader,
    ),
    `To make such a container fail, use ${failing}.`,
  ];
}

export class AssumedSuccesses {
  /** By line, oldest first. */
  private readonly successes = new Map<string, AssumedSuccess>();
  private hasDropped = false;
  readonly readyPlaceholders = new ReadyPlaceholders();

  /** `listImages` is called only for a new line. */
  add(line: string, listImages: () => ImageInventory): void {
    if (this.successes.has(line)) return;
    this.successes.set(line, { line, images: listImages() });
    if (this.successes.size <= MAX_RECORDED) return;
    const [oldest] = this.successes.keys();
    this.successes.delete(oldest);
    this.hasDropped = true;
  }

  /** For whoever stops the cluster. It repeats what test helpers have taken, because a runner may hide their output. */
  describeAll(reader: Reader): string | undefined {
    return this.describe([...this.successes.values()], this.readyPlaceholders.describeAll(), reader);
  }

  /** For test helpers, which ask repeatedly. Leaves out what an earlier call has returned. */
  takeNew(reader: Reader): string | undefined {
    const untaken = [...this.successes.values()].filter(({ wasTaken }) => !wasTaken);
    for (const success of untaken) success.wasTaken = true;
    return this.describe(untaken, this.readyPlaceholders.takeNew(), reader);
  }

  private describe(successes: readonly AssumedSuccess[], placeholders: string | undefined, reader: Reader) {
    const lines = describeSuccesses(successes, this.hasDropped, reader);
    return [...lines, ...(placeholders ? [placeholders] : [])].join("\n") || undefined;
  }
}

interface AssumptionSettings {
  readonly record: AssumedSuccesses;
  readonly failing: FailingAssumptions;
  /** Who reads a container's log is not known, so a message can only follow how the cluster was started. */
  readonly reader: "cli" | "kind";
  readonly informers: Informers;
  listImages(): ImageInventory;
}

/** The pod of a Job does not have the Job's annotations. */
export const isInHelmTest = (informers: Informers, pod: Pod): boolean =>
  isHelmTest(topWorkloadOf(informers, pod).object);

/** Lists what would have to run for real to give a container a result. */
function imagesFor(
  { record, listImages, informers }: AssumptionSettings,
  image: string,
  { isAboutServer, server }: Assumption,
): ImageInventory {
  const images = listImages();
  if (server) {
    const all = informers
      .informer(PODS)
      .list()
      .flatMap(({ spec }) => spec.containers.map(({ image = "" }) => image));
    return { ...images, placeholders: all.filter((name) => name.split("/").at(-1)?.startsWith(server)) };
  }
  // An earlier check with the same image counts as a placeholder, although its tools are simulated.
  const servers = images.placeholders.filter((other) => other !== image || record.readyPlaceholders.hasImage(image));
  return { ...images, placeholders: isAboutServer && servers.length > 0 ? servers : [image, ...servers] };
}

function describeOptOut({ failing, reader }: AssumptionSettings): string[] {
  if (failing === "all") return [];
  const option =
    reader === "kind" ? inKindConfig("assumeSuccess: true") : "--assume-success (assumeSuccess in the library)";
  return [`To let such containers succeed, use ${option}.`];
}

/** Creates the callback that fails such a container, or records its success. */
export const createAssumptionHandler =
  (settings: AssumptionSettings): OnAssumption =>
  (assumptions, { pod: key = "", name }) => {
    const { record, failing, reader, informers } = settings;
    const [namespace, podName] = key.split("/");
    const pod = informers.informer<Pod>(PODS).get(namespace, podName);
    const container = [...(pod?.spec.containers ?? []), ...(pod?.spec.initContainers ?? [])].find(
      (candidate) => candidate.name === name,
    );
    // Nobody sees the result of a pod that is gone, and a debug container has a user who reads its output.
    if (!pod || !container) return undefined;
    const isInit = !pod.spec.containers.includes(container);
    // The user has said how this container ends.
    if (parseExit((isInit ? readSpecificAnnotation : readContainerAnnotation)(pod, container, "exit")))
      return undefined;
    const facts = {
      isInHelmTest: isInHelmTest(informers, pod),
      isInit,
      restartsForever: pod.spec.restartPolicy === "Always",
      hasTerminal: container.tty === true,
    };
    const verdict = judgeAssumptions(assumptions, facts, failing);
    if (!verdict) return undefined;

    const { missing = "" } = maskSecretsInSkip(informers, pod, {
      source: "command",
      missing: verdict.assumption.reason,
    });
    const reason = toRecordField(missing);
    const listImages = (): ImageInventory => imagesFor(settings, container.image ?? "", verdict.assumption);
    if (verdict.fails)
      return formatUnprovenMessage(reason, [describeRealRemedy([listImages()], reader), ...describeOptOut(settings)]);
    const workload = formatObject(topWorkloadOf(informers, pod).ref);
    record.add(`${workload} in namespace ${namespace}, container ${name}: ${reason}`, listImages);
    return undefined;
  };
