/** Shows above the page how a learner can work on their own machine. */
import { render } from "preact";
import type { PageApi } from "../api.js";
import { KitView, KUBECONFIG } from "./kit.js";
import { saveFile } from "./save-file.js";
import type { Kit } from "./state.js";

/** Remembers that the learner has saved the kubeconfig, and so knows the steps. */
const KEPT = "mockube-kit";

function save(name: string, text: string): void {
  saveFile(name, text);
  if (name === KUBECONFIG) localStorage.setItem(KEPT, "yes");
}

export async function showKit(root: HTMLElement, server: PageApi): Promise<void> {
  const kit = await server.ask<Kit>("/kit");
  const place = document.createElement("div");
  root.before(place);
  render(<KitView of={kit} isKnown={localStorage.getItem(KEPT) !== null} save={save} />, place);
}
