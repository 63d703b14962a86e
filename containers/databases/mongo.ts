/** Sources: the page of the mongo image on Docker Hub, and its Dockerfiles in github.com/docker-library/mongo. */
import { type DatabaseFacts, firstTwoNumbersOf, storedAt } from "./database.js";

export const MONGO = {
  product: "MongoDB",
  image: "library/mongo",
  programs: ["mongod"],
  toolPrefixes: ["mongo"],
  user: { name: "mongodb", uid: 999 },
  port: 27017,
  volumes: ["/data/db", "/data/configdb"],
  layoutOf: () => ({
    ...storedAt("/data/db"),
    dataDirSettingPattern: "dbpath",
    dataDirYamlPath: ["storage", "dbPath"],
    role: { pattern: /--configsvr\b|\bclusterRole["']?: *["']?configsvr\b/, dataDirectory: "/data/configdb" },
  }),
  seriesOf: firstTwoNumbersOf,
  crashLoss: "its estimated counts and sizes of collections may be wrong",
  realFiles: ["WiredTiger.turtle"],
  fileVariables: /^MONGO_INITDB_ROOT_(?:USERNAME|PASSWORD)$/,
  envOf: ({ release }) => ({ HOME: "/data/db", MONGO_MAJOR: firstTwoNumbersOf(release), MONGO_VERSION: release }),
  installation: {
    packages: { conda: "mongodb" },
    version: /^db version v([\d.]+)/,
    paths: [
      "/etc/mongod.conf",
      "/etc/mongosh.conf",
      "/var/lib/mongodb",
      "/var/lib/mongo",
      "/run/mongodb",
      "~/.mongoshrc.js",
    ],
    variables: /^MONGO/,
    urlScheme: /^mongodb$/,
  },
  loadEntryPoint: () => import("./entry-points/mongo.sh", { with: { type: "text" } }),
} satisfies DatabaseFacts;
