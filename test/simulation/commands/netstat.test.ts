import { describe, expect, it } from "vitest";
import { cluster, execute } from "../containers.js";

const HEAD = "Proto Recv-Q Send-Q Local Address           Foreign Address         State       ";
const WEB = "tcp        0      0 0.0.0.0:80              0.0.0.0:*               LISTEN      ";

describe("netstat", () => {
  it.each([
    ["netstat -tln", ["Active Internet connections (only servers)", HEAD, WEB, ""]],
    ["netstat -t", ["Active Internet connections (w/o servers)", HEAD, ""]],
    ["netstat -ulnp 2>&1", ["Active Internet connections (only servers)", `${HEAD}PID/Program name    `, ""]],
    ["netstat -tlnp | grep :80", [`${WEB}-`, ""]],
    ["netstat -tlnp 2>&1 | grep netstat:", ["netstat: the program that owns a socket is not simulated by mockube", ""]],
    ["netstat -na | grep LISTEN", [WEB, ""]],
    [
      "nc -u -l -p 53 & sleep 1; netstat -uln | grep udp",
      ["udp        0      0 0.0.0.0:53              0.0.0.0:*                           ", ""],
    ],
  ])("%s shows the ports of all containers of the pod", async (script, lines) => {
    const { start, clock } = cluster();
    await start({ image: "docker.io/library/nginx:1.27" }).container.whenIdle();
    const { container } = start({ command: ["sleep", "100000"] });
    const ended = execute(container, ["sh", "-c", script]);
    await container.whenIdle();
    clock.advance(1000);
    expect((await ended).out).toBe(lines.join("\n"));
  });
});
