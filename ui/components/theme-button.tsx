import { switchTheme } from "../browser/theme.js";

export const ThemeButton = ({ label }: { readonly label: string }) => (
  <button type="button" class="theme" aria-label={label} title={label} onClick={switchTheme}>
    ☾
  </button>
);
