name: one-in-python
description: An OpenNebula front-end, declared in Python
runtime:
  name: python
  options:
    toolchain: pip
    virtualenv: venv
# Written by `pulumi package add ../..`. The source is a clone of opennebula-kubernetes or its repository URL.
packages:
  opennebula-kubernetes: ../..
