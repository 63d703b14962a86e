/** vi's `:set` command, and the options that this editor implements. */

export interface ViSettings {
  number: boolean;
  relativenumber: boolean;
  autoindent: boolean;
  expandtab: boolean;
  ignorecase: boolean;
  smartcase: boolean;
  readonly: boolean;
  list: boolean;
  tabstop: number;
  shiftwidth: number;
  softtabstop: number;
}

type Flag = { [K in keyof ViSettings]: ViSettings[K] extends boolean ? K : never }[keyof ViSettings];
type Size = Exclude<keyof ViSettings, Flag>;

const FLAG_ABBREVIATIONS: Readonly<Record<string, Flag>> = {
  nu: "number",
  rnu: "relativenumber",
  ai: "autoindent",
  et: "expandtab",
  ic: "ignorecase",
  scs: "smartcase",
  ro: "readonly",
};
const SIZE_ABBREVIATIONS: Readonly<Record<string, Size>> = { ts: "tabstop", sw: "shiftwidth", sts: "softtabstop" };
/** Options that `:set` accepts, but that have no effect in this editor. */
const IGNORED =
  /^(?:no)?(?:paste|ruler|ru|showcmd|sc|showmode|smd|hlsearch|hls|incsearch|is|wrap|mouse|syntax|syn|compatible|cp|nocp|backup|swapfile|swf|bs|backspace|cursorline|cul|cuc|cursorcolumn|background|bg|encoding|enc|fileencoding|fenc|fileformat|ff|filetype|ft|hidden|laststatus|ls|scrolloff|so|smartindent|si|smarttab|sta|cindent|cin|title|visualbell|vb|errorbells|eb|wildmenu|wmnu|clipboard|cb|undofile|udf|textwidth|tw|foldmethod|fdm|showmatch|sm|termguicolors|tgc|t_Co|modeline|ml|lazyredraw|ttyfast|history|hi|autoread|ar|indentkeys|indk)$/;

export const viDefaults = (): ViSettings => ({
  number: false,
  relativenumber: false,
  autoindent: false,
  expandtab: false,
  ignorecase: false,
  smartcase: false,
  readonly: false,
  list: false,
  tabstop: 8,
  shiftwidth: 8,
  softtabstop: 0,
});

const isFlag = (settings: ViSettings, name: string): name is Flag =>
  typeof settings[name as keyof ViSettings] === "boolean";
const isSize = (settings: ViSettings, name: string): name is Size =>
  typeof settings[name as keyof ViSettings] === "number";
const fullName = (name: string): string => {
  if (Object.hasOwn(FLAG_ABBREVIATIONS, name)) return FLAG_ABBREVIATIONS[name];
  return Object.hasOwn(SIZE_ABBREVIATIONS, name) ? SIZE_ABBREVIATIONS[name] : name;
};

const NO_MESSAGE = "";

function setOrShowSize(settings: ViSettings, name: Size, value: string | undefined, word: string): string {
  if (value === undefined) return `  ${name}=${settings[name]}`;
  if (!/^\d{1,3}$/.test(value) || (name === "tabstop" && Number(value) === 0))
    return `E487: Argument must be positive: ${word}`;
  settings[name] = Number(value);
  return NO_MESSAGE;
}

/** Applies one argument of `:set`. Returns the message to show, if any. */
export function setOption(settings: ViSettings, word: string): string {
  // Parse `name`, `name!` (toggle), `name?` (query), or `name=value`.
  const [, typedName = "", sign = "", value] = /^([a-zA-Z_]+)(?:([!?])|[=:](.*))?$/.exec(word) ?? [];
  const name = fullName(typedName);
  if (isSize(settings, name)) return setOrShowSize(settings, name, value, word);

  // The prefix `no` clears a flag, and `inv` toggles it.
  const [, prefix = "", rest = ""] = isFlag(settings, name) ? [] : (/^(no|inv)(.+)$/.exec(typedName) ?? []);
  const flag = prefix === "" ? name : fullName(rest);
  if (!isFlag(settings, flag)) return IGNORED.test(typedName) ? NO_MESSAGE : `E518: Unknown option: ${word}`;
  if (sign === "?") return `${settings[flag] ? "  " : "no"}${flag}`;
  const isToggle = sign === "!" || prefix === "inv";
  settings[flag] = isToggle ? !settings[flag] : prefix !== "no";
  return NO_MESSAGE;
}

/** The indentation width for `>` and `<`. */
export const shiftWidthOf = ({ shiftwidth, tabstop }: ViSettings): number => shiftwidth || tabstop;
/** The width of Tab in insert mode. */
export const tabWidthOf = ({ softtabstop, tabstop }: ViSettings): number => softtabstop || tabstop;
