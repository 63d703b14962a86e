level: beginner
order: 80
minutes: 15
steps:
- before: kubectl apply -f report.yaml
  checks:
  - name: gone
    get: deployments,replicasets
    holds: >-
      object.items.all(o, o.metadata.name !=
      (o.kind == "Deployment" ? "report" : "report-" + o.metadata.?labels[?"pod-template-hash"].orValue("")))
  - name: complete
    get: job/report
    holds: >-
      object.status.conditions.exists(c, c.type == "Complete" && c.status == "True") &&
      object.spec.template.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)busybox:1[.]36([.@-]|$)"))
  - name: log
    run: kubectl logs job/report
    prints: 42 apples sold
  solution: |
    kubectl delete deployment/report job/report --ignore-not-found
    kubectl create job report --image=busybox:1.36 -- echo 42 apples sold
  partial:
  - kubectl create job report --image=busybox:1.36
  also:
  - |
    kubectl create deployment report-test --image=nginx:1.27
    kubectl delete deployment report
    kubectl create job report --image=busybox:1.36 -- echo 42 apples sold
  wrong:
  - |
    kubectl delete deployment report --cascade=orphan
    kubectl create job report --image=busybox:1.36 -- echo 42 apples sold
  - |
    kubectl delete deployment report
    kubectl create job report --image=busybox:1.36
  - |
    kubectl create job report --image=busybox:1.36 -- echo 42 apples sold
- checks:
  - name: six
    get: job/letters
    holds: >-
      object.spec.completions == 6 && object.status.succeeded == 6 &&
      object.spec.template.spec.containers.exists(c, (c.?command.orValue([]) + c.?args.orValue([])).exists(w,
      w.contains("letter")))
  - name: parallel
    # parallelism can also be raised after the pods have run one by one
    get: job/letters
    holds: >-
      object.spec.parallelism == 3 && pods.exists(p, pods.filter(q,
      q.metadata.creationTimestamp <= p.metadata.creationTimestamp && !q.?status.containerStatuses.orValue([]).exists(c,
      c.?state.terminated.finishedAt.orValue("9") <= p.metadata.creationTimestamp)).size() >= 3)
  solution: |
    kubectl delete job letters --ignore-not-found
    kubectl patch -f letters.yaml --local -o yaml -p '{"spec":{"completions":6,"parallelism":3}}' | kubectl apply -f -
  partial:
  - kubectl apply -f letters.yaml
  also:
  - |
    kubectl patch -f letters.yaml --local -o yaml -p '{"spec":{"completions":6,"parallelism":3,"completionMode":"Indexed"}}' | kubectl create -f -
  wrong:
  - |
    kubectl patch -f letters.yaml --local -o yaml -p '{"spec":{"parallelism":3}}' | kubectl apply -f -
  - |
    kubectl patch -f letters.yaml --local -o yaml -p '{"spec":{"completions":6}}' | kubectl apply -f -
  - |
    kubectl patch -f letters.yaml --local -o yaml -p '{"spec":{"completions":6}}' | kubectl apply -f -
    kubectl wait --for=condition=Complete job/letters --timeout=30s
    kubectl patch job letters -p '{"spec":{"parallelism":3}}'
- before: |
    kubectl apply -f mail.yaml
    kubectl wait --for=condition=Failed job/mail --timeout=30s
  checks:
  - name: complete
    get: job/mail
    holds: >-
      object.status.conditions.exists(c, c.type == "Complete" && c.status == "True") &&
      object.spec.template.spec.containers.exists(c, c.command.exists(w, w.contains("exit 1") &&
      w.contains("mail is sent")))
  - name: retries
    get: job/mail
    holds: object.spec.backoffLimit == 3
  solution: |
    kubectl delete job mail
    kubectl patch -f mail.yaml --local -o yaml -p '{"spec":{"backoffLimit":3}}' | kubectl apply -f -
  also:
  - |
    kubectl patch -f mail.yaml --local -o yaml -p '{"spec":{"backoffLimit":3}}' | kubectl replace --force -f -
  wrong:
  - |
    kubectl patch job mail -p '{"spec":{"backoffLimit":3}}'
  - |
    kubectl delete job mail
    kubectl apply -f mail.yaml
- checks:
  - name: schedule
    get: cronjob/cleanup
    quiet: true
    holds: dailyAt == "02:00" && !object.spec.suspend
  - name: command
    get: cronjob/cleanup
    quiet: true
    holds: >-
      object.spec.jobTemplate.spec.template.spec.containers.exists(c,
      c.image.matches("(^|^docker.io/|library/)busybox:1[.]36([.@-]|$)") &&
      (c.?command.orValue([]) + c.?args.orValue([])).join("|").matches(
      r"^(/bin/)?(busybox[|])?(echo[|]all[| ]clean|a?sh[|]-[a-z]*c[|]\s*(exec )?(/bin/)?echo +[\x22']?all clean[\x22']?[;\s]*)$"))
  - name: run
    get: jobs
    holds: >-
      object.items.exists(j, j.metadata.ownerReferences.exists(o, o.kind == "CronJob" && o.name == "cleanup") && j.status.succeeded == 1)
  solution: |
    kubectl delete cronjob/cleanup job/cleanup-now --ignore-not-found
    kubectl create cronjob cleanup --image=busybox:1.36 --schedule='0 2 * * *' -- echo all clean
    kubectl create job cleanup-now --from=cronjob/cleanup
  partial:
  - kubectl create cronjob cleanup --image=busybox:1.36 --schedule='0 2 * * *'
  also:
  - |
    kubectl create cronjob cleanup --image=busybox:1.36 --schedule='00 02 ? * SUN-SAT' -- /bin/sh -c 'echo "all clean"'
    kubectl create job test --from=cronjob/cleanup
  wrong:
  - |
    kubectl create cronjob cleanup --image=busybox:1.36 --schedule='2 0 * * *' -- echo all clean
    kubectl create job cleanup-now --from=cronjob/cleanup
  - |
    kubectl create cronjob cleanup --image=busybox:1.36 --schedule='* 2 * * *' -- echo all clean
    kubectl create job cleanup-now --from=cronjob/cleanup
  - |
    kubectl create cronjob cleanup --image=busybox:1.36 --schedule='0 2 * * *'
    kubectl create job cleanup-now --from=cronjob/cleanup
