import { describe, expect, it } from "vitest";
import { findFileArguments, needsTerminal, readsInput } from "../../../labs/sandbox/program-input.js";

const words = (line: string): readonly string[] => line.split(" ");

describe("parsing a kubectl command line", () => {
  it.each([
    ["get pods", false, false],
    ["apply -f -", true, false],
    ["apply --filename=-", true, false],
    ["apply -f=-", true, false],
    ["exec -it web -- sh", true, true],
    ["exec -ti web -- sh", true, true],
    ["exec -i web -- cat", true, false],
    ["exec web --stdin --tty -- sh", true, true],
    ["exec web --stdin=false -- sh", false, false],
    ["exec web -- grep -i -t x -", false, false],
    ["create secret generic one --from-file=/dev/stdin", true, false],
    ["get pods --tail=-1", false, false],
  ])("detects whether '%s' needs stdin and a TTY", (line, input, terminal) => {
    expect([readsInput(words(line)), needsTerminal(words(line))]).toEqual([input, terminal]);
  });
  it.each([
    ["apply -f web.yaml --filename=/tmp/b.yaml", ["web.yaml", "/tmp/b.yaml"]],
    ["create configmap one --from-file=key=/tmp/note", ["/tmp/note"]],
    ["cp /tmp/note web:/tmp/note", ["/tmp/note"]],
    ["apply -f - -f https://example.com/web.yaml", []],
    ["exec web -- tail -f /var/log", []],
    ["get pods -o name", []],
    ["-n shop cp -c main web:note /etc/note", ["/etc/note"]],
    ["--kubeconfig /etc/config get pods", ["/etc/config"]],
    ["-n logs apply -f/etc/web.yaml", ["/etc/web.yaml"]],
    ["create configmap one --from-file key=/etc/note", ["/etc/note"]],
    ["logs -f web", []],
    ["-n shop logs -f web", []],
    ["create configmap logs --from-file /tmp/note", ["/tmp/note"]],
  ])("finds the local files that '%s' reads", (line, files) =>
    expect([...findFileArguments(words(line))].sort()).toEqual([...files].sort()),
  );
});
