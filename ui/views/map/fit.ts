/** Handles a band of the map that is wider than its pane. */

/** Sets `--fit`, by which ui/styles/map.css may shrink the band. If it is still too wide, scrolls the pods into view. */
export function fitBand(band: HTMLElement): void {
  const sheet = band.querySelector(".sheet");
  const neededWidth = sheet && Number.parseFloat(getComputedStyle(sheet).minWidth);
  if (neededWidth && band.parentElement)
    band.style.setProperty("--fit", String(band.parentElement.clientWidth / neededWidth));
  const pods = band.querySelector(".of-pods");
  if (pods) band.scrollLeft += Math.max(0, pods.getBoundingClientRect().right - band.getBoundingClientRect().right);
}

/** Returns a function that stops observing. */
export function onWidthChange(element: HTMLElement, callback: () => void): () => void {
  let width = element.offsetWidth;
  const observer = new ResizeObserver(() => {
    if (element.offsetWidth === width) return;
    width = element.offsetWidth;
    // Browsers report an error if an observer changes the size of its own element.
    requestAnimationFrame(callback);
  });
  observer.observe(element);
  return () => observer.disconnect();
}
