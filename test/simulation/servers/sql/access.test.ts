import { describe, expect, it } from "vitest";
import { databases, MAKE_DIRECTORY_1_11, type ServerOptions } from "./servers.js";

const writeFile = (path: string, text: string): string => `cat > ${path} <<'EOF'\n${text}\nEOF`;
const withHba = (rules: string, ...args: string[]): ServerOptions => ({
  before: writeFile("/tmp/hba", rules),
  args: ["-c hba_file=/tmp/hba", ...args],
});
const withConfig = (text: string, before = ":"): ServerOptions => ({
  before: `${before}\n${writeFile("/tmp/pg.conf", text)}`,
  args: ["-c config_file=/tmp/pg.conf"],
});
const withKey = (mode: string, rules: string, owner = 999): ServerOptions => {
  const { before, args } = withHba(rules, "-c ssl=on -c ssl_cert_file=../key -c ssl_key_file=../key");
  const key = "/var/lib/postgresql/data/key";
  return {
    args,
    env: { PGDATA: "/var/lib/postgresql/data/pg" },
    before: `${before}\necho >${key}; chmod ${mode} ${key}; chown ${owner} ${key}`,
  };
};
const psql = (target: string): string => `psql -w -tAc 'SELECT 1' 'user=postgres ${target}'`;
const REMOTE = "host=10.244.1.1";

describe("pg_hba.conf", () => {
  it.each([
    ["local all all trust", REMOTE, 'no pg_hba.conf entry for host "10.244.1.1", user "postgres", database "postgres"'],
    ["host all all all trust", "", 'no pg_hba.conf entry for host "[local]"'],
    ["local all all md5", "", "no password supplied"],
    ["local all all scram-sha-256", "password=secret", "1"],
    ["host all all 127.0.0.1/32 password", "host=127.0.0.1 password=wrong", "password authentication failed"],
    ["host all all 10.244.0.0/16 reject\nhost all all all trust", REMOTE, "pg_hba.conf rejects connection"],
    ["host all all 10.245.0.0/16 reject\nhost all all ::/0 reject\nhost all all all trust", REMOTE, "1"],
    ["host all all 10.0.0.0 255.0.0.0 trust # all pods", REMOTE, "1"],
    ['host shop,"all" all all trust\nhost replication all all trust', REMOTE, "no pg_hba.conf entry"],
    ["host sameuser app,postgres all trust", REMOTE, "1"],
    ["host all app all trust", REMOTE, "no pg_hba.conf entry"],
    ["hostssl all all all trust", REMOTE, "no encryption"],
    ["host all all all trust", `${REMOTE} sslmode=require`, "server does not support SSL, but SSL was required"],
    ["local all all peer", "", "line 1 of pg_hba.conf is not simulated"],
    ["host all all all ldap ldapserver=a", REMOTE, "line 1 of pg_hba.conf is not simulated"],
    ["host all +admins all reject\nhost all all all trust", REMOTE, "line 1 of pg_hba.conf is not simulated"],
    ["host all all .example.com trust", REMOTE, "line 1 of pg_hba.conf is not simulated"],
    ["include more.conf\nlocal all all trust", "", "line 1 of pg_hba.conf is not simulated"],
    ["host shop +admins all cert\nhost all all all trust\nhost all all samenet gss", REMOTE, "1"],
  ])("with %j decides the login %j", async (rules, target, result) => {
    const output = await (await databases().server("postgres:16", withHba(rules))).sh(psql(target));
    expect(output).toEqual(result === "1" ? result : expect.stringContaining(result));
  });

  it.each([
    ["hostssl all all all trust", "", "1"],
    ["hostssl all all all trust", "sslmode=disable", "no encryption"],
    ["hostnossl all all all trust", "", "1"],
    ["hostnossl all all all trust", "sslmode=require", "SSL encryption"],
    ["hostssl all all all trust clientcert=verify-ca", "", "not simulated"],
    ["host all all all trust", "sslmode=verify-full", "not simulated"],
  ])("with TLS and %j decides the login %j", async (rules, target, result) => {
    const output = await (await databases().server("postgres:16", withKey("600", rules))).sh(
      psql(`${REMOTE} ${target}`),
    );
    expect(output).toEqual(result === "1" ? result : expect.stringContaining(result));
  });

  it("is read at the start, and again at SIGHUP", async () => {
    const { sh, sql } = await databases().server("postgres:16");
    await sh("echo local all all reject > $PGDATA/pg_hba.conf");
    expect(await sql("SELECT 1")).toBe("1");
    await sh("kill -HUP 1");
    expect(await sql("SELECT 1")).toContain("rejects connection");
  });

  it.each(["--auth-local=scram-sha-256", "-A md5", "--auth=peer"])("follows %s, and init scripts run", async (flag) => {
    const before = "echo 'CREATE TABLE t (n INT)' > /docker-entrypoint-initdb.d/1.sql";
    const { sh, log } = await databases().server("postgres:16", { before, env: { POSTGRES_INITDB_ARGS: flag } });
    await expect.poll(log).toMatch(/init process complete.*ready to accept/s);
    expect(await sh(psql(""))).toMatch(/no password supplied|not simulated/);
    expect(await sh(`PGPASSWORD=secret psql -U postgres -h 10.244.1.1 -tAc 'SELECT count(*) FROM t'`)).toBe("0");
  });

  it.each([
    [{}, "1"],
    [{ POSTGRES_HOST_AUTH_METHOD: "scram-sha-256" }, "password authentication failed"],
    [{ POSTGRES_HOST_AUTH_METHOD: "scram-sha-256", POSTGRES_INITDB_ARGS: "--auth-host=scram-sha-256" }, "1"],
  ])("needs a SCRAM password for SCRAM in version 13, with %j", async (env, result) => {
    const output = await (await databases().server("postgres:13", { env })).sh(psql(`${REMOTE} password=secret`));
    expect(output).toEqual(result === "1" ? result : expect.stringContaining(result));
  });
});

