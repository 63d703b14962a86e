apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: websites.lab.example
spec:
  group: lab.example
  scope: Namespaced
  names:
    kind: Website
    plural: websites
  versions:
  - name: v1
    served: true
    storage: true
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            required: [image, replicas]
            properties:
              image:
                type: string
              replicas: { type: integer, minimum: 1 }
          status:
            type: object
            properties:
              ready:
                type: integer
