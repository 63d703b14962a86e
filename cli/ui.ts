import { spawn } from "node:child_process";
import { Command } from "commander";
import { connect, requireSuccess } from "../client/remote/cluster-api.js";
import { print } from "./print.js";
import { addTargetFlags, resolveKubeconfig, type TargetFlags } from "./target.js";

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

/** Opens a URL in the default browser. Failures are ignored, because the command also prints the URL. */
export function openInBrowser(url: string): void {
  const [program = "", ...args] = [...(OPENERS[process.platform] ?? ["xdg-open"]), url];
  const child = spawn(program, args, { detached: true, stdio: "ignore" });
  child.on("error", () => {});
  child.unref();
}
