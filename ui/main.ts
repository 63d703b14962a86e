import { createPageApi } from "./api.js";
import { startApp } from "./app.js";
import { startBoard } from "./class/board.js";
import { hasJoinPage, showJoinPage } from "./class/join.js";
import { isBoardToken } from "./class/tokens.js";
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
} else if (isBoardToken(token)) startBoard(root, server);
else startApp(root, server, undefined, token);
