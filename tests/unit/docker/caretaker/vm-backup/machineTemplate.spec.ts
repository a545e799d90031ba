import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

const nics = `
<NIC><NIC_ID>1</NIC_ID><NAME>NIC1</NAME><NETWORK_ID>3</NETWORK_ID><NETWORK>lan</NETWORK><IP>10.0.0.5</IP><MAC>02:00:0a:00:00:05</MAC><BRIDGE>br0</BRIDGE></NIC>
<NIC_ALIAS><NIC_ID>3</NIC_ID><NAME>NIC1_ALIAS0</NAME><PARENT>NIC1</PARENT><PARENT_ID>1</PARENT_ID><NETWORK_ID>3</NETWORK_ID><IP>10.0.0.6</IP><MAC>02:00:0a:00:00:06</MAC></NIC_ALIAS>
<PCI><TYPE>NIC</TYPE><NIC_ID>2</NIC_ID><NAME>fast</NAME><NETWORK_ID>9</NETWORK_ID><NETWORK>san</NETWORK><VENDOR>8086</VENDOR><ADDRESS>0000:01:00.0</ADDRESS><IP6>2001:db8::7</IP6><MAC>02:00:0a:00:00:07</MAC></PCI>`;
const vmXml = `<VM><TEMPLATE><VMID>42</VMID><MEMORY>512</MEMORY><OS><BOOT>disk2,nic1</BOOT><UUID>u</UUID></OS>
<DISK><DISK_ID>0</DISK_ID><IMAGE_ID>7</IMAGE_ID><TYPE>FILE</TYPE><TARGET>vda</TARGET><SIZE>100</SIZE></DISK>
<DISK><DISK_ID>2</DISK_ID><IMAGE_ID>8</IMAGE_ID><TYPE>FILE</TYPE><TARGET>vdb</TARGET><SOURCE>/x</SOURCE></DISK>
<DISK><DISK_ID>3</DISK_ID><TYPE>swap</TYPE><SIZE>64</SIZE><TARGET>vdc</TARGET></DISK>
<CONTEXT><TOKEN>YES</TOKEN><ETH0_IP>10.0.0.5</ETH0_IP><TARGET>hda</TARGET></CONTEXT>${nics}</TEMPLATE>
<USER_TEMPLATE><NOTE><![CDATA[a < b & "c"]]></NOTE><ERROR>old</ERROR></USER_TEMPLATE></VM>`;

