/**
 * The volume attach limits of CSI drivers, by instance type. Sources: aws-ebs-csi-driver pkg/cloud/limits,
 * gcp-compute-persistent-disk-csi-driver getVolumeLimits, azuredisk-csi-driver azure_dd_max_disk_count.go.
 */

/** Whether a node has no cloud instance type, like mockube's own nodes. Such nodes have no limit. */
export const hasNoAttachLimit = (instanceType: string): boolean => /^(mockube\..*)?$/.test(instanceType);

/**
 * EC2 attach limits. Each key lists instance families. Each value is their default limit, followed by `size=limit` for
 * the sizes that differ.
 */
const EBS_LIMITS: Readonly<Record<string, string>> = {
  "c1 c3 c4 d2 h1 i2 i3 m1 m2 m3 m4 r3 r4 t1 t2 x1 x1e": "39 metal=27",
  "a1 c5 c5n c6a c6g c6i c6in c7g c7gn m5 m5n m5zn m6a m6g m6i m6in m7g mac-m4 mac-m4pro r5 r5b r5n r6a r6g r6i r6in r7g x2iezn":
    "27 metal=31",
  "c7i c8g c8gd i7i i8g m7i m8g m8gd r7i r8g r8gd x8g":
    "32 16xlarge=48 24xlarge=64 48xlarge=128 metal-24xl=39 metal-48xl=79",
  "c8ib c8in m8ib m8idb m8idn m8in r8ib r8idb r8idn r8in":
    "32 16xlarge=48 24xlarge=64 32xlarge=88 48xlarge=128 96xlarge=128 metal-48xl=64 metal-96xl=78",
  "c6gd c7gd m6gd m7gd r6gd r7gd x2gd": "26 12xlarge=25 16xlarge=25 metal=31",
  "c8gb c8gn m8gb m8gn r8gb r8gn": "32 16xlarge=48 24xlarge=64 48xlarge=128 metal-24xl=39 metal-48xl=78",
  "c8i c8id m8i m8id r8i r8id":
    "32 16xlarge=48 24xlarge=64 32xlarge=88 48xlarge=128 96xlarge=128 metal-48xl=64 metal-96xl=79",
  "mac-m3ultra mac-m4max mac2 mac2-m1ultra mac2-m2 mac2-m2pro": "27 metal=10",
  "u7i-12tb u7i-6tb u7i-8tb u7in-16tb u7in-24tb u7in-32tb": "128",
  "c6id m6id m6idn r6id r6idn": "26 12xlarge=25 16xlarge=25 24xlarge=23 32xlarge=23 metal=31",
  "c7i-flex c8i-flex m7i-flex m8i-flex r8i-flex": "32 16xlarge=48",
  "c8ine g6f gr6 gr6f m8ine": "32",
  "c9g c9gd m9g m9gd": "32 16xlarge=48 24xlarge=64 48xlarge=128 metal-48xl=79",
  "m5d m5dn r5d r5dn": "25 16xlarge=23 24xlarge=23 2xlarge=26 large=26 metal=31 xlarge=26",
  "p5e p5en p6-b200 p6-b300": "64",
  "c7a m7a r7a": "32 16xlarge=48 24xlarge=64 32xlarge=88 48xlarge=128 metal-48xl=79",
  "c8a m8a r8a": "32 16xlarge=48 24xlarge=64 48xlarge=128 metal-24xl=64 metal-48xl=79",
  "p4d p4de trn1n": "28",
  "g6 g6e": "32 16xlarge=48 24xlarge=64 48xlarge=128",
  "g7 g7e": "32 24xlarge=64 48xlarge=128",
  "i4g im4gn": "26 16xlarge=23 8xlarge=25",
  "i7ie i8ge": "32 18xlarge=48 24xlarge=64 48xlarge=128 metal-24xl=39 metal-48xl=79",
  "m5ad r5ad": "25 16xlarge=23 24xlarge=23 2xlarge=26 large=26 xlarge=26",
  "m8azn x8aedz": "32 12xlarge=64 24xlarge=128 metal-12xl=64 metal-24xl=79",
  c5ad: "25 2xlarge=26 large=26 xlarge=26",
  c5d: "26 12xlarge=25 18xlarge=25 24xlarge=23 metal=31",
  d3: "21 4xlarge=15 8xlarge=3 xlarge=24",
  d3en: "3 2xlarge=23 4xlarge=19 6xlarge=15 8xlarge=11 xlarge=25",
  dl2q: "19",
  f2: "32 48xlarge=128",
  g4ad: "25 16xlarge=21 8xlarge=24",
  g4dn: "25 12xlarge=22 metal=31",
  g5: "25 12xlarge=22 24xlarge=22 48xlarge=9",
  g5g: "26 16xlarge=25 metal=31",
  hpc6id: "23",
  i3en: "26 12xlarge=23 24xlarge=19 2xlarge=25 6xlarge=25 metal=31",
  i4i: "26 12xlarge=24 16xlarge=23 24xlarge=21 32xlarge=19 8xlarge=25 metal=31",
  inf1: "26 24xlarge=11 6xlarge=23",
  inf2: "28 8xlarge=26 xlarge=26",
  is4gen: "26 4xlarge=25 8xlarge=23",
  mac1: "27 metal=16",
  p3dn: "17",
  p5: "64 4xlarge=32",
  r7iz: "32 16xlarge=48 32xlarge=88 metal-16xl=39 metal-32xl=79",
  trn1: "25 32xlarge=28",
  trn2: "32 48xlarge=64",
  vt1: "25 6xlarge=23",
  x2idn: "25 16xlarge=26 metal=31",
  x2iedn: "26 24xlarge=25 32xlarge=25 metal=31",
  x8i: "32 16xlarge=48 24xlarge=64 32xlarge=88 48xlarge=128 64xlarge=128 96xlarge=128 metal-48xl=64 metal-96xl=79",
  z1d: "26 12xlarge=25 metal=31",
};

