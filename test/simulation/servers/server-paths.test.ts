import { describe, expect, it } from "vitest";
import { cluster, execute } from "../containers.js";

describe("a server's image", () => {
  it.each([
    ["library/mongo:7.0", "-x /usr/bin/mongod -a -x /usr/bin/mongosh -a -f /etc/mongod.conf.orig"],
    ["library/mysql:8.4", "-x /usr/sbin/mysqld -a -f /etc/my.cnf"],
    ["library/mysql:8.0-debian", "-f /etc/mysql/my.cnf -a ! -e /etc/my.cnf"],
    ["library/mysql:5.7.30", "! -e /etc/my.cnf"],
    ["library/mariadb:11", "-x /usr/sbin/mariadbd -a ! -e /usr/sbin/mysqld -a ! -e /etc/my.cnf"],
    ["library/postgres:17", "-x /usr/lib/postgresql/17/bin/postgres -a -x /usr/bin/psql"],
    ["library/httpd:2.4", "-x /usr/local/apache2/bin/httpd -a -f /usr/local/apache2/conf/httpd.conf"],
    ["bitnami/redis:7.2", "-x /opt/bitnami/redis/bin/redis-server -a -x /opt/bitnami/redis/bin/redis-benchmark"],
  ])("has its programs and configuration at their real paths: %s", async (image, condition) => {
    const { container } = cluster().start({ image: `docker.io/${image}`, command: ["sleep", "infinity"] });
    expect((await execute(container, ["test", ...condition.split(" ")])).code).toBe(0);
    container.kill();
  });
});
