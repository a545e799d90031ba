name: Bug report
description: A command fails or doesn't behave as documented
labels: [fault]
body:
  - type: textarea
    id: seen
    attributes:
      label: What did you do, and what happened?
      description: Include the command and its output. Remove passwords and keys.
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: What did you expect?
  - type: textarea
    id: bundle
    attributes:
      label: Support bundle
      description: >-
        Run `npx opennebula-kubernetes support-bundle` while the problem exists, and drop the archive here.
        Secrets are removed, but names and addresses remain. Attachments are public, so review the archive first.
  - type: textarea
    id: status
    attributes:
      label: Diagnostics
      description: If nothing is deployed yet, the output of `npx opennebula-kubernetes doctor`. Redact confidential names.
      render: text
  - type: input
    id: version
    attributes:
      label: Versions
      description: Versions of this package, OpenNebula, Kubernetes and Pulumi, as in the bundle's `versions.yaml`.
      placeholder: 0.1.0, OpenNebula 7.4.0, Kubernetes 1.34, Pulumi 3.277
    validations:
      required: true
