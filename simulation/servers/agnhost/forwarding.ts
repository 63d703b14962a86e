/** Source: test/images/agnhost/port-forward-tester and tcp-reset. */
import type { Duplex } from "node:stream";
import { quote } from "../../../api/machinery/field.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { trapStopSignals } from "../../lib/process/signals.js";
import { parseGoFlags } from "../go/flags.js";
import { writeKlog } from "../go/log.js";
import type { AgnhostCommand } from "./servers.js";

const EXIT_INVALID_SETTING = 1;
const EXIT_DATA_TOO_SHORT = 2;
const EXIT_DATA_MISMATCH = 3;

/** Reads from a connection until at least `length` characters have arrived, or the connection ends. */
function readAtLeast(connection: Duplex, length: number): Promise<string> {
  return new Promise((resolve) => {
    let data = "";
    connection.on("data", (chunk: Buffer) => {
      data += chunk.toString();
      if (data.length >= length) resolve(data);
    });
    connection.on("end", () => resolve(data));
    connection.on("close", () => resolve(data));
  });
}

/** Accepts one connection, checks the client's data, and replies in chunks. Environment variables configure it. */
export const portForwardTester: AgnhostCommand = async (process) => {
  const printLine = (text: string, code = 0): Promise<number> => writeAndReturn(process.stdout, `${text}\n`, code);
  const port = Number(process.env.get("BIND_PORT"));
  let close = (): void => {};
  const accepted = new Promise<Duplex>((resolve) => {
    close = process.machine.network.listen(port, resolve);
  });

  try {
    const connection = await process.until(accepted);
    connection.on("error", () => connection.destroy());
    await printLine("Accepted client connection");

    const expected = process.env.get("EXPECTED_CLIENT_DATA") ?? "";
    if (expected !== "") {
      const data = await process.until(readAtLeast(connection, expected.length));
      if (data.length < expected.length)
        return await printLine(
          `Expected to read ${expected.length} bytes from client, but got ${data.length} instead. err=EOF`,
          EXIT_DATA_TOO_SHORT,
        );
      if (!data.startsWith(expected))
        return await printLine(
          `Expect to read ${quote(expected)}, but got ${quote(data.slice(0, expected.length))}. err=<nil>`,
          EXIT_DATA_MISMATCH,
        );
      await printLine("Received expected client data");
    }

    const numbers: number[] = [];
    for (const name of ["CHUNKS", "CHUNK_SIZE", "CHUNK_INTERVAL"]) {
      const text = process.env.get(name) ?? "";
      if (!/^-?\d+$/.test(text))
        return await printLine(
          `Error parsing ${name} ${quote(text)}: strconv.Atoi: parsing ${quote(text)}: invalid syntax`,
          EXIT_INVALID_SETTING,
        );
      numbers.push(Number(text));
    }
    const [chunkCount, chunkSize, intervalMs] = numbers;

    for (let i = 0; i < chunkCount; i++) {
      await process.until(new Promise<void>((resolve) => connection.write("x".repeat(chunkSize), () => resolve())));
      if (i + 1 < chunkCount) await process.sleep(intervalMs);
    }
    await printLine("Shutting down connection");
    connection.end();
    return await printLine("Done");
  } finally {
    close();
  }
};

/** Destroys each connection as soon as the client sends data. */
export const tcpReset: AgnhostCommand = async (process, args) => {
  const { flags } = parseGoFlags(args, { port: 8080 });
  const close = process.machine.network.listen(flags.port, (connection) => {
    connection.on("error", () => {});
    connection.once("data", () => connection.destroy());
  });
  try {
    await writeKlog(process, `Serving on port ${flags.port}.\n`);
    const waitForStopSignal = trapStopSignals(process);
    await waitForStopSignal();
    await writeKlog(process, "Shutting down after receiving signal: terminated.\n");
    await writeKlog(process, "Awaiting pod deletion.\n");
    return 0;
  } finally {
    close();
  }
};
