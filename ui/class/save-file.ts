/** Saves a file like any download of the browser. */
export function saveFile(name: string, text: string): void {
  const href = URL.createObjectURL(new Blob([text], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name.split("/").at(-1) }).click();
  // some browsers read the file only after this function
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
