import { describe, expect, it } from "vitest";
import { runScript } from "../containers.js";

const DEBIAN = "debian:12";
const ALPINE = "alpine:3.22";
const BUSYBOX = "busybox:1.37";

type ScriptCase = readonly [behaviour: string, image: string, script: string, out: string];

const run = (image: string, script: string) => runScript(image, `cd /tmp; ${script}`);

function itPrints(cases: readonly ScriptCase[]): void {
  it.each(cases)("%s in %s", async (_, image, script, out) => {
    expect((await run(image, script)).out).toBe(out);
  });
}

// The results are those of GNU's programs in Debian 12, and of BusyBox.
describe("time zones", () => {
  const show = "date -d @1709323200 '+%F %H:%M %Z'";
  itPrints([
    ["follows a name", DEBIAN, `TZ=Asia/Seoul ${show}`, "2024-03-02 05:00 KST\n"],
    ["follows a name with half an hour", DEBIAN, `TZ=:Asia/Kolkata ${show}`, "2024-03-02 01:30 IST\n"],
    ["follows summer time", DEBIAN, `TZ=Australia/Sydney ${show}`, "2024-03-02 07:00 AEDT\n"],
    ["reads a local time", DEBIAN, "TZ=America/New_York date -d '2024-07-01 12:00' +%s", "1719849600\n"],
    [
      "follows /etc/localtime",
      DEBIAN,
      `ln -s /usr/share/zoneinfo/Asia/Tokyo /etc/localtime; ${show}`,
      "2024-03-02 05:00 JST\n",
    ],
    ["applies to other commands", DEBIAN, "touch -d @0 a; TZ=Asia/Tokyo find a -printf %TH", "09"],
    ["stays in UTC without tzdata", ALPINE, `TZ=Asia/Seoul ${show}`, "2024-03-01 20:00 UTC\n"],
    ["stays in UTC without tzdata", "ubuntu:24.04", `TZ=Asia/Seoul ${show}`, "2024-03-01 20:00 Asia\n"],
    ["follows a name with tzdata", ALPINE, `apk add tzdata; TZ=Asia/Seoul ${show}`, "2024-03-02 05:00 KST\n"],
  ]);
});

describe("pipes and devices", () => {
  const make = "touch plain; mkfifo pipe";
  itPrints([
    ["fail test -f", DEBIAN, `${make}; for f in /dev/null pipe plain; do [ -f $f ] && echo $f; done`, "plain\n"],
    [
      "are told apart on standard input",
      DEBIAN,
      `${make}; t() { for o in c f p; do [ -$o /dev/stdin ] && echo $o; done; }; t < plain; t < /dev/null; echo | t`,
      "f\nc\np\n",
    ],
    [
      "have their types in find",
      BUSYBOX,
      `${make}; find . -type p; find . /dev/zero -type c; find . -empty`,
      "./pipe\n/dev/zero\n./plain\n",
    ],
    [
      "have their types in stat and ls",
      DEBIAN,
      `${make}; stat -c %F pipe /dev/null; ls -F`,
      "fifo\ncharacter special file\npipe|\nplain\n",
    ],
    ["stay pipes in a recursive copy", DEBIAN, "mkdir a; mkfifo a/pipe; cp -r a b; stat -c %F b/pipe", "fifo\n"],
    ["are skipped by grep -r", DEBIAN, `${make}; grep -rc x .`, "./plain:0\n"],
  ]);
});

