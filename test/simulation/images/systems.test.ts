import { describe, expect, it } from "vitest";
import { cluster, execute } from "../containers.js";

describe("base images", () => {
  it.each([
    ["alpine:3.20", "Alpine Linux v3.20"],
    ["debian:bookworm-slim", "Debian GNU/Linux 12 (bookworm)"],
    ["ubuntu:22.04", "Ubuntu 22.04.5 LTS"],
    ["ubuntu", "Ubuntu 24.04.3 LTS"],
  ])("%s identifies itself in /etc/os-release", async (image, title) => {
    const { container, out } = cluster().start({
      image: `docker.io/library/${image}`,
      command: ["cat", "/etc/os-release"],
    });
    expect(await container.exited).toBe(0);
    expect(out.text).toContain(`PRETTY_NAME="${title}"\n`);
  });
  it("pause and hello-world have no shell", () => {
    const { start } = cluster();
    for (const image of ["registry.k8s.io/pause:3.10", "docker.io/library/hello-world:latest"])
      expect(() => start({ image, command: ["sh"] })).toThrow("No such file or directory");
  });
  it.each([
    ["docker.io/library/busybox:1.28", "nslookup: can't resolve '(null)'\n"],
    ["docker.io/library/busybox:1.28.4-glibc", "nslookup: can't resolve '(null)'\n"],
    ["gcr.io/google-containers/busybox:latest", "nslookup: can't resolve '(null)'\n"],
    ["registry.k8s.io/busybox:latest", "nslookup: can't resolve '(null)'\n"],
    ["docker.io/library/busybox:1.30", ";; connection timed out; no servers could be reached\n\n"],
    ["docker.io/library/busybox:latest", ";; connection timed out; no servers could be reached\n\n"],
  ])("%s has the nslookup of its BusyBox version", async (image, text) => {
    const { container, out, error } = cluster().start({ image, command: ["nslookup", "web-0.nginx"] });
    expect(await container.exited).toBe(1);
    expect(out.text + error.text).toBe(text);
  });
  it.each([
    ["debian", "sh", "a\nb\n-e c\n"],
    ["ubuntu:22.04", "sh", "a\nb\n-e c\n"],
    ["debian", "bash", "a\\nb\nc\n"],
    ["alpine", "sh", "a\\nb\nc\n"],
  ])("%s handles echo escapes like the real %s", async (image, shell, text) => {
    const { container, out } = cluster().start({
      image: `docker.io/library/${image}`,
      command: [shell, "-c", "echo 'a\\nb'; echo -e c"],
    });
    expect(await container.exited).toBe(0);
    expect(out.text).toBe(text);
  });
  it.each([
    ["debian", "apt-get install -y curl", 0],
    ["ubuntu", "apt update", 0],
    ["alpine", "apk add curl", 0],
    ["busybox", "apk add curl", 127],
  ])("%s exits from %s with %i", async (image, command, code) => {
    const { container, error } = cluster().start({
      image: `docker.io/library/${image}`,
      command: ["sh", "-c", `${command}`],
    });
    expect(await container.exited).toBe(code);
    expect(error.text).toContain(code === 0 ? `mockube simulates this command: ${command}\n` : "not found");
  });
  it.each([
    ["docker.io/library/rabbitmq:3", "rabbitmq"],
    ["localhost:5000/shop@sha256:abc", "shop"],
    ["example.com/etc", "etc"],
  ])("names the placeholder for %s after its image", async (image, name) => {
    const { container, out } = cluster().start({ image });
    await container.whenIdle();
    expect(out.text).toBe(`mockube simulates this container: ${name}\n`);
  });
  it.each([
    ["docker.io/library/mysql:5.7", "mysql", "/usr/bin/mysql"],
    ["docker.io/library/nginx:1.27", "nginx", "/usr/sbin/nginx"],
    ["docker.io/library/redis:7", "redis-cli", "/usr/local/bin/redis-cli"],
    ["registry.k8s.io/e2e-test-images/agnhost:2.39", "nslookup", "/usr/bin/nslookup"],
    ["docker.io/radial/busyboxplus:curl", "curl", "/usr/bin/curl"],
  ])("%s has %s at %s", async (image, program, place) => {
    const { container } = cluster().start({ image, command: ["sleep", "1000"] });
    expect(await execute(container, ["which", program])).toEqual({ code: 0, out: `${place}\n`, error: "" });
  });
  it.each([
    [
      "busybox",
      "adduser comm crond flock httpd install nslookup ps split telnet unzip vi wget",
      "bash column curl dig file getent join jq nano sha384sum useradd vim",
    ],
    [
      "alpine",
      "adduser crond crontab flock getent nslookup ps vi wget",
      "bash curl dig httpd join jq nano telnet useradd vim",
    ],
    [
      "debian",
      "awk b2sum bash comm flock getent join run-parts sha384sum split su useradd",
      "busybox crond curl httpd jq nano nslookup ping ps vi vim wget",
    ],
    ["ubuntu", "bash join ps", "curl ping"],
    ["nginx", "curl", "ps wget"],
    ["python:3.13", "curl ps wget", "dig"],
    ["python:3.13-slim", "bash", "curl ps wget"],
  ])("%s has %s, and not %s", async (image, present, missing) => {
    const { container } = cluster().start({ image: `docker.io/library/${image}`, command: ["sleep", "1000"] });
    const { out } = await execute(container, [
      "sh",
      "-c",
      `for name in ${present} ${missing}; do command -v $name > /dev/null && echo $name; done`,
    ]);
    expect(out.trim().split("\n")).toEqual(present.split(" "));
  });
  it.each([
    ["debian", "apt-get install -y procps", "ps"],
    ["debian", "apt-get install -y jq", "jq"],
    ["debian", "apt-get install -y nano", "nano"],
    ["ubuntu", "apt install vim", "vim"],
    ["alpine", "apk add --no-cache bind-tools~=9", "dig"],
    ["alpine", "apk add busybox-extras", "httpd"],
  ])("%s: %s installs %s", async (image, line, command) => {
    const { container } = cluster().start({ image: `docker.io/library/${image}`, command: ["sleep", "1000"] });
    expect(
      (await execute(container, ["sh", "-c", `command -v ${command}; ${line} && command -v ${command}`])).out,
    ).toBe(`/usr/bin/${command}\n`);
  });
  it.each<[string, string, string[], string]>([
    // the Job that Kubernetes' documentation begins with
    [
      "computes pi with perl",
      "perl:5.34.0",
      ["perl", "-Mbignum=bpi", "-wle", "print bpi(60)"],
      "3.14159265358979323846264338327950288419716939937510582097494\n",
    ],
    ["prints a string with perl", "perl", ["perl", "-e", 'print "hello\\n"'], "hello\n"],
    ["prints a number with perl", "perl", ["perl", "-e", "print 42;"], "42"],
    ["prints a string with python", "python:3.13", ["python", "-c", "print('hello')"], "hello\n"],
    ["prints a string with node", "node:22", ["node", "-e", 'console.log("hello")'], "hello\n"],
    [
      "only simulates other python code",
      "python:3.13",
      ["python", "-c", "print(a)"],
      "mockube simulates this container: python -c print(a)\n",
    ],
  ])("%s", async (_name, image, command, text) => {
    const { container, out } = cluster().start({ image: `docker.io/library/${image}`, command });
    await container.whenIdle();
    expect(out.text).toBe(text);
  });
  it.each([
    ["busybox", "bin dev etc home lib lib64 proc root sys tmp usr var"],
    ["alpine", "bin dev etc home lib media mnt opt proc root run sbin srv sys tmp usr var"],
    ["debian", "bin boot dev etc home lib lib64 media mnt opt proc root run sbin srv sys tmp usr var"],
  ])("%s has the real image's top-level directories", async (image, names) => {
    const { container } = cluster().start({ image: `docker.io/library/${image}`, command: ["sleep", "1000"] });
    expect((await execute(container, ["ls", "/"])).out).toBe(`${names.replaceAll(" ", "\n")}\n`);
  });
  it.each([
    ["busybox", /^crw-rw-rw- {4}1 root {5}root {8}1, {3}3 .* \/dev\/null\n$/],
    ["debian", /^crw-rw-rw- 1 root root 1, 3 .* \/dev\/null\n$/],
  ])("%s lists /dev/null as a character device", async (image, line) => {
    const { container } = cluster().start({ image: `docker.io/library/${image}`, command: ["sleep", "1000"] });
    expect((await execute(container, ["ls", "-l", "/dev/null"])).out).toMatch(line);
  });
  it.each([
    [
      "debian",
      "apt-get install -y curl",
      100,
      "E: Could not open lock file /var/lib/dpkg/lock-frontend - open (13: Permission denied)\n",
    ],
    ["alpine", "apk add curl", 99, "ERROR: Unable to lock database: Permission denied\n"],
  ])("%s requires root to install packages", async (image, line, code, text) => {
    const { container, error } = cluster().start({
      image: `docker.io/library/${image}`,
      command: line.split(" "),
      uid: 1000,
    });
    expect(await container.exited).toBe(code);
    expect(error.text).toContain(text);
  });
  it("hello-world says hello", async () => {
    const { container, out } = cluster().start({ image: "docker.io/library/hello-world:latest" });
    expect(await container.exited).toBe(0);
    expect(out.text).toMatch(/^\nHello from Docker!\n/);
  });
  it.each([
    ["python:3.12-slim", ["python", "--version"], "Python 3.12.12\n"],
    ["node:22", ["node", "-v"], "v22.21.1\n"],
    ["golang:1.24.3", ["go", "version"], "go version go1.24.3 linux/amd64\n"],
  ])("%s prints its version but does not run applications", async (image, command, text) => {
    const { container, out } = cluster().start({ image: `docker.io/library/${image}`, command: [command[0], "app"] });
    expect(await execute(container, command)).toEqual({ code: 0, out: text, error: "" });
    expect(await execute(container, [command[0], "app"])).toEqual({
      code: 127,
      out: "",
      error: `${command[0]} app is not simulated by mockube\n`,
    });
    expect(out.text).toBe(`mockube simulates this container: ${command[0]} app\n`);
  });
});
