import { Option } from "commander";

/** Returns the user's language, such as `ko` for ko_KR.UTF-8. A lab's shell overrides it with MOCKUBE_LANGUAGE. */
function systemLanguage(): string {
  const { MOCKUBE_LANGUAGE, LC_ALL, LC_MESSAGES, LANG } = process.env;
  return /^[a-z]{2}/.exec(MOCKUBE_LANGUAGE || LC_ALL || LC_MESSAGES || LANG || "")?.[0] ?? "en";
}

export const languageOption = (): Option =>
  new Option("--language <code>", "output language, such as en or ko").default(
    systemLanguage(),
    "your system's language",
  );
