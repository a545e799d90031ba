name: cloud-in-yaml
description: An OpenNebula front-end, and a virtual machine with its network and image, declared in YAML
runtime: yaml
# Written by `pulumi package add ../..` and `pulumi package add terraform-provider opennebula/opennebula`.
packages:
  opennebula-kubernetes: ../..
  opennebula:
    source: terraform-provider
    parameters: [opennebula/opennebula]
resources:
  one:
    type: opennebula-kubernetes:OpenNebula
    properties:
      version: 7.4.0
      image:
        reference: registry.example.net/cloud/opennebula:7.4.0
      # The KVM host and the workstation that runs `pulumi up` both reach the front-end at the load balancer's address.
      expose:
        type: LoadBalancer
      hypervisors:
        - name: kvm1.example.net
      # These backups are on volumes in the cluster. To survive the loss of the cluster, set a bucket in `repository`.
      vmBackup: {}
  # Pulumi creates this provider's resources after the front-end is ready, and deletes them before the front-end.
  cloud:
    type: pulumi:providers:opennebula
    properties: ${one.providerConfig}
  network:
    type: opennebula:VirtualNetwork
    properties:
      name: private
      # This driver enforces security groups, here on the bridge of libvirt's default network.
      type: fw
      bridge: virbr0
      tags:
        CONF: keep_empty_bridge=true
        FILTER_IP_SPOOFING: "YES"
        FILTER_MAC_SPOOFING: "YES"
      networkAddress: 192.168.122.0
      networkMask: 255.255.255.0
      gateway: 192.168.122.1
      dns: 192.168.122.1
    options:
      provider: ${cloud}
  addresses:
    type: opennebula:VirtualNetworkAddressRange
    properties:
      virtualNetworkId: ${networkId}
      arType: IP4
      ip4: 192.168.122.100
      size: 50
    options:
      provider: ${cloud}
  debian:
    type: opennebula:Image
    properties:
      name: debian
      # The datastore "default".
      datastoreId: 1
      type: OS
      path: https://cloud.debian.org/images/cloud/trixie/latest/debian-13-generic-amd64.qcow2
      devPrefix: vd
    options:
      provider: ${cloud}
  small:
    type: opennebula:Template
    properties:
      name: small
      cpu: 0.5
      vcpu: 1
      memory: 1024
      disks:
        - imageId: ${imageId}
          size: 10240
      nics:
        - networkId: ${networkId}
      graphics:
        type: VNC
      context:
        NETWORK: "YES"
        SSH_PUBLIC_KEY: $USER[SSH_PUBLIC_KEY]
    options:
      provider: ${cloud}
  adaPassword:
    type: random:RandomPassword
    properties:
      length: 20
      special: false
  ada:
    type: opennebula:User
    properties:
      name: ada
      password: ${adaPassword.result}
      authDriver: core
      # 1 is the group "users". Without a group, the user would become an administrator of the cloud.
      primaryGroup: 1
    options:
      provider: ${cloud}
  first:
    type: opennebula:VirtualMachine
    properties:
      name: first
      templateId: ${templateId}
      # `destroy` doesn't wait for the guest to shut down.
      hardShutdown: true
    options:
      provider: ${cloud}
      # The VM leases an address from this range, so it must be deleted first.
      dependsOn:
        - ${addresses}
# Pulumi IDs are strings, but this provider needs numbers, and YAML can't convert them. These functions look up the numeric IDs.
variables:
  networkId:
    fn::invoke:
      function: opennebula:getVirtualNetwork
      arguments:
        name: ${network.name}
      options:
        provider: ${cloud}
        dependsOn:
          - ${network}
      return: id
  imageId:
    fn::invoke:
      function: opennebula:getImage
      arguments:
        name: ${debian.name}
      options:
        provider: ${cloud}
        dependsOn:
          - ${debian}
      return: id
  templateId:
    fn::invoke:
      function: opennebula:getTemplate
      arguments:
        name: ${small.name}
      options:
        provider: ${cloud}
        dependsOn:
          - ${small}
      return: id
outputs:
  endpoints: ${one.endpoints}
  address: ${first.ip}
