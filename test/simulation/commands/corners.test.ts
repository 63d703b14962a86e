import { describe, expect, it } from "vitest";
import { file, folder } from "../../../simulation/files/layer.js";
import { boot } from "../boot.js";
import { cluster } from "../containers.js";

const DEBIAN = folder({
  debian_version: file("12.12\n"),
  "os-release": file('PRETTY_NAME="Debian GNU/Linux 12 (bookworm)"\n'),
});

function runScript(system: "debian" | "busybox", script: string) {
  const { files, run } = boot({ layer: folder(system === "debian" ? { etc: DEBIAN } : {}) });
  files.enter("/tmp");
  return run([system === "debian" ? "bash" : "sh", "-c", script]);
}

describe("the commands of Debian", () => {
  // The results are those of Debian 12, with jq 1.7.1 unless a case names another version.
  it.each([
    [
      "jq applies ? to each index, and not to the index's own errors",
      "jq -nc '[5, 6] | [.[1, \"x\", 0]?]'; jq -n '[] | .[error(\"no\")]?' 2>/dev/null; echo $?",
      "[6,5]\n5\n",
    ],
    [
      "cp copies the contents of a folder that is named ..",
      "mkdir -p a/b c; touch a/x; cp -r a/b/.. c; ls c",
      "b\nx\n",
    ],
    ["date cuts nanoseconds to a width", "date -u -d @1700000000 +%s%3N", "1700000000000\n"],
    [
      "date reads eight digits as a day",
      "date -d 20240115 +%F; date -d '20240115 10:30' +%FT%R; date -d '20240115 +1 day' +%F",
      "2024-01-15\n2024-01-15T10:30\n2024-01-16\n",
    ],
    ["touch reads a stamp without a year", "touch -t 03041030.07 f; date -r f +%m%d%H%M.%S", "03041030.07\n"],
    ["grep -L succeeds if a line is selected", "echo a >f; grep -L a f; echo $?; grep -L b f; echo $?", "0\nf\n1\n"],
    [
      "grep opens no file if it can select nothing",
      "grep -m0 a none; echo $?; grep -f /dev/null none; echo $?",
      "1\n1\n",
    ],
    ["grep -R reports a dangling link", "echo a >f; ln -s none g; grep -Rs a; echo $?", "f:a\n2\n"],
    [
      "diff does not double a folder's slash",
      "mkdir a b; echo 1 >a/f; echo 2 >b/f; diff -q a/ b/; true",
      "Files a/f and b/f differ\n",
    ],
    ["sha256sum accepts one space before the name", "touch f; sha256sum f | tr -s ' ' | sha256sum -c", "f: OK\n"],
    ["od gives a long no extra column", "printf abcdefgh | od -An -td8", "  7523094288207667809\n"],
    [
      "hexdump reads %d as signed, in four bytes by default",
      `printf '\\376\\1\\1\\0\\0' | hexdump -e '/1 "%d " "%d"'`,
      "-2 257",
    ],
    ["xxd joins the halves of a byte across lines", "printf '6\\n16\\n2' | xxd -r -p", "ab"],
    ["seq keeps the sign of zero", "seq -0 1", "-0\n1\n"],
    ["hexdump prints no offset for empty input", "hexdump </dev/null; echo $?", "0\n"],
    ["jq varies a slice's bounds slowest", 'jq -nc \'["abc", "xyz"] | [.[][(0, 1):2]]\'', '["ab","xy","b","y"]\n'],
    ["jq wants both bounds of a slice object", "jq -n '[7] | .[{end: 1}]' 2>/dev/null; echo $?", "5\n"],
    ["jq pairs a computed key with its own value", 'jq -nc \'{a: 1, b: 2} | {"\\("a", "b")"}\'', '{"a":1}\n{"b":2}\n'],
    [
      "jq forgets foreach's state after an empty step",
      "jq -nc '[foreach (5, 0, 7) as $n (0; select($n > 0) | . + $n)]'",
      "[5,7]\n",
    ],
    ["jq does not chain comparisons", "jq -n '1 < 2 < 3' 2>/dev/null; echo $?", "3\n"],
    [
      "jq does not look into what it deletes",
      'jq -nc \'{spec: 3, id: 1} | delpaths([["spec", "size"], ["spec"]])\'',
      '{"id":1}\n',
    ],
    [
      "jq describes its errors",
      'jq -nr \'(try ([1] | delpaths([["a"]])) catch .), (try (4 | max) catch .), try (" " | tonumber) catch .\'',
      "Cannot delete string element of array\nnumber (4) and number (4) cannot be iterated over\nExpected JSON value (while parsing ' ')\n",
    ],
    ["jq knows that NaN equals nothing", "jq -nc '[nan, 2] | . - ., map(finites), @csv'", '[null]\n[null,2]\n",2"\n'],
    ["jq treats true and false as two kinds", "jq -n 'try (true | contains(false)) catch \"error\"'", '"error"\n'],
    ["jq flattens fully with a fractional depth", "jq -nc '[[[[1]]]] | flatten(0.5)'", "[1]\n"],
    ["jq escapes NUL in formats", "jq -nr '\"a\\u0000\" | @sh, @html'", "'a\\0'\na\\0\n"],
    ["jq slurps for input too", "echo 1 2 | jq -nsc '[inputs]'", "[[1,2]]\n"],
    ["jq takes - as a file's name in an option", "echo 1 | jq -n --slurpfile a - '$a' 2>/dev/null; echo $?", "2\n"],
    [
      "jq lets a filter define a function of a later version",
      "jq -nc 'def trim: 1; {a: trim, b: -1 | .}'",
      '{"a":1,"b":-1}\n',
    ],
    ["sed reads -f and -e in their order", "echo s/a/b/ >f; echo a | sed -f f -e s/b/c/", "c\n"],
    [
      "sed moves a missing newline with the hold space",
      "printf 'a\\nb' | sed x; printf 'c\\nd' | sed -n 'H;$!d;g;p'",
      "\na\n\nc\nd",
    ],
    ["sed decodes an escape that begins a text", "echo a | sed 'a\\\\tb'", "a\n\tb\n"],
    [
      "sed drops the last line at N in POSIX mode",
      "seq 3 | POSIXLY_CORRECT=1 sed N; echo a | sed --posix s/a/b/",
      "1\n2\nb\n",
    ],
    [
      "sed puts the whole path into a backup's name",
      "mkdir d; echo a >d/f; sed -i'old-*' p d/f 2>/dev/null; echo $?",
      "4\n",
    ],
    ["grep obeys the last of -H and -h", "echo a | grep -Hh a", "a\n"],
    [
      "grep obeys the last glob that matches",
      "echo a >x.1; echo a >x.2; grep -r --exclude='x.*' --include=x.2 a .",
      "./x.2:a\n",
    ],
    ["grep skips binary files with -I", "printf 'a\\0' >bin; echo a >text; grep -Il a bin text", "text\n"],
    [
      "grep rejects likely mistakes",
      "for p in '[:digit:]' 'x{}' '[a-f-z]' '(a)|\\1'; do echo a | grep -E \"$p\" 2>/dev/null; echo $?; done",
      "2\n2\n2\n2\n",
    ],
    ["awk does not take a missing field for 0", "echo a | awk '{ print ($2 == 0) }'", "0\n"],
    ["awk keeps a string in $0 a string", 'awk \'BEGIN { $0 = "0"; print ($0 ? "true" : "false") }\'', "true\n"],
    [
      "awk prints before it starts a command",
      'awk \'BEGIN { print "title"; print "row" | "cat"; close("cat") }\'',
      "title\nrow\n",
    ],
    [
      "awk formats the alternate forms and huge numbers",
      "awk 'BEGIN { printf \"%#06x %#.0o %#.0f\\n\", 171, 0, 2; print 2 ^ 70 }'",
      "0x00ab 0 2.\n1.18059e+21\n",
    ],
    [
      "awk follows TZ",
      `TZ=CET-1CEST,M3.5.0,M10.5.0/3 awk 'BEGIN { print strftime("%H", 0), mktime("2026 7 1 12 0 0") }'`,
      "01 1782900000\n",
    ],
    ["awk takes a sign after $", "echo a b | awk '{ print $+2 }'", "b\n"],
    [
      "awk rejects bad definitions",
      "for f in 'index(a)' 'f(a,)'; do awk \"function $f {}\" 2>/dev/null; echo $?; done",
      "2\n2\n",
    ],
    [
      "tar stores a hard link once",
      "echo x >a; ln a b; tar cf t a b a; rm a b; tar xf t; stat -c %h a; tar tvf t | grep -c '^h.* link to a'",
      "2\n2\n",
    ],
    [
      "tar writes into a file with --overwrite",
      "echo old >a; tar cf t a; echo new >a; ln a b; tar xf t --overwrite; cat b",
      "old\n",
    ],
    [
      "cp keeps hard links with -a",
      "mkdir d; echo x >d/a; ln d/a d/b; cp -a d e; cp -r d f; stat -c %h e/a f/a",
      "2\n1\n",
    ],
    [
      "hexdump keeps the text around a missing unit",
      'printf a | hexdump -e \'1/1 "%02x" 1/1 "[%02x]\\n"\'',
      "61[  ]\n",
    ],
    ["diff does not compare stdin with its own end", "echo a | diff - -; echo $?", "0\n"],
    [
      "fmt joins a paragraph that fits, and keeps its spacing",
      "printf 'One.\\ntwo   three\\nfour\\n' | fmt; echo a b | fmt -1",
      "One.  two   three four\na\nb\n",
    ],
    [
      "bc wraps long numbers",
      "echo '10^68' | bc | wc -L; echo '10^8' | BC_LINE_LENGTH=7 bc; echo '10^68' | BC_LINE_LENGTH=0 bc | wc -l",
      "69\n10000\\\n0000\n1\n",
    ],
    [
      "cmp pads offsets to the smaller file's size",
      "seq 100 >a; tr 1 2 <a >b; cmp -l a b | sed -n 1p; cmp -l -n 10 - b <a; true",
      "  1  61  62\n 1  61  62\n",
    ],
    ["mawk gives IGNORECASE no meaning", "awk 'BEGIN { IGNORECASE = 1; print \"A\" ~ /a/ }'", "0\n"],
    [
      "date follows the summer time of TZ",
      "export TZ=CET-1CEST,M3.5.0,M10.5.0/3; for t in 1792889999 1792890000; do date -d @$t '+%T %Z'; done; date -d '2026-07-01 12:00' +%s",
      "02:59:59 CEST\n02:00:00 CET\n1782900000\n",
    ],
    ["jq 1.6 takes an empty filter for .", "echo 1 | jq ''; echo 2 | jq 'def f: 0;'", "1\n2\n"],
    [
      "jq assigns many slices in linear time",
      "jq -n '[range(60000)] | .[range(length) | {start: ., end: (. + 1)}] = [2] | add'",
      "120000\n",
    ],
    [
      "cp preserves only what is listed",
      "touch -d 2001-01-01 a; chmod 666 a; cp --preserve=timestamps a b; cp --preserve=mode a c; stat -c %a b c; find b c -newer a",
      "644\n666\nc\n",
    ],
  ])("%s", async (_, script, out) => {
    expect(await runScript("debian", script)).toEqual({ code: 0, out, error: "" });
  });

  it.each([
    "jq -nC 1",
    "jq -n '\" a\" | trim'",
    "jq -n '{port: .port // 80}'",
    "jq -n 'if 1 then [2] end[0]'",
    "jq -n '.a?//1'",
    "jq -n '.@text \"a\"'",
    "jq -n 'label $done | try break $done catch 1'",
    "jq -n '{} | . as $all | path($all.a)'",
    "jq -n 'path(null)'",
    "jq -n 'path(reduce 1 as $i (.; .a))'",
    "jq -n '[[1], [2]] | del(.[:1][0], .[1])'",
    "jq -n 'try (.[5000000] = 1) catch 0'",
    "jq -n 'try (\"ab\" * 1e8) catch 0'",
    "jq -n 'pow(2; 63) % 7'",
    "jq -n 'def down: . - 1 | down; 0 | try down catch 0'",
    'jq -n \'"a" | capture("(?<n>a)|(?<n>b)")\'',
    'jq -n \'"a" | scan("(b)?")\'',
    "echo a | sed --posix 's/a\\+/b/'",
    "echo a | sed --posix s/A/b/I",
    "echo a | sed $'s/a/b/\\r'",
    "echo a | LANG=C.UTF-8 sed 's§a§b§'",
    "echo ſ | LANG=C.UTF-8 grep -i s",
    "printf 'a\\377\\n' | LANG=C.UTF-8 grep a",
    "echo a | grep -E '{2}a'",
    "awk 'BEGIN { n = 1; n[1] = 2 }'",
    "awk 'BEGIN { 1 && n = 2 }'",
    "awk 'BEGIN { n = 1 < 2 < 3 }'",
    "awk 'BEGIN { \"echo\" | getline n + 1 }'",
    "awk 'BEGIN { print \"-inf\" + 0 }'",
    "awk 'BEGIN { print (log(0) == log(0)) }'",
    "awk 'function f(a, a) {}'",
    "awk 'function f() {} BEGIN { f(1) }'",
    "awk '/^+1/'",
    "awk '/[9-1]/'",
    "echo 'read()' | bc",
    "echo 'define void f() {}' | bc",
    "echo 'define f(a[]) {}' | bc",
    "echo G | bc",
    "echo 'length(1.50 - 1.5)' | bc",
    "echo abcd | od -f",
    "echo '{a' | grep -oE '{a'",
    "echo a | GREP_COLORS=mt=32 grep --color=always a",
    `echo a | hexdump -e '/1 "%_u"'`,
    `echo a | hexdump -e '"%_ad " /1 "%x"'`,
    "echo 6-1 | xxd -r -p",
    "httpd -u nobody",
    "echo a | xxd -i",
    "printf 'a\\0b\\n' | rev",
    "seq 1 0 2",
    "ln -s a b; ln b c",
    "seq 40 | fmt",
    "printf 'a\\tb\\n' | fmt",
    "awk 'BEGIN { print \"info\" + 0 }'",
    "echo nancy | awk '{ print $1 + 0 }'",
    "awk 'BEGIN { print \"0x1f\" + 0 }'",
    "TZ=CET-1CEST,J60,J300 date",
    "printf 'b\\na\\n' | sort -m",
    "ln -s a b; touch -h b",
    "mkdir a; ln -s a b; cp -RH b c",
    "date -d 'next monday'",
    "date -d 'Jan 2 2026 3:04 pm'",
    "date -d 1030",
    "date +%5d",
    "echo a | sed 's[a[b['",
  ])("refuses %s", async (script) => {
    const { code, out, error } = await runScript("debian", script);
    expect([code > 0, out, error]).toEqual([true, "", expect.stringContaining("is not simulated by mockube")]);
  });
});

