name: one-in-csharp
description: An OpenNebula front-end, declared in C#
runtime: dotnet
# Written by `pulumi package add ../..`. The source is a clone of opennebula-kubernetes or its repository URL.
packages:
  opennebula-kubernetes: ../..
