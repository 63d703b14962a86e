/** A bar above the cluster view that explains how learners can work on their own machines. */
import { useState } from "preact/hooks";
import { loadPreference, savePreference } from "../browser/storage.js";
import type { Kit } from "../protocol/class.js";
import { KitView, KUBECONFIG } from "./kit.js";
import { saveFile } from "./save-file.js";

/**
 * The localStorage key that is set once the learner has downloaded the kubeconfig. The instructions then start
 * collapsed.
 */
const KUBECONFIG_SAVED_KEY = "kubeconfig-saved";

function save(name: string, text: string): void {
  saveFile(name, text);
  if (name === KUBECONFIG) savePreference("localStorage", KUBECONFIG_SAVED_KEY, true);
}

export function KitBar({ of, language }: { readonly of: Kit; readonly language: string }) {
  const [isKnown] = useState(() => loadPreference("localStorage", KUBECONFIG_SAVED_KEY) === true);
  if (of.isUnreachable) return <strong class="kit">{of.learner}</strong>;
  return <KitView of={{ ...of, language }} isKnown={isKnown} save={save} />;
}
