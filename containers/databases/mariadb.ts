/** Sources: the page of the mariadb image on Docker Hub, and its Dockerfiles in github.com/MariaDB/mariadb-docker. */
import type { DatabaseFacts } from "./database.js";
import { MYSQL } from "./mysql.js";

export const MARIADB = {
  ...MYSQL,
  product: "MariaDB",
  image: "library/mariadb",
  programs: ["mariadbd", "mysqld"],
  toolPrefixes: ["mariadb"],
  realFiles: ["aria_log_control"],
  installation: {
    ...MYSQL.installation,
    packages: { debian: "mariadb-server-core mariadb-client-core" },
    version: / Ver ([\d.]+)-MariaDB/,
    paths: ["/run/mariadb"],
    variables: /^MARIADB/,
    urlScheme: /^mariadb$/,
  },
} satisfies DatabaseFacts;
