import { describe, expect, it } from "vitest";
import { file, folder, link } from "../../../simulation/files/layer.js";
import { boot } from "../boot.js";
import { wordsOf } from "./text.cases.js";

const data = {
  data: folder({
    d: folder({ ".hid": file("h\n"), "h.txt": file("hello\n"), sub: folder({ "x.log": file("x\n") }) }),
    dl: link("d"),
    e: folder({}),
    "n.txt": file("one\ntwo\nthree\n"),
    nn: file("no newline"),
    "t.txt": file("one\n2\nthree\nfour\n"),
  }),
};
const accounts = {
  group: file("root:x:0:\nwww-data:x:33:\n"),
  passwd: file("root:x:0:0:root:/root:/bin/bash\nwww-data:x:33:33::/var/www:/bin/sh\n"),
};
const DEBIAN = folder({ ...data, etc: folder({ ...accounts, debian_version: file("13.2\n") }) });
const BUSYBOX = folder({ ...data, etc: folder(accounts) });
type Cases = Readonly<Record<string, string | readonly [output: string, code: number]>>;
const NONE = "No such file or directory\n";
const hint = (name: string): string => `Try '${name} --help' for more information.\n`;

/** Debian 12's combined output, and the exit code if it is not 0. */
const GNU: Cases = {
  "sed -i p": ["sed: no input files\n", 4],
  "sh -c 'sed -i -z s/^/:/ n.txt; cat n.txt'": ":one\ntwo\nthree\n",
  "sh -c 'mkdir f; touch f/empty; diff -N e f && diff -N f e'": "",
  "sh -c 'printf abcd | od -An -i'": "  1684234849\n",
  "grep -h -A1 one n.txt t.txt": "one\ntwo\n--\none\n2\n",
  "cat nothing": [`cat: nothing: ${NONE}`, 1],
  "cat d": ["cat: d: Is a directory\n", 1],
  "ls nothing": [`ls: cannot access 'nothing': ${NONE}`, 2],
  "ls -l d": "total 8\n-rw-r--r-- 1 root root    6 Jan  2 03:04 h.txt\ndrwxr-xr-x 1 root root 4096 Jan  2 03:04 sub\n",
  "ls -lah d/sub":
    "total 12K\ndrwxr-xr-x 1 root root 4.0K Jan  2 03:04 .\ndrwxr-xr-x 1 root root 4.0K Jan  2 03:04 ..\n-rw-r--r-- 1 root root    2 Jan  2 03:04 x.log\n",
  "ls -C": "d  dl  e  n.txt  nn  t.txt\n",
  "ls -Q d": '"h.txt"\n"sub"\n',
  "ls -m": "d, dl, e, n.txt, nn, t.txt\n",
  "ls -l --time-style=long-iso n.txt": "-rw-r--r-- 1 root root 14 2026-01-02 03:04 n.txt\n",
  "ls --group-directories-first d": "sub\nh.txt\n",
  "grep -oP '\\d+|(?:fo)u' t.txt": "2\nfou\n",
  "grep -P 'a(?=b)' t.txt": ["grep: the Perl syntax (?= is not simulated by mockube\n", 2],
  "grep -P 'o\\x6ee' t.txt": ["grep: the Perl syntax \\x is not simulated by mockube\n", 2],
  "ls -X": "d\ndl\ne\nnn\nn.txt\nt.txt\n",
  "ls --nonsense": [`ls: option --nonsense is not simulated by mockube, or does not exist\n${hint("ls")}`, 2],
  "cp nothing x": [`cp: cannot stat 'nothing': ${NONE}`, 1],
  "cp d x": ["cp: -r not specified; omitting directory 'd'\n", 1],
  "cp n.txt": [`cp: missing destination file operand after 'n.txt'\n${hint("cp")}`, 1],
  "cp n.txt t.txt nothing": [`cp: target 'nothing': ${NONE}`, 1],
  "cp n.txt nothing/x": [`cp: cannot create regular file 'nothing/x': ${NONE}`, 1],
  "cp -rv d/sub x": "'d/sub' -> 'x'\n'd/sub/x.log' -> 'x/x.log'\n",
  "mv nothing x": [`mv: cannot stat 'nothing': ${NONE}`, 1],
  "mv n.txt nothing/x": [`mv: cannot move 'n.txt' to 'nothing/x': ${NONE}`, 1],
  "mv n.txt n.txt": ["mv: 'n.txt' and 'n.txt' are the same file\n", 1],
  "mv d d/sub": ["mv: cannot move 'd' to a subdirectory of itself, 'd/sub/d'\n", 1],
  "mv -v n.txt x": "renamed 'n.txt' -> 'x'\n",
  "rm nothing": [`rm: cannot remove 'nothing': ${NONE}`, 1],
  "rm d": ["rm: cannot remove 'd': Is a directory\n", 1],
  "rm -d e": "",
  "rm -rv e": "removed directory 'e'\n",
  "rm -rf .": ["rm: refusing to remove '.' or '..' directory: skipping '.'\n", 1],
  "rm -rf /": [
    "rm: it is dangerous to operate recursively on '/'\nrm: use --no-preserve-root to override this failsafe\n",
    1,
  ],
  "mkdir d": ["mkdir: cannot create directory 'd': File exists\n", 1],
  "mkdir -pv x/y": "mkdir: created directory 'x'\nmkdir: created directory 'x/y'\n",
  "rmdir d": ["rmdir: failed to remove 'd': Directory not empty\n", 1],
  "touch nothing/x": [`touch: cannot touch 'nothing/x': ${NONE}`, 1],
  "ln nothing x": [`ln: failed to access 'nothing': ${NONE}`, 1],
  "ln -s n.txt nn": ["ln: failed to create symbolic link 'nn': File exists\n", 1],
  "du -h d": "8.0K\td/sub\n20K\td\n",
  "du nothing": [`du: cannot access 'nothing': ${NONE}`, 1],
  "stat nothing": [`stat: cannot statx 'nothing': ${NONE}`, 1],
  "stat --printf '%s %U\\n' nn": "10 root\n",
  "chmod xyz nn": ["chmod: invalid mode: 'xyz'\n", 1],
  "chmod -v 600 nn": "mode of 'nn' changed from 0644 (rw-r--r--) to 0600 (rw-------)\n",
  "chown nobody_x nn": ["chown: invalid user: 'nobody_x'\n", 1],
  "chown -v www-data nn": "changed ownership of 'nn' from root to www-data\n",
  "df /data":
    "Filesystem     1K-blocks  Used Available Use% Mounted on\ntmpfs              65536     0     65536   0% /\n",
  "find nothing": [`find: 'nothing': ${NONE}`, 1],
  "find . -nonsense": ["find: -nonsense is not simulated by mockube, or does not exist\n", 1],
  "find . -name": ["find: missing argument to `-name'\n", 1],
  "find d -printf '%P %s %m %y %d\\n'":
    " 4096 755 d 0\n.hid 2 644 f 1\nh.txt 6 644 f 1\nsub 4096 755 d 1\nsub/x.log 2 644 f 2\n",
  "find d -name x.log -printf '%h %f %TY-%Tm-%Td %u\\n'": "d/sub x.log 2026-01-02 root\n",
  "find . -regex '.*/n+\\(.txt\\)?'": "./n.txt\n./nn\n",
  "find . -regextype posix-extended -regex '.*/(n|h).txt'": "./d/h.txt\n./n.txt\n",
  "find d -type f -size -1k": "",
  "find d -type f -quit": "",
  "grep one d": ["grep: d: Is a directory\n", 2],
  "grep -rl one .": "./n.txt\n./t.txt\n",
  "wc n.txt": " 3  3 14 n.txt\n",
  "wc n.txt t.txt": " 3  3 14 n.txt\n 4  4 17 t.txt\n 7  7 31 total\n",
  "wc -l n.txt": "3 n.txt\n",
  wc: "      0       0       0\n",
  "head nothing": [`head: cannot open 'nothing' for reading: ${NONE}`, 1],
  "tail d": ["tail: error reading 'd': Is a directory\n", 1],
  "sort -c t.txt": ["sort: t.txt:2: disorder: 2\n", 1],
  "sed s/a/b/ nothing": [`sed: can't read nothing: ${NONE}`, 2],
  "diff n.txt t.txt": ["2c2\n< two\n---\n> 2\n3a4\n> four\n", 1],
  "diff n.txt nn": ["1,3c1\n< one\n< two\n< three\n---\n> no newline\n\\ No newline at end of file\n", 1],
  "diff -r d e": ["Only in d: .hid\nOnly in d: h.txt\nOnly in d: sub\n", 1],
  "md5sum nothing": [`md5sum: nothing: ${NONE}`, 1],
  "b2sum nn":
    "f62f863ac1a0fad22a1632c23d24811eff36a18ecad8cd6101d1511c6f3cce0769ad36342415e7cb6d38035aebe5c536fa378234bd76b6edd6bdcb9f2e0bc257  nn\n",
  "cksum nn": "3502652285 10 nn\n",
  "factor 12 97": "12: 2 2 3\n97: 97\n",
  "shuf -e a": "a\n",
  "mountpoint /": "/ is a mountpoint\n",
  "mountpoint d": ["d is not a mountpoint\n", 32],
  "unlink d": ["unlink: cannot unlink 'd': Is a directory\n", 1],
  "realpath --relative-to=d n.txt": "../n.txt\n",
  "readlink -f nothing": "/data/nothing\n",
  "readlink -m a/../b": "/data/b\n",
  "tar cf x.tar": [
    `tar: Cowardly refusing to create an empty archive\nTry 'tar --help' or 'tar --usage' for more information.\n`,
    2,
  ],
  "env nonsense": [`env: 'nonsense': ${NONE}`, 127],
  "env -C d pwd": "/data/d\n",
  "timeout x true": ["timeout: invalid time interval 'x'\n", 125],
  "id nobody_x": ["id: 'nobody_x': no such user\n", 1],
  "date -d @0 --rfc-3339=seconds": "1970-01-01 00:00:00+00:00\n",
};

