name: Bug report
description: mockube fails, or behaves differently from Kubernetes
body:
  - type: markdown
    attributes:
      value: >-
        Don't post tokens, kubeconfigs or state folders. For a vulnerability, follow SECURITY.md instead.
        docs/differences.md lists the known differences from Kubernetes.
  - type: input
    id: version
    attributes:
      label: Version
      description: The output of `mockube version`.
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: Steps to reproduce
      description: The flags or options that you started the cluster with, and the smallest manifest, commands or test.
    validations:
      required: true
  - type: textarea
    id: actual
    attributes:
      label: What happened
      description: The output. If an object is stuck, add the output of `mockube why TYPE/NAME`.
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: What you expected
      description: If you tried it on a real cluster, its Kubernetes version and output.
    validations:
      required: true