describe("a setting that stops the real server", () => {
  describe.each<[string, string, ServerOptions]>([
    ["mysql:8.4", "set to an invalid value", { args: ["--authentication-policy=mysql_native_password"] }],
    ["mysql:9", "set to an invalid value", { args: ["'--authentication-policy=*:mysql_native_password'"] }],
    ["mysql:8.0", "unknown variable 'mysql-native-password=ON'", { args: ["--mysql-native-password=ON"] }],
    ["mysql:8.4", "unknown option '--skip-ssl'", { args: ["--skip-ssl"] }],
    ["mysql:8.4", "requires ENFORCE_GTID_CONSISTENCY = ON", { args: ["--gtid-mode=ON"] }],
    ["mysql:8.4", "setting value 'rwo' to 'binlog_format'", { args: ["--binlog-format=rwo"] }],
    ["mysql:8.4", "unknown option '--ssl'", { before: writeFile("/etc/mysql/conf.d/a.cnf", "[mysqld-8.4]\nssl") }],
    ["mariadb:11", "unknown variable 'gtid-mode=ON'", { args: ["--gtid-mode=ON"] }],
    ["mysql:8.4", "are set (but are exclusive)", { env: { MYSQL_ROOT_PASSWORD_FILE: "/etc/passwd" } }],
    ["postgres:16", "are set (but are exclusive)", { env: { POSTGRES_PASSWORD_FILE: "/etc/passwd" } }],
    ["postgres:13", 'unrecognized configuration parameter "wal_keep_segments"', withConfig("wal_keep_segments = 8")],
    ["postgres:16", 'could not open configuration file "/tmp/more"', withConfig("include 'more'")],
    ["postgres:16", "could not access the server configuration file", { args: ["-c config_file=/etc/pg.conf"] }],
    ["postgres:16", 'invalid authentication method "md4"', withHba("local all all md4")],
    ["postgres:16", "end-of-line before authentication method", withHba("host all all md5")],
    ["postgres:16", "contains no entries", withHba("# nothing")],
    ["postgres:16", "could not load /etc/hba", { args: ["-c hba_file=/etc/hba"] }],
    ["postgres:16", 'could not load server certificate file "server.crt"', { args: ["-c ssl=on"] }],
    ["postgres:16", "has group or world access", withKey("644", "local all all trust")],
  ])("%s with %s", (image, message, options) => {
    it("stops the simulated one", async () => {
      const { container, log } = await databases().server(image, options);
      expect(log()).toContain(message);
      expect(await container.exited).toBe(1);
    });

    it("leaves the data of mockube 1.11.0 accessible", async () => {
      const { server } = databases();
      const old = await server(image, { volume: "data", env: options.env?.PGDATA ? options.env : {} });
      await old.sh(MAKE_DIRECTORY_1_11);
      await old.sql("CREATE DATABASE shop");
      await old.stop();
      const { sql, log } = await server(image, {
        ...options,
        volume: "data",
        env: { ...options.env, PGPASSWORD: "secret" },
      });
      expect(await sql("DROP DATABASE shop")).toBe("");
      expect(log()).toContain("ignored because an earlier mockube release created the data directory");
    });
  });

  it.each([
    [0, 'could not load private key file "/tmp/key": Permission denied'],
    [1000, "must be owned by the database user or root"],
  ])("is a key of the user %d, unless mockube 2.0.0 wrote the data", async (owner, message) => {
    const { server } = databases();
    const args = ["-c ssl=on -c ssl_cert_file=/etc/passwd -c ssl_key_file=/tmp/key"];
    const before = `echo >/tmp/key; chmod 600 /tmp/key; chown ${owner}:0 /tmp/key`;
    const { container, log } = await server("postgres:16", { volume: "data", args, before });
    expect(log()).toContain(message);
    expect(await container.exited).toBe(1);
    const makeOld = `sed -i 's/,"checksAccess":true//' $PGDATA/mockube.json`;
    const old = await server("postgres:16", { volume: "data", args, before: `${before}; ${makeOld}` });
    expect(await old.sql("SELECT 1")).toBe("1");
  });

  it.each<[string, ServerOptions]>([
    ["mysql:8.4", { args: ["--mysql-native-password=ON --authentication-policy=mysql_native_password"] }],
    ["mysql:8.4", { before: writeFile("/etc/mysql/conf.d/a.cnf", "[mysqld-8.0]\nssl\n[galera]\nwsrep_on=ON") }],
    ["mysql:8.4", { args: [`--init-connect='SET NAMES utf8mb4' --offline-mode=OFF --innodb-buffer-pool-size=1G`] }],
    ["mariadb:11", { args: ["--skip-ssl --wsrep-on=OFF --lower-case-table-names=1"] }],
    ["postgres:12", withConfig("wal_keep_segments = 8\ninclude_if_exists 'more'\nssl = off")],
    [
      "postgres:16",
      withConfig("shared_preload_libraries = 'pg_stat_statements, auto_explain'\nsearch_path = '\"$user\", public'"),
    ],
    [
      "postgres:16",
      { args: ["-c ssl=on -c ssl_cert_file=/etc/ssl/certs/a.pem -c ssl_key_file=/etc/ssl/private/a.key"] },
    ],
    ["postgres:16", { before: "openssl req", args: ["-c ssl=on"] }],
  ])("is told from one that %s accepts (case %#)", async (image, options) => {
    const { sql } = await databases().server(image, options);
    expect(await sql("CREATE DATABASE shop")).toBe("");
  });
});

