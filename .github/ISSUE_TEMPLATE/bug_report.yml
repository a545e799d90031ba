name: Something doesn't work
description: A command fails, or does something else than it says
labels: [fault]
body:
  - type: textarea
    id: seen
    attributes:
      label: What did you do, and what happened?
      description: The command, and what it printed. Leave out passwords and keys.
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: What did you expect?
  - type: textarea
    id: status
    attributes:
      label: Your front-end
      description: What `npx opennebula-kubernetes status` and `npx opennebula-kubernetes doctor` print. Replace names that others shouldn't read.
      render: text
  - type: input
    id: version
    attributes:
      label: Versions
      description: Of this package, OpenNebula, Kubernetes and Pulumi.
      placeholder: 0.1.0, OpenNebula 7.4.0, Kubernetes 1.34, Pulumi 3.277
    validations:
      required: true
