level: intermediate
order: 45
minutes: 25
steps:
- before: |
    kubectl apply -f mysql.yaml -f client.yaml
    kubectl rollout status statefulset/mysql --timeout=30s
    kubectl wait --for=condition=Ready pod/client --timeout=30s
  solution: |
    kubectl exec -i client -- mysql -h mysql-0.mysql <<'SQL'
    CREATE DATABASE IF NOT EXISTS shop;
    CREATE TABLE IF NOT EXISTS shop.items (name VARCHAR(20));
    INSERT INTO shop.items (name) VALUES ('tea');
    SQL
  partial:
  - kubectl exec client -- mysql -h mysql-0.mysql -e "CREATE DATABASE shop"
  also:
  - kubectl exec mysql-0 -- mysql -psunflower -e "create database shop; use shop; create table items (id serial primary key, name text); insert into items (name) values ('tea')"
  show: pod/mysql-0
  checks:
  - name: row
    run: kubectl exec client -- mysql -h mysql-0.mysql -Ne "SELECT DISTINCT lower(name) FROM shop.items WHERE name = 'tea'"
    prints: tea
  wrong:
  # a transaction that is never committed
  - kubectl exec client -- mysql -h mysql-0.mysql -e "CREATE DATABASE shop; CREATE TABLE shop.items (name TEXT); BEGIN; INSERT INTO shop.items VALUES ('tea')"
- solution: |
    kubectl delete pod mysql-0
    kubectl rollout status statefulset/mysql --timeout=30s
  also:
  - |
    kubectl rollout restart statefulset/mysql
    kubectl rollout status statefulset/mysql --timeout=30s
  checks:
  - name: replaced
    # the image logs this line only when it finds an empty volume
    run: kubectl logs mysql-0 | awk '/Initializing database files/ { n++ } END { print n + 0 }'
    prints: 0
    quiet: true
  - name: kept
    run: kubectl exec client -- mysql -h mysql-0.mysql -Ne "SELECT DISTINCT lower(name) FROM shop.items WHERE name = 'tea'"
    prints: tea
  - name: replaced
    # a restarted container also finds the database
    get: pod/mysql-0
    holds: >-
      !(object.metadata.uid in before)
  - name: kept
    get: statefulset/mysql
    holds: rolledOut
  wrong:
  # the data goes with the claim
  - |
    kubectl delete pvc data-mysql-0 --wait=false
    kubectl delete pod mysql-0
- solution: |
    kubectl scale statefulset mysql --replicas=3
    kubectl rollout status statefulset/mysql --timeout=30s
    kubectl exec client -- mysql -h mysql-0.mysql -e "INSERT INTO shop.items (name) VALUES ('cake')"
  also:
  - |
    kubectl exec client -- mysql -h mysql-0.mysql -e "INSERT INTO shop.items (name) VALUES ('cake')"
    kubectl scale statefulset mysql --replicas=3
    kubectl rollout status statefulset/mysql --timeout=30s
  checks:
  - name: ready
    get: statefulset/mysql
    holds: rolledOut && object.spec.replicas == 3
  - name: copied
    run: >
      kubectl exec client -- sh -c 'for i in 0 1 2; do
      mysql -h mysql-$i.mysql -Ne "SELECT count(DISTINCT name) FROM shop.items WHERE name IN (\"tea\", \"cake\")"; done' | tr -d '\n'
    prints: "222"
    quiet: true
  - name: replicas
    run: |
      kubectl exec client -- sh -c 'for i in 1 2; do
        mysql -h mysql-$i.mysql -e "SHOW REPLICA STATUS\G" | grep -cE "(IO|SQL)_Running: Yes"
        mysql -h mysql-$i.mysql -Ne "SELECT @@read_only"; done' | tr -d '\n'
    prints: "2121"
    quiet: true
  wrong:
  # a replica's changes reach no other pod
  - |
    kubectl scale statefulset mysql --replicas=3
    kubectl rollout status statefulset/mysql --timeout=30s
    kubectl exec client -- mysql -h mysql-1.mysql -e "SET GLOBAL read_only = OFF; INSERT INTO shop.items (name) VALUES ('cake')" || true
