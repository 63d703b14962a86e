import { describe, expect, it } from "vitest";
import { PortHistory } from "../../../cluster/network/port-history.js";

describe("the port of a stopped fork", () => {
  /** A system that offers these ports, one after the other. */
  function offering(...ports: number[]) {
    const open = new Set<number>();
    const listen = async () => {
      const port = ports.shift() ?? Number.NaN;
      open.add(port);
      return { port, close: () => void open.delete(port) };
    };
    return { listen, open };
  }
  it("is not reused for the next fork", async () => {
    const ports = new PortHistory();
    const system = offering(5, 6, 5, 6, 7);
    const taken = [await ports.listenOnUnusedPort(system.listen), await ports.listenOnUnusedPort(system.listen)];
    for (const door of taken) door.close();
    expect((await ports.listenOnUnusedPort(system.listen)).port).toBe(7);
    expect([...system.open]).toEqual([7]);
  });
  it("is reused after 4,000 other ports", async () => {
    const ports = new PortHistory();
    const many = Array.from({ length: 4001 }, (_, port) => port);
    const system = offering(...many, 0);
    for (const _ of many) await ports.listenOnUnusedPort(system.listen);
    expect((await ports.listenOnUnusedPort(system.listen)).port).toBe(0);
  });
});