describe("the commands of BusyBox", () => {
  // The results are those of BusyBox 1.35, and of 1.37 for od.
  it.each([
    ["awk reads a leading zero as octal", "awk 'BEGIN { print 017 + 1 }'", "16\n"],
    [
      "awk says where a mistake is",
      "echo 'BEGIN { break }' >p; for p in '-f p' 'END{$(-2)}' 'END{delete}' 'END{print()}'; do awk $p 2>&1 </dev/null; done; true",
      "awk: p:1: 'break' not in a loop\nawk: cmd. line:1: Access to negative field\nawk: cmd. line:1: Too few arguments\nawk: cmd. line:1: Empty sequence\n",
    ],
    ["grep succeeds despite a dangling link", "echo a >f; ln -s none g; grep -rs a .", "./f:a\n"],
    ["od -i reads four bytes", "printf abcd | od -An -i", "  1684234849\n"],
    ["sed ends a line at NUL", "printf 'aa\\0aa\\n' | sed s/a/b/ | tr '\\0' 0", "ba0ba\n"],
    ["sed misses a label only when it jumps", "echo a | sed '/b/b end'", "a\n"],
    ["sed selects one line of a range that is over", "seq 5 | sed -n '2,3d;2,3p'", "4\n"],
    ["sed ends the line that p prints", "printf a | sed -n p", "a\n"],
    ["unexpand converts the blanks after a first word", "echo 'abcd    e' | unexpand", "abcd\te\n"],
  ])("%s", async (_, script, out) => {
    expect(await runScript("busybox", script)).toEqual({ code: 0, out, error: "" });
  });
});