- troubleshoot: true
  before: |
    kubectl apply -f policy.yaml
    kubectl run stranger --image=busybox --overrides='{"spec":{"terminationGracePeriodSeconds":0}}' -- sleep infinity
    kubectl wait --for=condition=Ready pod/stranger --timeout=30s
    kubectl exec client -- mysql -h mysql-0.mysql -e "INSERT INTO shop.items (name) VALUES ('jam')"
  solution: |
    cat > policy.yaml <<'POLICY'
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      name: mysql
    spec:
      podSelector:
        matchLabels: { app: mysql }
      ingress:
      - from:
        - podSelector:
            matchLabels: { app: client }
        - podSelector:
            matchLabels: { app: mysql }
    POLICY
    kubectl apply -f policy.yaml
  partial:
  - |
    echo '    - podSelector: {}' >> policy.yaml
  also:
  - |
    kubectl apply -f - <<'POLICY'
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: { name: replication }
    spec:
      podSelector: { matchLabels: { statefulset.kubernetes.io/pod-name: mysql-0 } }
      ingress: [{ from: [{ podSelector: { matchLabels: { app: mysql } } }], ports: [{ port: 3306 }] }]
    POLICY
  checks:
  - name: allowed
    # open connections outlive a change of policy, so working replication proves nothing
    get: pod/mysql-0
    holds: >-
      ["mysql-1", "mysql-2"].all(replica, ingress.exists(from, from.namespace == "default" && from.port == 3306 &&
      from.protocol == "TCP" && from.labels[?"statefulset.kubernetes.io/pod-name"].orValue("") == replica))
  - name: current
    run: >
      kubectl exec client -- sh -c 'for i in 1 2; do
      mysql --connect-timeout=1 -h mysql-$i.mysql -Ne "SELECT count(DISTINCT name) FROM shop.items WHERE name = \"jam\"";
      mysql --connect-timeout=1 -h mysql-$i.mysql -e "SHOW REPLICA STATUS\G" | grep -c "IO_Running: Yes"; done' | tr -d '\n'
    prints: "1111"
    quiet: true
  - name: closed
    run: kubectl exec stranger -- sh -c 'nc -z -w 1 mysql-0.mysql 3306 || echo closed'
    prints: closed
    quiet: true
  - name: closed
    get: statefulset/mysql
    quiet: true
    holds: >-
      ingress.all(from, from.namespace == "default" && (from.labels.app in ["client", "mysql"] ||
      from.labels["statefulset.kubernetes.io/pod-name"].startsWith("mysql-")))
  wrong:
  # the replicas connect while there is no policy
  - |
    kubectl delete -f policy.yaml
    sleep 2
    kubectl apply -f policy.yaml
  - kubectl delete networkpolicy mysql
- before: |
    kubectl patch secret mysql -p '{"stringData":{"root-password":"daylight"}}'
    kubectl replace --force -f client.yaml
    kubectl wait --for=condition=Ready pod/client --timeout=30s
  solution: |
    kubectl exec client -- mysql -h mysql-0.mysql -psunflower -e "ALTER USER 'root'@'%' IDENTIFIED BY 'daylight'"
  also:
  - kubectl exec mysql-0 -- mysql -psunflower -e "ALTER USER root IDENTIFIED BY 'daylight'; ALTER USER root@localhost IDENTIFIED BY 'daylight'"
  show: statefulset/mysql
  checks:
  - name: password
    run: >
      kubectl exec client -- sh -c 'for i in 0 1 2; do
      MYSQL_PWD=daylight mysql --connect-timeout=1 -h mysql-$i.mysql -Ne "SELECT 1"; done' | tr -d '\n'
    prints: "111"
    quiet: true
  - name: kept
    run: kubectl exec client -- mysql -h mysql-0.mysql -Ne "SELECT DISTINCT lower(name) FROM shop.items WHERE name = 'tea'"
    prints: tea
  - name: secret
    # daylight
    get: secret/mysql
    holds: object.data["root-password"] == "ZGF5bGlnaHQ="
  - name: kept
    get: pvc/data-mysql-0
    holds: object.metadata.uid in before && !has(object.metadata.deletionTimestamp)
  wrong:
  # the image reads the password only when the volume is empty
  - |
    kubectl rollout restart statefulset/mysql
    kubectl rollout status statefulset/mysql --timeout=30s
  # the account for connections from inside the pod
  - kubectl exec mysql-0 -- mysql -psunflower -e "ALTER USER 'root'@'localhost' IDENTIFIED BY 'daylight'"
