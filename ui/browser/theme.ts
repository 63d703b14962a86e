/** Selects the light or dark theme. It follows the system until the user chooses one. */
const STORAGE_KEY = "mockube-theme";

export function applySavedTheme(): void {
  try {
    const chosen = localStorage.getItem(STORAGE_KEY);
    if (chosen) document.documentElement.dataset.theme = chosen;
  } catch {
    // The browser blocks storage, so keep the system's theme.
  }
}

export function switchTheme(): void {
  const { dataset } = document.documentElement;
  const isDark = dataset.theme ? dataset.theme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
  dataset.theme = isDark ? "light" : "dark";
  try {
    localStorage.setItem(STORAGE_KEY, dataset.theme);
  } catch {
    // The browser blocks storage, so the choice lasts only until the page is reloaded.
  }
}
