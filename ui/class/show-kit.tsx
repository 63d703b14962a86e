/** Shows above the cluster how a learner can work on their own machine. */
import { useState } from "preact/hooks";
import { loadChoice, saveChoice } from "../storage.js";
import { KitView, KUBECONFIG } from "./kit.js";
import { saveFile } from "./save-file.js";
import type { Kit } from "./state.js";

/** Remembers that the learner has saved the kubeconfig, and so knows the steps. */
const SAVED = "kubeconfig-saved";

function save(name: string, text: string): void {
  saveFile(name, text);
  if (name === KUBECONFIG) saveChoice("localStorage", SAVED, true);
}

export function KitBar({ of, language }: { readonly of: Kit; readonly language: string }) {
  const [isKnown] = useState(() => loadChoice("localStorage", SAVED) === true);
  return <KitView of={{ ...of, language }} isKnown={isKnown} save={save} />;
}