describe("a setting that is not simulated", () => {
  const mysql = (statement: string, flags = "") => `MYSQL_PWD=secret mysql ${flags} -Ne '${statement}'`;
  const postgres = (statement: string) => `psql -U postgres -qtAc '${statement}'`;
  const APP = { MYSQL_USER: "app", MYSQL_PASSWORD: "secret", MYSQL_DATABASE: "d" };

  it.each([
    ["mysql:8.4", "--skip-grant-tables", mysql("SELECT 1"), "mysqladmin ping >/dev/null 2>&1"],
    ["mysql:8.4", "--require-secure-transport=ON", mysql("SELECT 1", "-h 127.0.0.1"), mysql("USE d")],
    ["mysql:8.4", "--offline-mode", mysql("SELECT 1", "-uapp"), mysql("USE d")],
    ["mysql:8.4", "--init-connect=DO+1", mysql("SELECT 1", "-uapp"), mysql("USE d")],
    ["mysql:8.4", "--init-file=/a.sql", mysql("SHOW DATABASES"), mysql("SELECT @@port")],
    ["mysql:8.4", "--init-file=/a.sql", mysql("SELECT 1", "-uother"), mysql("SELECT 1")],
    ["mysql:8.4", "--transaction-read-only", mysql("CREATE DATABASE e"), mysql("SHOW DATABASES")],
    [
      "mysql:8.4",
      "--sql-require-primary-key",
      mysql("CREATE TABLE d.t (n INT)"),
      mysql("CREATE TABLE d.t (n INT PRIMARY KEY)"),
    ],
    [
      "mysql:8.4",
      "--lower-case-table-names=1",
      mysql("CREATE TABLE d.T (n INT); SELECT * FROM d.t"),
      mysql("SELECT * FROM d.T"),
    ],
    ["mysql:8.4", "--plugin-load-add=validate_password.so", mysql("CREATE USER x"), mysql("CREATE DATABASE e")],
    ["mysql:8.4", "--wsrep-on=ON", mysql("CREATE DATABASE e"), mysql("SELECT 1")],
    [
      "postgres:16",
      "--default-transaction-read-only=yes",
      postgres("CREATE TABLE t ()"),
      postgres("SELECT 1 FROM pg_roles"),
    ],
    ["postgres:16", "--synchronous-standby-names=a", postgres("CREATE TABLE t ()"), postgres("SELECT 1")],
    ["postgres:16", "--search-path=shop", postgres("CREATE TABLE t ()"), postgres("SELECT 1")],
    ["postgres:16", "--shared-preload-libraries=timescaledb", postgres("SELECT 1"), "pg_isready"],
  ])("in %s, %s, refuses only what it governs", async (image, flag, governed, free) => {
    const { sh } = await databases().server(image, { args: [flag], env: APP });
    const name = flag.slice(2).split("=")[0].replaceAll("-", "_");
    expect(await sh(governed)).toContain(`${name} is not simulated by mockube`);
    expect(await sh(`${free} && echo passed`)).toMatch(/^passed$/m);
  });

  it.each([
    ["mysql:8.4", "MYSQL_ONETIME_PASSWORD", "mysql -h 127.0.0.1 -psecret -e 'SELECT 1'"],
    ["mariadb:11", "MARIADB_MASTER_HOST", "mariadb -psecret -e 'SHOW REPLICA STATUS'"],
  ])("can be a variable of %s: %s", async (image, name, command) => {
    const login = { MARIADB_REPLICATION_USER: "copier", MARIADB_REPLICATION_PASSWORD: "x" };
    const { sh } = await databases().server(image, { env: { ...login, [name]: "1" } });
    expect(await sh(command)).toContain(`${name} is not simulated by mockube`);
  });

  it.each([
    [["--binlog-do-db=d"], [], "binlog_do_db"],
    [[], ["--replicate-ignore-db=d"], "replicate_ignore_db"],
  ])("stops replication if it is a filter (%j, %j)", async (sourceArgs, args, name) => {
    const { server } = databases();
    await server("mysql:8.4", { args: sourceArgs });
    const { sql } = await server("mysql:8.4", { args: ["--server-id=2", ...args] });
    await sql(
      "CHANGE REPLICATION SOURCE TO SOURCE_HOST='10.244.1.1', SOURCE_USER='root', SOURCE_PASSWORD='secret'; START REPLICA",
    );
    await expect.poll(() => sql("SHOW REPLICA STATUS")).toContain(`${name} is not simulated by mockube`);
  });

  it("spares the first accounts of a data directory of mockube 1.11.0, and no others", async () => {
    const { server } = databases();
    const old = await server("mysql:8.4", { volume: "data", env: APP });
    await old.sh(MAKE_DIRECTORY_1_11);
    await old.sql("CREATE TABLE d.t (n INT); INSERT INTO d.t VALUES (7); CREATE USER other IDENTIFIED BY 'secret'");
    await old.stop();
    const { sh } = await server("mysql:8.4", { volume: "data", args: ["--init-file=/a.sql --offline-mode"] });
    expect(await sh(mysql("SELECT n FROM d.t", "-uapp"))).toBe("7");
    expect(await sh(mysql("SELECT 1", "-uother"))).toContain("not simulated");
  });
});

