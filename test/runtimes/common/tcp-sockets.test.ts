import { expect, it } from "vitest";
import { parseTcpSockets } from "../../../runtimes/common/tcp-sockets.js";

const TABLE = `  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
   0: 00000000:0050 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 192 1 0 100 0 0 10 0
   1: 0100007F:C350 0100007F:0050 01 00000000:00000000 02:000005DC 00000000 200000       0 4711 2 0 20 4 30 10 -1
`;
const listener = { hexAddress: "00000000", port: 80, remotePort: 0, inode: "192" };
const client = { hexAddress: "0100007F", port: 50000, remotePort: 80, inode: "4711" };

it("reads the ports and the inode of every socket", () => {
  expect(parseTcpSockets(TABLE)).toEqual([listener, client]);
});

it("selects sockets by their state", () => {
  expect(parseTcpSockets(TABLE, "listening")).toEqual([listener]);
  expect(parseTcpSockets(TABLE, "connecting")).toEqual([]);
});
