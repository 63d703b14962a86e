import { createPageApi } from "./api.js";
import { startApp } from "./app.js";
import { hasJoinPage, showJoinPage } from "./class/join.js";
import { hasKit, isBoardToken } from "./class/tokens.js";
import { startCurrentLab } from "./course/current-lab.js";
import { isCourseToken } from "./course/tokens.js";
import { applySavedTheme } from "./theme.js";
import { takeToken } from "./token.js";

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
