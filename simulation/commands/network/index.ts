/** Network commands. Each export is a command of the same name. */
export { curl } from "./curl/index.js";
export { dig, host } from "./dig.js";
export { httpd } from "./httpd.js";
export { arp, getent, ifconfig, route } from "./interfaces.js";
export { ip } from "./ip.js";
export { nc, telnet } from "./nc.js";
export { netstat } from "./netstat.js";
export { nslookup } from "./nslookup.js";
export { ping } from "./ping.js";
export { wget } from "./wget.js";
