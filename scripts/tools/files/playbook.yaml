- hosts: localhost
  gather_facts: false
  module_defaults:
    kubernetes.core.k8s: { namespace: default, src: "{{ manifest }}", apply: true, wait: true, wait_sleep: 1, wait_timeout: 280 }
  tasks:
    - kubernetes.core.k8s: {}
    - kubernetes.core.k8s: {}
      register: again
      failed_when: again.changed
    - kubernetes.core.k8s_scale: { api_version: apps/v1, kind: StatefulSet, namespace: default, name: web, replicas: 4, wait_sleep: 1, wait_timeout: 280 }
    - kubernetes.core.k8s_cp: { namespace: default, pod: web-3, remote_path: /tmp/greeting, content: hello }
    - kubernetes.core.k8s_exec: { namespace: default, pod: web-3, command: cat /tmp/greeting }
      register: read
      failed_when: read.stdout != "hello"
    - kubernetes.core.k8s_log: { namespace: default, name: web-0 }
    - kubernetes.core.k8s_drain: { name: node-1, delete_options: { ignore_daemonsets: true, wait_timeout: 280, wait_sleep: 1 } }
    - kubernetes.core.k8s_drain: { name: node-1, state: uncordon }
    - kubernetes.core.k8s: { state: absent }