/** The same for BusyBox. */
const OWN: Cases = {
  "cat nothing": [`cat: can't open 'nothing': ${NONE}`, 1],
  "ls -lh d/sub": "total 4K     \n-rw-r--r--    1 root     root           2 Jan  2 03:04 x.log\n",
  "ls -w 14 -x": "d      dl\ne      n.txt\nnn     t.txt\n",
  "cp -rv d/sub x": "'d/sub/x.log' -> 'x/x.log'\n'd/sub' -> 'x'\n",
  "ln nothing x": [`ln: nothing: ${NONE}`, 1],
  "chown root:nobody_x nn": ["chown: unknown user/group root:nobody_x\n", 1],
  "find d -type f -size -1k": "d/.hid\nd/h.txt\nd/sub/x.log\n",
  "find d -type x": ["find: invalid argument 'x' to '-type'\n", 1],
  "find d -printf %p": ["find: -printf is not simulated by mockube, or does not exist\n", 1],
  "find . -regex '.*/n.*'": "./n.txt\n./nn\n",
  "readlink -f nothing": ["", 1],
  "readlink -f ./nothing": "/data/nothing\n",
  "realpath nothing": [`realpath: nothing: ${NONE}`, 1],
  "diff -r d e": ["Only in d: .hid\nOnly in d: h.txt\n", 1],
  "diff n.txt t.txt": ["--- n.txt\n+++ t.txt\n@@ -1,3 +1,4 @@\n one\n-two\n+2\n three\n+four\n", 1],
  "grep one d": ["", 1],
  "wc n.txt": "        3         3        14 n.txt\n",
  "mountpoint -q d": ["", 1],
  "mountpoint nothing": [`mountpoint: nothing: ${NONE}`, 1],
  "unlink d": ["unlink: can't remove file 'd': Is a directory\n", 1],
  "fallocate -l 2k nn": "",
  "sed -i p": ["sed: -i requires an argument\n", 1],
  "busybox echo hi": "hi\n",
  "busybox nonsense": ["nonsense: applet not found\n", 127],
};

describe("command dialects", () => {
  const all = [
    ["Debian", DEBIAN, GNU],
    ["busybox", BUSYBOX, OWN],
  ] as const;
  it.each(
    all.flatMap(([system, layer, cases]) =>
      Object.entries(cases).map(([line, wanted]) => ({ system, line, layer, wanted })),
    ),
  )("matches the output of $system for $line", async ({ line, layer, wanted }) => {
    const [output, code] = typeof wanted === "string" ? [wanted, 0] : wanted;
    const { files, run } = boot({ layer });
    files.enter("/data");
    const result = await run(wordsOf(line));
    expect({ output: result.out + result.error, code: result.code }).toEqual({ output, code });
  });
});