describe("network commands", () => {
  const install = "apt-get install net-tools";
  itPrints([
    ["print a bare address", DEBIAN, `${install}; ifconfig eth0 | awk '$1 == "inet" { print $2 }'`, "10.244.1.2\n"],
    ["print a labelled address", BUSYBOX, `ifconfig eth0 | awk '$1 == "inet" { print $2 }'`, "addr:10.244.1.2\n"],
    [
      "name the default route",
      DEBIAN,
      `${install}; route | awk 'NR > 2 { print $1, $2 }'`,
      "default 10.244.1.1\n10.244.1.0 0.0.0.0\n",
    ],
    ["name the default route", BUSYBOX, "route | awk 'NR > 2 { print $1, $2 }'", "default 10.244.1.1\n10.244.1.0 *\n"],
    ["keep numbers with -n", BUSYBOX, "route -n | awk 'NR == 3 { print $1 }'", "0.0.0.0\n"],
    [
      "reject a Service's link as a port",
      BUSYBOX,
      "httpd -p tcp://10.96.0.7:80 2>&1",
      "httpd: bad address 'tcp://10.96.0.7:80'\n",
    ],
    [
      "reject another machine's address",
      BUSYBOX,
      "httpd -p 10.96.0.7:80 2>&1",
      "httpd: bind: Cannot assign requested address\n",
    ],
  ]);
});

describe("text commands", () => {
  itPrints([
    ["cut lines as fields", DEBIAN, "seq 5 | cut -d '\n' -f 2,4-", "2\n4\n5\n"],
    ["cut lines as fields", BUSYBOX, "seq 5 | cut -d '\n' -f 2", "2\n"],
    ["end a numbered last line", BUSYBOX, "printf a | cat -n", "     1\ta\n"],
    ["make a tab of a space that more blanks follow", DEBIAN, "echo 'abc  d' | unexpand -t 4", "abc\t d\n"],
    ["fold after a tab with -s", DEBIAN, "printf 'db\\tprimary' | fold -bsw 8", "db\t\nprimary"],
    ["count a backspace as a step back", DEBIAN, "printf 'xy\\bzw' | fold -w 2", "xy\bz\nw"],
    ["count bytes as characters without a locale", DEBIAN, "printf é | wc -m; printf é | LANG=C.UTF-8 wc -m", "2\n1\n"],
    ["keep mawk after an unrelated package", DEBIAN, "apt-get install openssl; echo aa | awk '/a{2}/' | wc -l", "0\n"],
    ["stop following mawk after gawk", DEBIAN, "apt-get install gawk; echo aa | awk '/a{2}/'", "aa\n"],
    ["split paragraphs only at mawk's FS", DEBIAN, `printf 'a:b\\nc\\n' | awk -v RS= -F: '{ print NF }'`, "2\n"],
    ["print NUL for an empty %c", DEBIAN, `awk 'BEGIN { printf "%c", "" }' | wc -c`, "1\n"],
    ["bind bc's sign before its power", BUSYBOX, "echo '-3^2' | bc", "9\n"],
    ["keep percent signs in seq's format", DEBIAN, "seq -f %g%% 50 50 100", "50%\n100%\n"],
    ["leave standard input to the command of xargs -a", DEBIAN, "echo - > list; echo hi | xargs -a list cat", "hi\n"],
    ["name no single file in grep -r", BUSYBOX, "echo up > a; grep -r up a", "up\n"],
    [
      "say where a file has ended",
      DEBIAN,
      "echo a > a; seq 2 | tr 1 a | cmp a - 2>&1",
      "cmp: EOF on a after byte 2, line 1\n",
    ],
  ]);
});

describe("file commands", () => {
  itPrints([
    [
      "check every list of checksums",
      DEBIAN,
      "touch a b; md5sum a > 1; md5sum b > 2; echo x > b; md5sum --status -c 1 2; echo $?",
      "1\n",
    ],
    ["keep fractions of a second", DEBIAN, "touch -d '2024-01-01 00:00:01.25' a; date -r a +%S.%3N", "01.250\n"],
    [
      "restore a folder's time after its contents",
      DEBIAN,
      "mkdir d; touch d/a; touch -d @9 d; tar cf t d; rm -r d; tar xf t; stat -c %Y d",
      "9\n",
    ],
    ["need -z for a compressed stream", DEBIAN, "touch a; tar cz a | tar t; echo $?", "2\n"],
    [
      "count dd's output in its own blocks",
      DEBIAN,
      "echo abc | dd ibs=2 of=a status=noxfer 2>&1",
      "2+0 records in\n0+1 records out\n",
    ],
    ["compare a file with a finer time", DEBIAN, "touch -d @1.0000005 a; echo b | diff -u a - | tail -1", "+b\n"],
    ["report a loop of links", DEBIAN, "ln -s a a; find -L . > /dev/null; echo $?", "1\n"],
  ]);
});

