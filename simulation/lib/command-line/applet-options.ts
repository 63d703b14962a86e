/** The options that BusyBox's commands (applets) accept, whether or not mockube simulates them. */

/**
 * For each applet, its letters in getopt's notation, and then its long options. Observed in BusyBox 1.35 and in a build of
 * 1.39's development version with all features. An option that either of them takes is listed, as are the digits of `head -5`
 * and the modes of `chmod -x`. An applet that reads its options in a way of its own is left out.
 */
export const APPLET_OPTIONS: Readonly<Record<string, string>> = {
  arp: "A:p:H:t:i:adnDsv",
  awk: "+F:v:f:e:E:W:",
  base64: "diw:",
  basename: "+as:",
  bc: "wvsqli --warn --version --standard --quiet --mathlib --interactive",
  cat: "etvAnbu",
  chgrp: "RhvcfLHP --recursive --dereference --no-dereference --changes --silent --quiet --verbose",
  chmod: "RvcfrwxXstugoa,+=-01234567",
  chown: "RhvcfLHP --recursive --dereference --no-dereference --changes --silent --quiet --verbose",
  cksum: "",
  cmp: "sln: --bytes: --quiet --silent --verbose",
  comm: "123",
  cp: `pdRfinlsLHarPvuTt:
    --archive --force --interactive --no-clobber --link --dereference --no-dereference --recursive --symbolic-link
    --no-target-directory --target-directory: --verbose --update --remove-destination --parents --reflink::
    --sparse:`,
  crond: "l:L:fbSc:d:",
  cut: "b:c:f:d:O:sDF:n --output-delimiter:",
  date: "Rs:ud:r:I::D: --rfc-822 --rfc-2822 --set: --utc --date: --reference:",
  df: "kPTt:aiB:hHm",
  diff: `abdiL:NqrsS:tTU:wupBE
    --ignore-case --ignore-tab-expansion --ignore-space-change --ignore-all-space --ignore-blank-lines --text
    --unified: --label: --show-c-function --brief --expand-tabs --initial-tab --recursive --new-file
    --report-identical-files --starting-file: --minimal --no-dereference`,
  du: "aHkLsxd:lcbhm",
  egrep: "lnqvscFiHhe:f:LorRm:wxA:B:C:EaIz --quiet --color::",
  env: "+i0u: --ignore-environment --null --unset:",
  expand: "it: --initial --tabs:",
  fallocate: "l:o:",
  fgrep: "lnqvscFiHhe:f:LorRm:wxA:B:C:EaIz --quiet --color::",
  flock: "+sxnu --shared --exclusive --unlock --nonblock",
  fold: "bsw:0123456789",
  getopt: `+o:n:qQs:Tual:
    --options: --longoptions: --quiet --quiet-output --shell: --test --unquoted --alternative --name:`,
  grep: "lnqvscFiHhe:f:LorRm:wxA:B:C:EaIz --quiet --color::",
  groups: "",
  gunzip: "cfkvqdtn --stdout --to-stdout --force --test --no-name",
  gzip: `cfkvqdtn123456789
    --stdout --to-stdout --force --verbose --decompress --uncompress --test --quiet --fast --best --no-name`,
  hd: "bcdoxCe:f:n:s:v",
  head: "n:c:qv0123456789",
  hexdump: "bcdoxCe:f:n:s:v",
  hostname: "dfisF:v",
  id: "rnugG",
  install: `cvbDdpsg:m:o:t:
    --verbose --directory --preserve-timestamps --strip --group: --mode: --owner: --target-directory:`,
  link: "",
  ln: "sfnbS:vT",
  logger: "p:st:",
  ls: "Cadi1lgnsxAFpRQctuSXrvLHhT:w:qk --full-time --group-directories-first --color::",
  md5sum: "scwbt",
  mkdir: "m:pv --mode: --parents --verbose",
  mkfifo: "m:",
  mktemp: "dqtp:u --directory --quiet --dry-run --tmpdir::",
  mountpoint: "qdxn",
  mv: "finTt:v --interactive --force --no-clobber --no-target-directory --target-directory: --verbose",
  netstat: "laentuwxrWp",
  nl: `pw:s:v:i:b:
    --body-numbering: --line-increment: --no-renumber --number-separator: --starting-line-number: --number-width:`,
  nproc: "--ignore: --all",
  nsenter: `+U::i::u::n::p::m::t:S:G:r::w::F
    --user:: --ipc:: --uts:: --net:: --pid:: --mount:: --target: --setuid: --setgid: --root:: --wd:: --no-fork
    --preserve-credentials`,
  od: `A:N:abcdDfhHiIj:lLoOBt:vxXsS:w::
    --skip-bytes: --address-radix: --read-bytes: --format: --output-duplicates --strings:: --width:: --traditional`,
  paste: "d:s",
  pgrep: "vlafxoneu:U:s:P:",
  pidof: "so:",
  ping: "qvAc:s:t:w:W:I:np:i:46",
  ps: "Zo:aAdeflT",
  readlink: "nfvsq",
  rev: "",
  rm: "fiRrv",
  rmdir: "pv --parents --ignore-fail-on-non-empty --verbose",
  route: "A:ne",
  "run-parts": "a:u: --arg: --umask: --reverse --test --exit-on-error --list",
  sed: "i::rEne:f: --in-place:: --regexp-extended --quiet --silent --expression: --file: --version",
  seq: "+ws:0123456789.",
  setsid: "+c",
  sha1sum: "scwbt",
  sha256sum: "scwbt",
  sha512sum: "scwbt",
  shuf: "ei:n:o:z",
  sort: "nghMVucszbrdfimS:T:o:k:t:",
  split: "l:b:a:",
  stat: "tLfc:",
  strings: "afon:t:",
  sync: "df",
  sysctl: "+neAapwq",
  tac: "",
  tail: "fc:n:qs:vF0123456789",
  tar: `txC:f:OopvkchjT:X:zJamZ
    --list --extract --directory: --file: --to-stdout --no-same-owner --same-permissions --verbose --keep-old
    --create --dereference --bzip2 --files-from: --exclude-from: --gzip --xz --auto-compress --touch
    --strip-components: --lzma --no-recursion --to-command: --numeric-owner --no-same-permissions --overwrite
    --exclude: --version`,
  tee: "ia",
  time: "+vpao:f:",
  timeout: "+s:k:",
  top: "d:n:bHm",
  touch: "chr:d:t:amf --no-create --no-dereference --reference: --date:",
  tr: "+Ccds",
  truncate: "cs:",
  umount: "fldnrat:O:cvi",
  uname: `snrvmpioa
    --all --kernel-name --nodename --kernel-release --release --kernel-version --machine --processor
    --hardware-platform --operating-system`,
  unexpand: "ft:a --first-only --tabs: --all",
  uniq: "cduf:s:w:iz",
  unlink: "",
  uptime: "s",
  watch: "+dtn:x",
  wc: "lwmcL",
  wget: `cqSO:o:P:Y:U:T:t:n::
    --continue --quiet --server-response --output-document: --output-file: --directory-prefix: --proxy:
    --user-agent: --timeout: --tries: --header: --post-data: --spider --no-check-certificate --post-file:
    --passive-ftp --no-cache --no-verbose --no-clobber --no-host-directories --no-parent`,
  which: "a",
  xargs: "+trn:s:e::E:opx0I:i::P:a: --no-run-if-empty",
  xxd: "l:s:ap::irg:c:o:",
  zcat: "cfkvqdtn --stdout --to-stdout --force --test --no-name",
};

/** The options that came after BusyBox 1.37, so that some images have them and others do not. */
export const RECENT_APPLET_OPTIONS: Readonly<Record<string, readonly string[]>> = {
  cmp: ["bytes", "quiet", "silent", "verbose"],
  cut: ["output-delimiter"],
  egrep: ["quiet"],
  fgrep: ["quiet"],
  grep: ["quiet"],
  watch: ["x"],
};