describe("a setting that is simulated", () => {
  it.each([
    ["mysql:8.4", "--max-connections=1", "mysql -uapp -psecret", "ERROR 1040 (08004): Too many connections"],
    ["mysql:8.4", "--max-user-connections=1", "mysql -uapp -psecret", "ERROR 1203 (42000)"],
    ["postgres:16", "-N 4", "psql -U app postgres", "remaining connection slots are reserved"],
  ])("limits the connections of %s: %s", async (image, flag, client, message) => {
    const { server, clock } = databases();
    const { sh, sql } = await server(image, { args: [flag] });
    await sql(`CREATE USER app ${image.startsWith("mysql") ? "IDENTIFIED BY 'secret'" : ""}`);
    const holder = sh(`(echo 'SELECT 7;'; sleep 60) | ${client} >/tmp/holder`);
    await expect.poll(() => sh("cat /tmp/holder")).toContain("7");
    expect(await sh(`echo 'SELECT 8;' | ${client}`)).toContain(message);
    expect(await sql("SELECT 1")).toBe("1");
    await clock.advance(60_000);
    await holder;
    expect(await sh(`echo 'SELECT 88;' | ${client}`)).toContain("88");
  });

  it("can be in a file that PostgreSQL's configuration includes", async () => {
    const before = `mkdir /tmp/conf.d; cd /tmp/conf.d; echo port=1 >a.conf; echo port=5533 >b.conf; echo port=2 >c.txt
      ln -s . loop; echo "include 'loop/d.conf'" >d.conf; cd /`;
    const { sh } = await databases().server("postgres:16", withConfig("include_dir 'conf.d'", before));
    expect(await sh("pg_isready -h localhost -p 5533")).toContain("accepting connections");
  });

  it("can be autocommit", async () => {
    const { sql } = await databases().server("mysql:8.4", { args: ["--autocommit=0"] });
    await sql("CREATE DATABASE d; CREATE TABLE d.t (n INT); INSERT INTO d.t VALUES (1)");
    expect(await sql("SELECT count(*) FROM d.t")).toBe("0");
  });

  it("can be a variable of MariaDB's image", async () => {
    const env = {
      ...{ MARIADB_USER: "app", MARIADB_USER_HOST: "localhost", MYSQL_TCP_PORT: "3307" },
      MARIADB_PASSWORD_HASH: "*14E65567ABDB5135D0CFD9A70B3032C179A49EE7",
      ...{ MARIADB_REPLICATION_USER: "copier", MARIADB_REPLICATION_PASSWORD: "x" },
    };
    const { sh } = await databases().server("mariadb:11", { env });
    expect(await sh("mariadb -uapp -psecret -Ne 'SELECT current_user(), @@port'")).toBe("app@localhost\t3307");
    expect(await sh("mariadb -h 127.0.0.1 -ucopier -px -Ne 'SELECT 1'")).toBe("1");
  });
});

