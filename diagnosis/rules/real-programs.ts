/** Says which containers run something real in place of a simulated program. */

import type { Container } from "../../api/kinds/schema/api/core.v1.js";
import { shorten } from "../../api/machinery/shorten.js";
import type { Pod } from "../../client/api.js";
import { inEnglish, type Phrase, say } from "../../client/explanations/phrase.js";
import type { RealRun } from "../../kubelet/pod/real-runtime.js";
import { maskSecrets } from "../containers/secret-masking.js";
import type { CheckContext, CheckRule } from "../context.js";
import type { OwnFinding, RawFinding } from "../findings/finding.js";
import { podsOf } from "../objects/workloads.js";

function describeRealRun({ ignoredFields, isPrivileged, sysctls }: RealRun): Phrase[] {
  const facts = sysctls
    .listChanged()
    .map(
      ({ name, value, machineValue }) =>
        say`${name} was set to ${value}, which only containers see: this machine has ${machineValue}`,
    );
  if (isPrivileged)
    facts.unshift(
      say`it is privileged, but gains nothing over this machine: no further capability, no device, and no write access to the machine's /proc/sys or /sys`,
    );
  if (ignoredFields.length > 0) facts.push(say`mockube ignores its ${ignoredFields.join(", ")}`);
  return facts;
}

const MAX_COMMAND_LENGTH = 300;

function describeCommandLine({ informers }: CheckContext, pod: Pod, words: readonly string[] = []): Phrase[] {
  const quoted = words
    .map((word) => maskSecrets(informers, pod, word))
    .map((word) => (/^\S+$/.test(word) ? word : JSON.stringify(word)));
  return words.length > 0 ? [say`its command line is: ${shorten(quoted.join(" "), MAX_COMMAND_LENGTH)}`] : [];
}

function describeProgram(
  context: CheckContext,
  pod: Pod,
  { name, image: containerImage = "" }: Container,
): Pick<RawFinding, "message" | "facts" | "isRealImage"> | undefined {
  const { uid = "" } = pod.metadata;
  const realRun = context.realRunOf(uid, name);
  if (realRun) {
    return {
      message: say`container ${name} runs its real image`,
      facts: describeRealRun(realRun),
      isRealImage: true,
    };
  }
  const externalProgram = context.externalProgramOf(uid, name);
  if (!externalProgram?.mapping) return undefined;
  const { image, command, network, isServer } = externalProgram.mapping;
  const [program = "mockube run"] = command;
  const { commandLine, otherRelease } = externalProgram;
  const facts = describeCommandLine(context, pod, commandLine);
  if (externalProgram.hasPrivateView)
    facts.push(say`that is a manifest's command, which cannot change your files unless cwdAccess is write`);
  if (!isServer) facts.push(say`the image's entry point did not run`);
  if (otherRelease) facts.push(say`its image is ${containerImage}, but this machine has ${otherRelease}`);
  return {
    message: say`container ${name} is a local process, because image ${image} is mapped to ${program} (network: ${network})`,
    facts,
  };
}

const checkSysctls = (realRun: RealRun | undefined): OwnFinding[] =>
  (realRun?.sysctls.listChanged() ?? [])
    .filter(({ isValid }) => !isValid)
    .map(({ name, value }) => ({
      severity: "warning",
      code: "InvalidSysctl",
      message: say`${name} was set to ${value}, which a real node refuses, because it is not a whole number`,
    }));

function checkSetup(context: CheckContext, { metadata }: Pod, container: string): OwnFinding[] {
  const { uid = "", name } = metadata;
  const mark = context.externalProgramOf(uid, container)?.unfinishedSetupMark;
  if (mark === undefined) return [];
  return [
    {
      severity: "warning",
      code: "UnfinishedSetup",
      message: say`the first start of the server in container ${container} of pod ${name} did not finish, so a database, a user or the work of an init script may be missing`,
      facts: [
        say`that start was killed or has failed, and as in the image, the entry point sets up only a new volume`,
        say`the evidence is ${mark}, which you can remove once the data is complete`,
      ],
    },
  ];
}

export const checkRealPrograms: CheckRule = (context, subject) => {
  const findings = new Map<string, OwnFinding>();
  for (const pod of podsOf(context.informers, subject)) {
    const { metadata, spec } = pod;
    for (const container of [...(spec.initContainers ?? []), ...spec.containers]) {
      const { name } = container;
      const description = describeProgram(context, pod, container);
      if (!description) continue;
      const problems = [
        ...checkSysctls(context.realRunOf(metadata.uid ?? "", name)),
        ...checkSetup(context, pod, name),
      ];
      for (const finding of problems) findings.set(inEnglish(finding.message), finding);
      findings.set(name, {
        severity: "note",
        code: "RealProgram",
        ...description,
      });
    }
  }
  return [...findings.values()];
};

export const checkUnusedMappings = (context: CheckContext): RawFinding[] =>
  context.unusedMappings().map((image) => ({
    severity: "note",
    code: "UnusedMapping",
    object: { kind: "Image", name: image },
    message: say`it is mapped to a local program, but no container has started with it since then`,
  }));
