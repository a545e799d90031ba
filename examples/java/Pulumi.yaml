name: one-in-java
description: An OpenNebula front-end, declared in Java
runtime: java
# Written by `pulumi package add ../..`. The source is a clone of opennebula-kubernetes or its repository URL.
packages:
  opennebula-kubernetes: ../..
