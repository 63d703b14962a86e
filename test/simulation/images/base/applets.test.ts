import { expect, it } from "vitest";
import { runScript as run } from "../../containers.js";

// The results of BusyBox 1.35.
it.each(["busybox:1.35", "alpine:3.17"])("%s refuses the dates that only GNU accepts", async (image) => {
  for (const text of ["7 days ago", "yesterday", "2026-01-02 +1 day", "2026-01-02T03:04:05Z", "Jan 2 2026"]) {
    expect(await run(image, `date -d '${text}'`)).toEqual({
      code: 1,
      out: "",
      error: `date: invalid date '${text}'\n`,
    });
    expect((await run(image, `touch -d '${text}' /tmp/a`)).error).toBe(`touch: invalid date '${text}'\n`);
  }
  for (const text of ["@1767323045", "2026-01-02 03:04:05Z", "Jan 2 03:04:05 2026"])
    expect((await run(image, `date -d '${text}' +%s`)).out).toBe("1767323045\n");
});

it.each(["busybox:1.35", "debian:12"])("%s reads the year of touch -t first", async (image) => {
  expect((await run(image, "touch -t 202401151030 /tmp/a; date -r /tmp/a +%FT%R")).out).toBe("2024-01-15T10:30\n");
});

it.each([
  ["alpine:3.20", "apk add coreutils"],
  ["debian:12", "apt-get install coreutils"],
  ["mysql:8.4", ":"],
  ["unknown-alpine", ":"],
])("%s accepts a relative date after `%s`", async (image, setup) => {
  expect((await run(image, `${setup}; date -d '2026-01-09 7 days ago' +%F`)).out).toBe("2026-01-02\n");
});

it.each([
  ["busybox:1.35", "grep: unrecognized option '--silent'\n"],
  ["alpine:3.17", "grep: unrecognized option: silent\n"],
])("%s refuses the long options that only GNU has", async (image, error) => {
  expect(await run(image, "echo up | grep --silent up")).toEqual({
    code: 2,
    out: "",
    error,
  });
  expect((await run(image, "seq 2 | tail --lines=1")).code).toBe(1);
  const allowed = "echo --a | grep --color=never -e --a | sed --quiet p | xargs echo --b; date -d 202601020304 +%F";
  expect((await run(image, allowed)).out).toBe("--b --a\n2026-01-02\n");
});

it.each([
  ["alpine:3.20", "apk add grep"],
  ["unknown-alpine", ":"],
])("%s accepts GNU's options after `%s`", async (image, setup) => {
  expect((await run(image, `${setup}; echo up | grep --silent up`)).code).toBe(0);
});

it.each([
  ["seq -f db-%g 0 2", "seq: invalid option -- 'f'", 1],
  ["ln -sr /etc/passwd /tmp/users", "ln: invalid option -- 'r'", 1],
  ["readlink /bin -e", "readlink: invalid option -- 'e'", 1],
  ["sed -nz p /etc/passwd", "sed: invalid option -- 'z'", 1],
  ["sort -R /etc/passwd", "sort: invalid option -- 'R'", 2],
  ["xargs -d , echo", "xargs: invalid option -- 'd'", 1],
  ["cp --preserve=mode /etc/passwd /tmp", "cp: unrecognized option '--preserve=mode'", 1],
])("busybox rejects `%s`", async (script, message, code) => {
  expect(await run("busybox:1.37", script)).toEqual({ code, out: "", error: `${message}\n` });
});

it.each([
  ["a value that looks like an option", "echo -Z | grep -e -Z", "-Z\n"],
  ["a long option's value", "echo a | sed --expression -Z 2>&1 | grep -c invalid", "0\n"],
  ["the options of a wrapped command", "timeout 5 env A=1 echo -Z", "-Z\n"],
  ["a count as an option", "seq -2 -1 | head -1", "-2\n"],
  ["a mode as an option", "cd /tmp; touch a; chmod -w a; stat -c %a a", "444\n"],
  ["an operand after --", "cd /tmp; touch -- -Z; ls", "-Z\n"],
])("busybox accepts %s", async (_, script, out) => {
  expect((await run("busybox:1.37", script)).out).toBe(out);
});

it.each([
  ["an option that only newer versions have", "echo a | grep --quiet a"],
  ["an option that a skipped package may have brought", "apk add postfix 2>/dev/null; seq -f %g 1"],
])("alpine does not call %s invalid", async (_, script) => {
  expect((await run("alpine:3.22", script)).error).toMatch(/^\w+: whether this image's .* is not simulated/);
});

it.each([
  ["coreutils", "/bin/seq -f db-%g 0 0; env -C /etc pwd", "db-0\n/etc\n"],
  ["findutils", "find /etc/passwd -readable", "/etc/passwd\n"],
  ["tar", "tar -cpf /dev/null --preserve-permissions -C /etc passwd; echo $?", "0\n"],
])("alpine has GNU's options after installing %s", async (name, script, out) => {
  expect((await run("alpine:3.22", `apk add ${name}; ${script}`)).out).toBe(out);
});