describe("The template of a restored VM", () => {
  const scripts = ScriptSandbox.forSuite("ruby", "gem:nokogiri");

  /**
   * Returns the template's lines for a cloud that has only these networks. The VM's owner has access to one more
   * network.
   */
  async function buildTemplate(
    networks: readonly number[],
    change = "",
    xml = vmXml,
  ): Promise<string> {
    const { stdout, stderr } = await scripts.script(
      `ruby -r /usr/local/lib/opennebula-kubernetes/vm-backup/machine_template.rb -e '
        networks = ARGV.map(&:to_i)
        cloud = Object.new
        cloud.define_singleton_method(:exists?) { |_, id| networks.include?(id) }
        lists = { "image" => %(<IMAGE><ID>31</ID><TYPE>5</TYPE><SOURCE>/2/31</SOURCE></IMAGE>), "vn" => %(<VNET><ID>6</ID><NAME>lan</NAME></VNET>) }
        cloud.define_singleton_method(:everybodys) { |kind| Nokogiri::XML("<P>#{lists[kind]}</P>").root.element_children }
        cloud.define_singleton_method(:as) do |user|
          Struct.new(:user) { def everybodys(_) = Nokogiri::XML("<P><VNET><ID>#{user}</ID><NAME>san</NAME></VNET></P>").root.element_children }.new(user)
        end
        made = VmBackup::MachineTemplate.new(cloud, Nokogiri::XML($stdin.read).root, { 0 => 70, 2 => 80 }, 5)
        template = made.element
        ${change}
        puts made.losses, template.element_children.map { |one| one.to_xml(save_with: 0) }
        puts "notes", made.notes.element_children.map { |one| one.to_xml(save_with: 0) }' -- ${networks.join(" ")}`,
      xml,
    );
    expect(stderr).to.equal("");
    return stdout;
  }

  for (const [firmware, lacksNvram] of [
    ["BIOS", false],
    ["UEFI", true],
    ["/usr/share/OVMF/OVMF_CODE.fd", true],
  ] as const) {
    it(`${lacksNvram ? "warns" : "doesn't warn"} that the backup has no NVRAM for firmware ${firmware}`, async () => {
      const xml = vmXml.replace("<OS>", `<OS><FIRMWARE>${firmware}</FIRMWARE>`);
      expect((await buildTemplate([3, 9], "", xml)).includes("(NVRAM)")).to.equal(lacksNvram);
    });
  }

  it("keeps the user's settings and one address per NIC", async () => {
    const lines = (await buildTemplate([3, 9])).trim().split("\n");
    expect(lines).to.have.members([
      "<MEMORY>512</MEMORY>",
      "<OS><BOOT>disk1,nic0</BOOT><UUID>u</UUID></OS>",
      "<DISK><TARGET>vda</TARGET><IMAGE_ID>70</IMAGE_ID></DISK>",
      "<DISK><TARGET>vdb</TARGET><IMAGE_ID>80</IMAGE_ID></DISK>",
      "<DISK><TYPE>swap</TYPE><SIZE>64</SIZE><TARGET>vdc</TARGET></DISK>",
      "<CONTEXT><TOKEN>YES</TOKEN><ETH0_IP>10.0.0.5</ETH0_IP><TARGET>hda</TARGET></CONTEXT>",
      "<NIC><NETWORK_ID>3</NETWORK_ID><IP>10.0.0.5</IP></NIC>",
      "<NIC_ALIAS><PARENT>NIC0</PARENT><NETWORK_ID>3</NETWORK_ID><IP>10.0.0.6</IP></NIC_ALIAS>",
      "<PCI><TYPE>NIC</TYPE><NAME>fast</NAME><NETWORK_ID>9</NETWORK_ID><VENDOR>8086</VENDOR><IP6>2001:db8::7</IP6></PCI>",
      "notes",
      '<NOTE><![CDATA[a < b & "c"]]></NOTE>',
    ]);
  });

  it("has no addresses on any NIC type when the VM is restored next to the original", async () => {
    const text = await buildTemplate([3, 9], "VmBackup::Addresses.drop(template)");
    expect(text).not.to.match(/<(IP6?|MAC)>/);
    expect(text).to.contain("<NIC_ALIAS><PARENT>NIC0</PARENT><NETWORK_ID>3</NETWORK_ID>");
  });

  it("takes no devices, networks or sizes from the user template", async () => {
    const names =
      "MEMORY CPU VCPU DISK NIC NIC_ALIAS PCI CONTEXT OS RAW FEATURES GRAPHICS DEPLOY_ID VMGROUP TOPOLOGY EMULATOR HYPERV_OPTIONS ANYTHING";
    const attributes = names.split(" ").map((name) => `<${name}>x</${name}>`);
    const xml = vmXml.replace("<NOTE>", `${attributes.join("")}<NOTE>`);
    const [template, notes = ""] = (await buildTemplate([3, 9], "", xml)).split("notes\n");
    expect(template).to.equal((await buildTemplate([3, 9])).split("notes\n")[0]);
    expect(notes.split("\n")).to.include.members(attributes);
  });

  it("keeps values and files as resolved for the owner, and resolves none as oneadmin", async () => {
    const resolved = `<CONTEXT><KEY>$USER[TEMPLATE]</KEY><HASH>$6$salt</HASH><NAME>web</NAME>
      <FILES_DS>/2/31:'a b' /2/32:'gone' </FILES_DS></CONTEXT><VMGROUP><ROLE>db</ROLE><VMGROUP_NAME>x</VMGROUP_NAME><VMGROUP_ID>4</VMGROUP_ID></VMGROUP>
      <OS><KERNEL_DS>$FILE[IMAGE="secret"]</KERNEL_DS><KERNEL_DS_ID>9</KERNEL_DS_ID><KERNEL_DS_SOURCE>/2/9</KERNEL_DS_SOURCE></OS>`;
    const xml = `<VM><TEMPLATE>${resolved.replaceAll(/\n */g, "")}</TEMPLATE></VM>`;
    expect((await buildTemplate([9], "", xml)).trim().split("\n")).to.have.members([
      "its file gone no longer exists",
      "<CONTEXT><KEY>$RESTORED_TEXT_0</KEY><HASH>$RESTORED_TEXT_1</HASH><NAME>web</NAME><FILES_DS>$FILE[IMAGE_ID=31]</FILES_DS></CONTEXT>",
      "<RESTORED_TEXT_0>$USER[TEMPLATE]</RESTORED_TEXT_0>",
      "<RESTORED_TEXT_1>$6$salt</RESTORED_TEXT_1>",
      "<VMGROUP><ROLE>db</ROLE><VMGROUP_ID>4</VMGROUP_ID></VMGROUP>",
      "<OS><KERNEL_DS>$FILE[IMAGE_ID=9]</KERNEL_DS></OS>",
      "notes",
    ]);
  });

  it("uses a recreated network that the owner may use, and omits other NICs", async () => {
    const text = await buildTemplate([]);
    expect(text).to.contain("its network lan no longer exists");
    expect(text).to.contain("<NETWORK_ID>5</NETWORK_ID>").and.not.contain("<NIC");
  });
});
