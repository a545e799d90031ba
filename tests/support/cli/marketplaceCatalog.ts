/** The Alpine Linux appliances of OpenNebula's marketplace, with the names and attributes of its catalog in July 2026. */
export const alpineAppliances = ["3.19", "3.20", "3.21", "3.22", "3.23", "3.24"].flatMap(
  (release) =>
    ["x86_64", "aarch64"].map((architecture) => ({
      name: `Alpine Linux ${release}${architecture === "aarch64" ? " (aarch64)" : ""}`,
      version: "7.4.0-0-20260715",
      format: "qcow2",
      hypervisor: "ALL",
      "os-arch": architecture,
      opennebula_template: {
        context: { network: "YES", ssh_public_key: "$USER[SSH_PUBLIC_KEY]" },
        cpu: "1",
        graphics: { listen: "0.0.0.0", type: "vnc" },
        memory: "256",
        nic_default: { model: "virtio" },
        os: { arch: architecture },
      },
    })),
);
