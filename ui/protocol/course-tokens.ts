/** Builds and classifies the tokens of pages that move from lab to lab. */
const COURSE_PREFIX = "course.";
const RUN_SEPARATOR = "@";

export const courseToken = (secret: string): string => COURSE_PREFIX + secret;
export const isCourseToken = (token: string): boolean => token.startsWith(COURSE_PREFIX);

/**
 * Returns a token that is valid only during one run of a lab. A page sends every request with it, so its lesson, map,
 * files and terminals cannot belong to different labs.
 */
export const tokenForRun = (token: string, run: string): string => token + RUN_SEPARATOR + run;

export function splitRunToken(text: string): { readonly token: string; readonly run?: string } {
  const [token, run] = text.split(RUN_SEPARATOR);
  return { token, run };
}
