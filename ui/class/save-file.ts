/** Saves a file as a browser download. */
export function saveFile(name: string, text: string): void {
  const href = URL.createObjectURL(new Blob([text], { type: "application/octet-stream" }));
  const link = document.createElement("a");
  link.href = href;
  link.download = name.slice(name.lastIndexOf("/") + 1);
  link.click();
  // Revoke the URL later, because some browsers start the download asynchronously.
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
