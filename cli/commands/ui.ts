import { spawn } from "node:child_process";
import { Command } from "commander";
import { connect, requireSuccess } from "../../client/remote/cluster-api.js";
import { print, warn } from "../output/print.js";
import { addTargetFlags, resolveKubeconfig, type TargetFlags } from "../selection/target.js";

/** The program that opens a link in the default browser. */
const OPENERS: Readonly<Partial<Record<NodeJS.Platform, readonly string[]>>> = {
  darwin: ["open"],
  win32: ["cmd", "/c", "start", ""],
};

export function uiCommand(): Command {
  const command = new Command("ui")
    .description("open the web UI, a live view of the cluster")
    .option("--no-open", "print the URL without opening a browser");
  return addTargetFlags(command).action(async (flags: TargetFlags & { readonly open: boolean }, self: Command) => {
    const api = await connect(resolveKubeconfig(self, flags));
    const { url } = await requireSuccess(api.request("GET", "/mockube/page"));
    print(url);
    if (flags.open) openInBrowser(url);
  });
}

/** WSL and dev containers often have `wslview` or `BROWSER` instead of `xdg-open`. */
function listOpeners(): (readonly string[])[] {
  const opener = OPENERS[process.platform];
  const browsers = process.env.BROWSER?.split(":").filter(Boolean) ?? [];
  return opener ? [opener] : ["xdg-open", ...browsers, "wslview"].map((program) => [program]);
}

/** Opens a URL, which the command has printed, with the first program that starts. */
export function openInBrowser(url: string, [opener, ...others] = listOpeners()): void {
  if (!opener) {
    warn("cannot open a browser, so open the link yourself");
    return;
  }
  const child = spawn(opener[0], [...opener.slice(1), url], { detached: true, stdio: "ignore" });
  child.on("error", () => openInBrowser(url, others)).unref();
}
