import { createPageApi } from "./api.js";
import { startApp } from "./app.js";
import { startBoard } from "./class/board.js";
import { hasJoinPage, showJoinPage } from "./class/join.js";
import { opensBoard } from "./class/tokens.js";
import { useTheme } from "./theme.js";
import { takeToken } from "./token.js";

useTheme();
// opening another link in the same tab only changes the part behind the #
addEventListener("hashchange", () => location.reload());
const root = document.getElementById("page") as HTMLElement;
const token = takeToken();
const server = createPageApi(token, location.origin);
if (token === "" && (await hasJoinPage(server))) {
  // the page loads again with the learner's address
  showJoinPage(root, server, (found) => void location.assign(`/#${found}`));
} else if (opensBoard(token)) startBoard(root, server);
else startApp(root, server, undefined, token);
