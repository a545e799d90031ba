name: one-in-yaml
description: An OpenNebula front-end, declared in YAML
runtime: yaml
# Written by `pulumi package add ../..`. The source is a clone of opennebula-kubernetes or its repository URL.
packages:
  opennebula-kubernetes: ../..
resources:
  one:
    type: opennebula-kubernetes:OpenNebula
    properties:
      version: 7.4.0
      image:
        reference: registry.example.net/cloud/opennebula:7.4.0
      expose:
        type: LoadBalancer
      tproxy:
        enabled: true
outputs:
  endpoints: ${one.endpoints}
  sshPublicKey: ${one.sshPublicKey}
  sshHostKey: ${one.sshHostKey}
  oneadminPassword: ${one.oneadminPassword}
