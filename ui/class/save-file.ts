/** Saves a file as a browser download. */
export function saveFile(name: string, text: string): void {
  const href = URL.createObjectURL(new Blob([text], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name.split("/").at(-1) }).click();
  // Revoke the URL later, because some browsers start the download asynchronously.
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
