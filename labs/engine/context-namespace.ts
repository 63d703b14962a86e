/** A lab's commands are written for the `default` namespace, but a learner can choose another one for their context. */
import path from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { openKubeconfig } from "../../client/kubeconfig/document.js";
import { findByName, itemFields } from "../../client/kubeconfig/entries.js";
import { kubeconfigFiles } from "../../client/kubeconfig/locations.js";
import { adminUserName } from "../../client/kubeconfig/render.js";
import type { Lab } from "../definition/format.js";
import { type LabFolder, readFile, saveFile } from "../editor/folder.js";
import { hostFolder } from "../editor/host-folder.js";
import { phrasesFor } from "../text/phrases.js";
import { type LabSession, localizedProgress } from "./session.js";

/** A class parses each learner's kubeconfig every few seconds. */
const MAX_KUBECONFIG_LENGTH = 32 * 1024;
const CHANGES_CONTEXT = /set-context|use-context|kubens/;

/** Exams and imported scenarios leave the context to the learner, and so does a lab that teaches it. */
function expectsDefaultNamespace({ exam, dialect, steps, texts }: Lab): boolean {
  if (exam || dialect) return false;
  const instructions = [...texts.values()].flatMap((text) => [text.intro, ...text.steps.map((step) => step.text)]);
  return ![...instructions, ...steps.map(({ solution }) => solution)].some((text) => CHANGES_CONTEXT.test(text));
}

async function locateKubeconfig({ home, commandEnvironment }: LabSession): Promise<[LabFolder, string]> {
  if (home) return [await home.folder(), ".kube/config"];
  const [file = ""] = kubeconfigFiles(commandEnvironment.env.KUBECONFIG);
  return [hostFolder(path.dirname(file)), path.basename(file)];
}

function readOtherNamespace(folder: LabFolder, file: string) {
  const { text, version } = readFile(folder, file);
  if (text.length > MAX_KUBECONFIG_LENGTH || !text.includes("namespace")) return undefined;
  const document = openKubeconfig(text);
  const { current = "", contexts } = document.config();
  const context = itemFields(findByName(contexts, current), "context");
  const { namespace, user } = context;
  // The context of an added user has the namespace that its lesson gave it.
  if (user !== adminUserName(current) || typeof namespace !== "string" || /^(?:default)?$/.test(namespace))
    return undefined;

  function restoreDefault(): void {
    document.put("contexts", current, "context", { ...context, namespace: "default" });
    saveFile(folder, file, Buffer.from(document.text()), version);
  }
  return { namespace, restoreDefault };
}

async function findOtherNamespace(session: LabSession) {
  if (!expectsDefaultNamespace(session.lab)) return undefined;
  const location = await locateKubeconfig(session).catch(() => undefined);
  // kubectl itself reports a kubeconfig that cannot be read.
  return location && unlessThrows(() => readOtherNamespace(...location));
}

/** Says why the lab's commands do not find its objects, if the learner's context has another namespace. */
export async function describeOtherNamespace(session: LabSession): Promise<string | undefined> {
  const other = await findOtherNamespace(session);
  return other && phrasesFor(localizedProgress(session)).otherNamespace(other.namespace);
}

/** If the file cannot be saved, as on a full disk, the reset still counts, and the notice stays. */
export async function restoreDefaultNamespace(session: LabSession): Promise<void> {
  const other = await findOtherNamespace(session);
  if (other) unlessThrows(other.restoreDefault);
}
