require_relative 'support'

Image.load('admission/operation', 'admission/transfer')

# The checks of VMs, with oned's documents as text. tests/long/engine/teams has the same with a real oned.
class AdmissionTest < Minitest::Test
  include SimulatedCloud

  SOURCE = "/var/lib/one/datastores/1/#{'a' * 32}".freeze
  DISK = { IMAGE_ID: 0, DISK_ID: 0, TYPE: 'FILE', SOURCE: SOURCE, DATASTORE_ID: 1, TM_MAD: 'local', CLONE: 'YES', DRIVER: 'raw' }.freeze
  NIC = { NETWORK_ID: 0, BRIDGE: 'br0', IP: '10.0.0.5', MAC: '02:00:00:00:00:05', TARGET: 'one-7-0', FILTER_IP_SPOOFING: 'YES' }.freeze
  LEASES = { AR: { LEASES: { LEASE: { VM: 7, IP: '10.0.0.5', MAC: '02:00:00:00:00:05' } } } }.freeze
  ADMINISTRATOR = { UID: 0, GID: 0 }.freeze
  CONFIG = '<FEDERATION><ZONE_ID>0</ZONE_ID></FEDERATION><VM_RESTRICTED_ATTR>RAW/DATA</VM_RESTRICTED_ATTR>'.freeze
  USER = { UID: 2, GID: 100 }.freeze

  FakeCloud = Struct.new(:objects, :updates) do
    def show(kind, id, *) = objects.fetch([kind, id]) { raise Cloud::Refusal, "[one.#{kind}.info] Error getting #{kind}" }
    def everybodys(kind) = objects.select { |(other, _), _| other == kind }.values
    def select_ids(source) = source.include?("'kvm1'") ? [0] : []
    def query(_) = [{ 'body' => Key.current.id }]
    def update(*arguments) = updates << arguments.last
    def document(method, *) = Nokogiri::XML("<POOL>#{method == 'system.config' ? CONFIG : everybodys(method[/acl|vm/]).map(&:to_xml).join}</POOL>").root
  end

  def setup
    @cloud = FakeCloud.new({}, [])
    @file = Image.path('/tmp/file')
    add('image', 0, **ADMINISTRATOR, SOURCE: SOURCE, DATASTORE_ID: 1, FORMAT: 'raw', PERSISTENT: 0, VMS: { ID: 7 })
    add('group', 0, USERS: { ID: 5 })
    add('user', 2, GROUPS: { ID: 100 })
    add('datastore', 1, TM_MAD: 'local', TEMPLATE: { CEPH_USER: 'libvirt' })
    add('vn', 0, **ADMINISTRATOR, PARENT_NETWORK_ID: '', BRIDGE: 'br0', TEMPLATE: { FILTER_IP_SPOOFING: 'YES', CONF: 'a=1' }, AR_POOL: LEASES)
  end

  def add(kind, id, fields) = @cloud.objects[[kind, id]] = Nokogiri::XML(Cloud.template(ID: id, **fields)).root.tap { |root| root.name = kind.upcase }

  def add_vm(template, **fields) = add('vm', 7, { **USER, STATE: 3, TEMPLATE: template, HISTORY_RECORDS: { HISTORY: { SEQ: 0, HOSTNAME: 'kvm1' } }, **fields })

  # Returns the message for the driver, or the refusal.
  def check(name, template, host: 'kvm1', domain: '<domain/>', **fields)
    File.write(@file, domain)
    datastore = "<DATASTORE><BASE_PATH>#{Image.path('/tmp/datastores')}</BASE_PATH></DATASTORE>"
    message = "<DATA><HOST>#{host}</HOST><LOCAL_DEPLOYMENT_FILE>#{@file}</LOCAL_DEPLOYMENT_FILE>#{datastore}#{add_vm(template, **fields)}</DATA>"
    Admission::Operation.new(@cloud, name, [message].pack('m0')).check.unpack1('m')
  rescue Admission::Refusal => e
    e.message
  end

  # Returns the attribute that the remedy names, within the part that reaches the VM's ERROR.
  def read_remedy(message) = message.to_s[0, 61][%r{\A(?:Remove|Use plain characters in|Define the VM without|Detach the) ([A-Z/_\d]+)[^.]*\.}, 1]

  def find_refused(template, **fields) = read_remedy(check(:DEPLOY, template, **fields))

  def transfer(script, template, **fields)
    add_vm(template, **fields)
    File.write(@file, script)
    Admission::Transfer.new(@cloud, 7, @file).check && nil
  rescue Admission::Refusal => e
    e.message
  end

  def pack(&block)
    output = StringIO.new(+''.b)
    Gem::Package::TarWriter.new(output, &block)
    [Zlib.gzip(output.string)].pack('m0')
  end

  def test_accepts_what_oned_has_assigned_and_text_that_no_driver_reads
    assert_nil find_refused({ DISK: { **DISK, CEPH_USER: 'libvirt', NOTE: "Bob's disk" }, NIC: NIC, CONTEXT: { START_SCRIPT: "echo '$HOME'" },
                              OS: { KERNEL: '/var/lib/one//datastores/0/7/kernel', KERNEL_CMD: 'quiet a="b c"' } })
    assert_empty @cloud.updates
  end

  def test_refuses_a_quote_in_each_listed_attribute_even_for_an_administrator
    Admission::Syntax::PARTS.each do |part, patterns|
      patterns.each_key do |name|
        vm = add('vm', 7, **ADMINISTRATOR, **part.split('/').reverse.reduce({ name => "a'<" }) { |inner, section| { section => inner } })

        assert_equal [name], Admission::Syntax.find_invalid(vm).map(&:name), part
      end
    end
  end

  def test_refuses_a_disk_that_differs_from_its_image_or_datastore
    changes = { { SOURCE: '/canary' } => 'DISK/SOURCE', { DRIVER: 'qcow2' } => 'DISK/DRIVER', { TM_MAD: 'ceph' } => 'DISK/TM_MAD', { SAVE: 'YES' } => 'DISK',
                { CLONE: 'NO' } => 'DISK', { IMAGE_ID: 1 } => 'DISK', { CEPH_USER: 'admin' } => 'DISK/CEPH_USER', { TYPE: 'fs' } => 'DISK/SOURCE' }

    assert_equal(changes.values, changes.keys.map { |change| find_refused({ DISK: { **DISK, **change } }) })
  end

  def test_starts_a_disk_again_after_its_datastore_has_changed
    assert_nil find_refused({ DISK: { **DISK, CEPH_USER: 'earlier' } }, HISTORY_RECORDS: { HISTORY: { SEQ: 1 } })
  end

  def test_refuses_a_nic_that_differs_from_its_network
    changes = { BRIDGE: 'br1', IP: '10.0.0.6', VROUTER_IP: '10.0.0.6', IP6_GLOBAL: '2001:db8::1', FILTER_IP_SPOOFING: 'NO', VLAN_ID: 5, TARGET: 'one-8-0' }

    assert_equal(changes.keys.map { |name| "NIC/#{name}" }, changes.map { |name, value| find_refused({ NIC: { **NIC, name => value } }) })
  end

  def test_accepts_the_random_mac_of_a_shared_address_but_not_that_of_another_lease
    leases = @cloud.show('vn', 0).at_xpath('AR_POOL/AR/LEASES')
    leases.inner_html = '<LEASE><VM>7</VM><IP>10.0.0.9</IP></LEASE><LEASE><VM>8</VM><MAC>02:00:00:00:00:05</MAC></LEASE>'

    %i[NIC NIC_ALIAS].each do |kind|
      assert_nil find_refused({ kind => { **NIC, IP: '10.0.0.9', MAC: '02:00:12:34:56:78' } })
      assert_equal "#{kind}/MAC", find_refused({ kind => { **NIC, IP: '10.0.0.9' } })
    end
  end

  def test_takes_each_member_of_oneadmin_for_an_administrator_whatever_the_objects_group
    template = { RAW: { DATA: '<a/>' } }

    assert_nil find_refused(template, UID: 5)
    assert_equal 'RAW/DATA', find_refused(template, GID: 0)
    add('template', 0, UID: 5, GID: 100, PERMISSIONS: { GROUP_U: 1 }, TEMPLATE: template).name = 'VMTEMPLATE'

    assert_nil find_refused(template)
  end

  def test_takes_only_restricted_attributes_from_a_template_that_others_may_change
    values = { RAW: { DATA: '<a/>' }, SPICE_OPTIONS: 'canary' }
    share = lambda do |permissions|
      add('template', 0, UID: 5, GID: 100, PERMISSIONS: { GROUP_U: 1, **permissions }, TEMPLATE: values).name = 'VMTEMPLATE'
      values.map { |name, value| find_refused({ name => value }) }
    end

    assert_equal [nil, nil], share.call({})
    assert_equal [nil, 'SPICE_OPTIONS'], share.call(GROUP_M: 1)
    add('acl', 0, USER: '100000003', RESOURCE: '20200000064', RIGHTS: '3', ZONE: '400000000')

    assert_equal [nil, 'SPICE_OPTIONS'], share.call({})
  end

  def test_refuses_before_it_copies_a_disk_unless_the_vm_is_deployed_only_for_its_backup
    script = "MKSWAP local 1 kvm1:/datastores/0/7/disk.0 7 1\n"
    disk = { DISK: { DISK_ID: 0, TYPE: 'swap' } }
    refused = [{ EMULATOR: '/canary' }, { NIC_ALIAS: { **NIC, FILTER_IP_SPOOFING: 'NO' } }, { VIDEO: { TYPE: "'" } }]

    assert_equal(%w[EMULATOR NIC_ALIAS/FILTER_IP_SPOOFING VIDEO/TYPE], refused.map { |template| read_remedy(transfer(script, { **disk, **template })) })
    assert_nil transfer(script, { **disk, **refused.first, OS: { MACHINE: VmBackup::MachineTemplate::NO_BOOT } })
  end

  def test_escapes_a_consoles_password_if_the_domain_has_it_once
    password = %(a'/><b c="&)
    graphics = "<graphics type='vnc' passwd='#{password}'/>"
    check(:DEPLOY, { GRAPHICS: { PASSWD: password } }, domain: graphics)

    assert_equal password, Nokogiri::XML(File.read(@file), &:strict).root['passwd']
    [graphics * 2, graphics.sub('b', 'c')].each { |domain| assert_equal 'GRAPHICS/PASSWD', find_refused({ GRAPHICS: { PASSWD: password } }, domain: domain) }
  end

  def test_compares_a_users_reservation_with_its_parent
    add('vn', 1, **USER, PARENT_NETWORK_ID: 0, BRIDGE: 'br0', VLAN_ID: 5, AR_POOL: LEASES)

    assert_nil find_refused({ NIC: { **NIC, NETWORK_ID: 1 } })
    assert_equal 'NIC/VLAN_ID', find_refused({ NIC: { **NIC, NETWORK_ID: 1, VLAN_ID: 5 } })
  end

  def test_remembers_values_of_an_administrators_shared_template_and_network_but_no_others
    template = { RAW: { DATA: '<a/>' }, CONTEXT: { FILES: '/keys/anna.pub' }, NIC: { **NIC, CONF: 'a=1' } }
    add('template', 0, **USER, PERMISSIONS: { OWNER_U: 1 }, TEMPLATE: template).name = 'VMTEMPLATE'
    add('template', 2, **ADMINISTRATOR, PERMISSIONS: { OWNER_U: 1, OTHER_U: 0 }, TEMPLATE: template).name = 'VMTEMPLATE'

    assert_equal 'CONTEXT/FILES', find_refused(template)
    shared = { RAW: { DATA: '<a/>' }, CONTEXT: { FILES: '/keys/$UNAME.pub' } }
    add('template', 1, **ADMINISTRATOR, PERMISSIONS: { OTHER_U: 1 }, LOCK: { LOCKED: 2 }, TEMPLATE: shared).name = 'VMTEMPLATE'

    assert_equal 'CONTEXT/FILES', find_refused({ CONTEXT: { FILES: '/keys/../canary.pub' } })
    assert_nil find_refused(template)
    @cloud.objects.delete(['template', 1])
    @cloud.show('vn', 0).at_xpath('TEMPLATE/CONF').remove

    assert_nil find_refused(template, USER_TEMPLATE: @cloud.updates.last)
    assert_equal 'RAW/DATA', find_refused({ RAW: { DATA: '<b/>' } }, USER_TEMPLATE: @cloud.updates.last)
  end

  def test_stops_a_vm_without_its_invalid_attributes_but_only_on_a_known_host
    template = { NIC: { **NIC, MTU: '1 canary' }, SECURITY_GROUP_RULE: { PROTOCOL: 'TCP', IP: "canary'" } }

    refute_match(/canary|TCP|refused/, check(:CANCEL, template))
    assert_match(/isn't one of the cloud's hosts/, check(:CANCEL, template, host: 'canary'))
  end

  def test_gives_a_console_the_loopback_and_a_password_unless_an_administrator_names_an_address
    passwords = []
    protect = lambda do |graphics, values, **fields|
      check(:DEPLOY, { GRAPHICS: { TYPE: 'vnc', **graphics } }, domain: "<graphics type='vnc'#{values}/>", **fields)
      listen, passwords[passwords.size] = File.read(@file).scan(/(?:listen|passwd)='([^']*)'/).flatten
      listen
    end

    assert_equal '127.0.0.1', protect.call({}, '')
    assert_equal '127.0.0.1', protect.call({ LISTEN: '::' }, " listen='::' passwd='own'", **ADMINISTRATOR)
    assert_equal '127.0.0.1', protect.call({ LISTEN: '10.0.0.1' }, " listen='10.0.0.1'")
    assert_equal '10.0.0.1', protect.call({ LISTEN: '10.0.0.1' }, " listen='10.0.0.1'", **ADMINISTRATOR)
    assert_equal '10.0.0.1', protect.call({}, " listen='10.0.0.1'")
    assert_equal [8, 3, 8, 8, 8], passwords.uniq.map(&:size)
  end

  def test_unpacks_only_a_tpms_files_and_uefi_variables
    valid = pack { |tar| ['tpm/tpm2/.lock', 'Büro 1_VARS.fd'].each { |name| tar.add_file_simple(name, 0o644, 1) { |file| file.write('a') } } }

    assert_equal ['tpm/tpm2/.lock', 'Büro 1_VARS.fd'], IO.popen(%w[tar --quoting-style=literal -tzf -], 'r+') { |tar|
      tar.write(Admission::Archive.repack(valid).unpack1('m'))
      tar.close_write
      tar.readlines(chomp: true)
    }
    [pack { |tar| tar.add_file_simple('disk.0', 0o644, 0) }, pack { |tar| tar.add_file_simple('tpm/../disk.0', 0o644, 0) },
     pack { |tar| tar.add_symlink('tpm/link', '/canary', 0o644) }, 'canary'].each do |archive|
      assert_equal 'TPM_STATE', find_refused({}, USER_TEMPLATE: { TPM_STATE: archive })
    end
  end

  def test_refuses_to_clone_a_raw_image_that_looks_like_an_overlay
    image = Image.path('/tmp/image')
    script = "CLONE local front:#{image} kvm1:/datastores/0/7/disk.0 7 1\n"
    File.write(image, 'boot sector')

    assert_nil transfer(script, { DISK: DISK })
    File.binwrite(image, ["QFI\xFB", 2, 72].pack('a4L>Q>'))

    [USER, ADMINISTRATOR].each { |owner| assert_match(/raw disk 0\. .* backing file/, transfer(script, { DISK: DISK }, **owner)) }
  end

  def test_reads_a_raw_disk_on_a_bridge_that_responds_and_before_a_live_migration
    FileUtils.mkdir_p(directory = Image.path('/tmp/datastores/7'))
    File.binwrite("#{directory}/disk.0", ["QFI\xFB", 2, 72].pack('a4L>Q>'))
    clone = lambda do |bridges|
      add('datastore', 1, TM_MAD: 'local', TEMPLATE: { BRIDGE_LIST: bridges })
      transfer("CLONE shared front:#{directory}/disk.0 kvm1:/datastores/0/7/disk.0 7 1\n", { DISK: DISK })
    end

    playing('ssh' => '[[ $3 == kvm1 ]] || exit 255; exec bash -c "$4"') do
      assert_match(/raw disk 0\. .* backing file/, clone.call('kvm2 kvm1'))
      assert_raises(Problem) { clone.call('kvm2') }
      assert_match(/raw disk 0\. .* backing file/, check(:MIGRATE, { DISK: DISK }))
      File.write("#{directory}/disk.0", 'boot sector')

      assert_nil clone.call('kvm1')
      refute_match(/refused/, check(:MIGRATE, { DISK: DISK }))
    end
  end

  def test_deletes_a_disk_whose_image_is_released_but_none_with_a_foreign_connection
    script = "DELETE local kvm1:/datastores/0/7/disk.0 7 1\n"

    assert_nil transfer(script, { DISK: { **DISK, IMAGE_ID: 1 } })
    assert_match(/CEPH_CONF/, transfer(script, { DISK: { **DISK, CEPH_CONF: '/canary' } }))
  end
end
