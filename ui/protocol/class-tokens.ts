/** Builds and classifies the tokens in class links. A token's prefix determines which page is shown. */
const BOARD_PREFIX = "board.";
const LEARNER_PREFIX = "learner.";

export const boardToken = (secret: string): string => BOARD_PREFIX + secret;
export const learnerToken = (secret: string): string => LEARNER_PREFIX + secret;
/** Returns the token that opens a learner's page for the teacher. */
export const teacherVisitToken = (board: string, id: string): string => `${board}/${encodeURIComponent(id)}`;

/**
 * Whether a token opens the teacher's board. With a `/` and a learner's ID appended, it opens that learner's page
 * instead.
 */
export const isBoardToken = (token: string): boolean => token.startsWith(BOARD_PREFIX) && !token.includes("/");
/** Whether a token opens a learner's page for the teacher. */
export const isTeacherVisit = (token: string): boolean => token.startsWith(BOARD_PREFIX) && token.includes("/");
/** Whether a token belongs to a learner. */
export const isLearnerToken = (token: string): boolean => token.startsWith(LEARNER_PREFIX);
/**
 * Whether the token opens a learner's page in a class, for the learner or the teacher. Such a page offers the files for
 * using kubectl on one's own machine.
 */
export const hasKit = (token: string): boolean => isLearnerToken(token) || isTeacherVisit(token);
