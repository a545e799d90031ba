name: one-in-go
description: An OpenNebula front-end, declared in Go
runtime: go
# Written by `pulumi package add ../..`. The source is a clone of opennebula-kubernetes or its repository URL.
packages:
  opennebula-kubernetes: ../..
