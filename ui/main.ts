import { startApp } from "./app/index.js";
import { applySavedTheme } from "./browser/theme.js";
import { takeToken } from "./browser/token.js";
import { hasJoinPage, showJoinPage } from "./class/join.js";
import { startCurrentLab } from "./course/current-lab.js";
import { hasKit, isBoardToken } from "./protocol/class-tokens.js";
import { isCourseToken } from "./protocol/course-tokens.js";
import { createPageApi } from "./requests/api.js";

applySavedTheme();
// Opening another link in this tab changes only the URL fragment, so force a reload to use its token.
addEventListener("hashchange", () => location.reload());

const root = document.getElementById("page") as HTMLElement;
const token = takeToken();
const server = createPageApi(token, location.origin);
if (token === "" && (await hasJoinPage(server))) {
  // Setting the fragment reloads the page with the learner's token.
  showJoinPage(root, server, (learnerToken) => void location.assign(`/#${learnerToken}`));
} else if (isBoardToken(token)) (await import("./class/board.js")).startBoard(root, server);
else if (!isCourseToken(token) && !hasKit(token)) startApp(root, server, undefined, token);
else if (location.search === "?course") (await import("./course/page.js")).startCoursePage(root, server);
else await startCurrentLab(root, server, token);