describe("an account statement", () => {
  it.each([
    ["mysql:8.4", "ALTER USER root PASSWORD EXPIRE"],
    ["mysql:8.4", "CREATE USER a IDENTIFIED BY 'x' REQUIRE SSL"],
    ["mysql:8.4", "CREATE USER a IDENTIFIED BY 'x' ACCOUNT LOCK"],
    ["mysql:8.4", "CREATE USER a IDENTIFIED BY RANDOM PASSWORD"],
    ["mysql:8.4", "CREATE USER a IDENTIFIED WITH auth_socket"],
    ["mysql:8.4", "GRANT ALL ON `shop%`.* TO root"],
    ["mariadb:11", "CREATE USER a IDENTIFIED WITH unix_socket"],
    ["postgres:16", `CREATE USER a PASSWORD 'md5${"0".repeat(32)}'`],
    ["postgres:16", "CREATE USER a VALID UNTIL '2020-01-01'"],
  ])("of %s is not simulated: %s", async (image, statement) => {
    const output = await (await databases().server(image)).sql(statement);
    expect(output).toContain("not simulated by mockube");
    expect(output).not.toMatch(/syntax/i);
  });

  it.each([
    ["mysql:8.4", "CREATE ROLE a", "mysql -ua -e 'SELECT 1'", /Account is locked/],
    ["mysql:8.4", "CREATE USER a@'10.244.0.0/255.255.0.0'", "mysql -ua -h 10.244.1.1 -Ne 'SELECT 1'", /^1$/],
    ["mysql:8.4", "CREATE USER a@'10.245.0.0/16'", "mysql -ua -h 10.244.1.1 -Ne 'SELECT 1'", /Access denied/],
    ["mysql:8.4", "CREATE USER a; GRANT ALL ON *.* TO a", "mysql -ua -e 'GRANT SELECT ON *.* TO a'", /not simulated/],
    [
      "mysql:8.4",
      "CREATE USER a; GRANT ALL ON *.* TO a WITH GRANT OPTION",
      "mysql -ua -e 'GRANT SELECT ON *.* TO a'",
      /^$/,
    ],
    ["postgres:16", "ALTER USER postgres PASSWORD NULL", psql(`${REMOTE} password=NULL`), /authentication failed/],
  ])("of %s decides who has access: %s", async (image, statement, command, result) => {
    const { sql, sh } = await databases().server(image);
    expect(await sql(statement)).toBe("");
    expect(await sh(command)).toMatch(result);
  });
});