/** The entry for instance families that `EBS_LIMITS` does not list. */
const DEFAULT_EBS_LIMITS = "27";

/** Returns an EC2 instance type's EBS volume limit, minus one attachment for the root disk. */
export function ebsLimit(instanceType: string): number {
  const [family = "", size = ""] = instanceType.split(".");
  const familyList = Object.keys(EBS_LIMITS).find((families) => families.split(" ").includes(family));
  const limitsText = familyList === undefined ? DEFAULT_EBS_LIMITS : EBS_LIMITS[familyList];

  const [defaultLimit, ...overrides] = limitsText.split(" ");
  const sizePrefix = `${size}=`;
  const sizeLimit = overrides.find((entry) => entry.startsWith(sizePrefix))?.slice(sizePrefix.length);
  return Math.max(1, Number(sizeLimit ?? defaultLimit) - 1);
}

/** The disk limits of newer GCP machine series. The first entry whose CPU count is at least the machine's applies. */
const GCP_LIMITS: Readonly<Record<string, readonly (readonly [processors: number, disks: number])[]>> = {
  c4: [
    [2, 7],
    [4, 15],
    [24, 31],
    [48, 63],
    [96, 127],
  ],
  c4a: [
    [2, 7],
    [8, 15],
    [48, 31],
    [72, 63],
  ],
  c4d: [
    [2, 3],
    [4, 7],
    [8, 15],
    [96, 31],
    [192, 63],
    [384, 127],
  ],
  n4: [
    [8, 15],
    [80, 31],
  ],
  n4a: [
    [8, 15],
    [64, 31],
  ],
  n4d: [
    [8, 15],
    [96, 31],
  ],
};
const SHARED_CORE_MACHINES = ["f1-micro", "g1-small", "e2-micro", "e2-small", "e2-medium"];

const GCP_DEFAULT_LIMIT = 127;

/** Returns the disk limit of a GCP machine type, such as `n4-standard-8`. */
export function persistentDiskLimit(instanceType: string): number {
  if (SHARED_CORE_MACHINES.includes(instanceType)) return 15;
  if (instanceType.startsWith("x4-")) return 39;
  const [series = "", , size = ""] = instanceType.split("-");
  const steps = /^\d+$/.test(size) ? GCP_LIMITS[series] : undefined;
  const step = steps?.find(([processors]) => Number(size) <= processors) ?? steps?.at(-1);
  if (!step) return GCP_DEFAULT_LIMIT;
  const [, disks] = step;
  return disks;
}

/**
 * Disk limits of Azure's D series up to v2. The key is the number in the VM size's name, such as 11 in
 * `Standard_D11_v2`; it is not a CPU count.
 */
const AZURE_LEGACY_LIMITS: Readonly<Record<string, number>> = {
  1: 4,
  2: 8,
  3: 16,
  4: 32,
  5: 64,
  11: 8,
  12: 16,
  13: 32,
  14: 64,
  15: 64,
};
/** Disk limits of v6 and v7 of the D and E series, by CPU count. */
const AZURE_V6_LIMITS: Readonly<Record<string, number>> = { 1: 4, 2: 8, 4: 12, 8: 24, 16: 48, 20: 48 };
const AZURE_DEFAULT_LIMIT = 16;

/** Returns an Azure VM size's data disk limit. Matches the driver's table for the common series (B, D, E, F, L). */
export function azureDiskLimit(instanceType: string): number {
  // For example, `standard_d4ds_v5` has the series "d", the count "4", the letters "ds" and the version "5".
  const [, series = "", count = "", letters = "", version = ""] =
    /^standard_([bdefl]s?)(\d+)(?:-\d+)?([a-z]*)(?:_v(\d))?$/.exec(instanceType.toLowerCase()) ?? [];
  if (!series) return AZURE_DEFAULT_LIMIT;

  const isLegacyDSeries = series[0] === "d" && letters === "" && (version === "" || version === "2");
  if (isLegacyDSeries) return AZURE_LEGACY_LIMITS[count] ?? AZURE_DEFAULT_LIMIT;
  if (series[0] === "f" && version === "") return Math.min(64, Number(count) * 4);
  if (["6", "7"].includes(version) && ["d", "e"].includes(series)) return AZURE_V6_LIMITS[count] ?? 64;
  return Math.min(32, Number(count) * 2);
}