describe("shells", () => {
  itPrints([
    ["keep the previous $_ in a function", DEBIAN, "bash -c ': old; f() { echo $_; }; f new'", "old\n"],
    ["ignore an alias that is not expanded", DEBIAN, "bash -c 'alias ls=x; command -v ls'", "/usr/bin/ls\n"],
    ["answer type -p like command -v", BUSYBOX, "type -p cd", "cd\n"],
    ["source no file from the working directory", BUSYBOX, "echo 'echo ran' > a; (. a); echo $?", "2\n"],
    ["miss a number for printf", BUSYBOX, 'printf %d; echo " $?"', "0 1\n"],
    ["find a file that is not executable", BUSYBOX, "touch a; PATH=/tmp; command -v a", "/tmp/a\n"],
    ["reject &>>", BUSYBOX, "sh -c 'echo a &>> log'; echo $?", "2\n"],
  ]);
});

describe("a rare form of a command", () => {
  it.each([
    [DEBIAN, "TZ=Asia/Kathmandu date"],
    [DEBIAN, "TZ=asia/seoul date +%H"],
    [DEBIAN, "TZ=Asia/seoul date +%H"],
    ["redis:7-alpine", "TZ=Asia/Seoul date +%H"],
    [DEBIAN, "date -d @1.0000005 +%N"],
    [DEBIAN, "stat -c %X /etc"],
    [DEBIAN, "seq -f %d 2"],
    [DEBIAN, "seq 9 | head -c 4 -n 1"],
    [DEBIAN, "echo inf | sort -g"],
    [DEBIAN, "echo abcd | cut -c 1,3 --output-delimiter=-"],
    [DEBIAN, "echo a | xargs -n 0"],
    [DEBIAN, "echo a | dd seek=1"],
    [DEBIAN, "find /etc/passwd -printf %.3p"],
    [DEBIAN, "realpath -s /bin/sh"],
    [DEBIAN, "mkfifo pipe; tar cf t pipe"],
    [DEBIAN, "printf '\\3757zXZ\\0' | tar t"],
    [DEBIAN, "apt-get install file; printf 'GIF87a\\1' > a; file a"],
    [DEBIAN, "bash -c 'export A=1; f() { local A; unset A; }; f'"],
    [BUSYBOX, `set -- a b c; echo \${@:2}`],
    [BUSYBOX, "empty=; [[ -n $empty ]]"],
    [BUSYBOX, "[[ a < b ]]"],
    [BUSYBOX, "echo $((0 && n++))"],
    [BUSYBOX, "date +%s%N"],
    [BUSYBOX, "find /etc -size +1M"],
    [BUSYBOX, "find /etc -newermt 2020-01-01"],
    [BUSYBOX, "realpath -m /a/b"],
    [BUSYBOX, "dirname /a/b /c/d"],
    [BUSYBOX, "truncate -s +1k a"],
    [BUSYBOX, "seq 3 | paste - -"],
    [BUSYBOX, "echo a | sed -n l"],
    [BUSYBOX, "echo ab | grep -o -e a -e b"],
    [BUSYBOX, "echo 'e(90)' | bc -l"],
    [BUSYBOX, "echo '00000010: 41' | xxd -r"],
  ])("is refused in %s: %s", async (image, script) => {
    const { code, error } = await run(image, script);
    expect(error).toContain("is not simulated");
    expect(code).not.toBe(0);
  });
});