describe("what only some systems accept", () => {
  const NEWER_SYNTAX = `jq -nc '{a: " x" | trim, b: 1 + 1}'; echo _ | grep -E '[a-z-_]'`;
  it.each([
    ["docker.io/library/alpine:3.22", `apk add -q jq; ${NEWER_SYNTAX}`, '{"a":"x","b":2}\n_\n'],
    ["example.com/team/tools:1", NEWER_SYNTAX, '{"a":"x","b":2}\n_\n'],
    ["docker.io/library/busybox:1.36", "date -d 3.4-05:06 '+%m %d %R'", "03 04 05:06\n"],
  ])("works in %s", async (image, script, expected) => {
    const { container, out } = cluster().start({ image, command: ["sh", "-c", script] });
    expect(await container.exited).toBe(0);
    expect(out.text).toContain(expected);
  });

  it.each([
    ["docker.io/library/alpine:3.22", "apk add -q jq; jq -n ''"],
    ["docker.io/library/alpine:3.22", "TZ=CET-1CEST date"],
    ["docker.io/library/alpine:3.22", "apk add -q bind-tools; dig +trace example.com"],
    ["docker.io/library/busybox:1.36", "awk -v IGNORECASE=1 /a/"],
    ["example.com/team/tools:1", `awk 'BEGIN { print PROCINFO["pid"] }'`],
  ])("is refused in %s: %s", async (image, script) => {
    const { container, out } = cluster().start({ image, command: ["sh", "-c", `${script} 2>&1 || echo failed`] });
    await container.whenIdle();
    expect(out.text).toMatch(/is not simulated by mockube.*\nfailed\n$/);
  });
});
