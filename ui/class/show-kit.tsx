/** Shows above the page how a learner can work on their own machine. */
import { render } from "preact";
import type { PageApi } from "../api.js";
import { KitView, KUBECONFIG } from "./kit.js";
import type { Kit } from "./state.js";

/** Remembers that the learner has saved the kubeconfig, and so knows the steps. */
const KEPT = "mockube-kit";

/** Saves a file like any download of the browser. */
function saveFile(name: string, text: string): void {
  const href = URL.createObjectURL(new Blob([text], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name.split("/").at(-1) }).click();
  // some browsers read the file only after this function
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
  if (name === KUBECONFIG) localStorage.setItem(KEPT, "yes");
}

export async function showKit(root: HTMLElement, server: PageApi): Promise<void> {
  const kit = await server.ask<Kit>("/kit");
  const place = document.createElement("div");
  root.before(place);
  render(<KitView of={kit} isKnown={localStorage.getItem(KEPT) !== null} save={saveFile} />, place);
}
