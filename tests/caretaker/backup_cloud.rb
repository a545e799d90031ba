require 'base64'
require_relative 'support'
require_relative '../fixtures/in_place'

# For tests of the command `back-up`: an OpenNebula whose hypervisors answer, and a repository of restic. No time passes while the command waits.
module BackupCloud
  MONDAY, DAY = 1_700_000_000, 86_400
  MACHINE = <<~XML.freeze
    <VM><ID>42</ID><NAME>web</NAME><TEMPLATE><CPU>1</CPU><MEMORY>512</MEMORY>
    <DISK><DISK_ID>0</DISK_ID><IMAGE_ID>7</IMAGE_ID><TYPE>FILE</TYPE><TARGET>vda</TARGET><SIZE>100</SIZE></DISK>
    <NIC><NIC_ID>0</NIC_ID><NAME>NIC0</NAME><IP>10.0.0.5</IP><MAC>02:00:0a:00:00:05</MAC></NIC></TEMPLATE><USER_TEMPLATE/></VM>
  XML
  SNAPSHOTS = [{ id: '5eed0000ffff', paths: [], summary: { backup_start: '2026-01-01T01:00:00Z', backup_end: '2026-01-01T01:03:00Z' } }].freeze
  SPOILED = 'echo pack is damaged >&2; exit 1'.freeze
  SETTINGS = { password: 'a-password-of-12', keepLast: 7, machines: 'all', server: 'one.example.net',
               s3: { endpoint: 'https://s3.example.net', bucket: 'vms', accessKeyId: 'id', secretAccessKey: 'key' } }.freeze
  EMPTY_HOST = { version: 1, domains: [], processes: [], folders: [], images: [], files: [] }.freeze

  def setup
    @bin = Dir.mktmpdir('bin-', Image::ROOT)
    @path, ENV['PATH'] = ENV.fetch('PATH'), "#{@bin}:#{ENV.fetch('PATH')}"
    { 'one_auth' => 'oneadmin:secret', 'sunstone_auth' => 'serveradmin:server-secret' }.each do |name, text|
      FileUtils.mkdir_p(Image.path('/var/lib/one/.one'))
      File.write(Image.path("/var/lib/one/.one/#{name}"), text)
    end
    File.write(Image.path('/etc/one/oned.conf'), '')
    Image.load('vm-backup/task')
    use(state)
    Oned.define_method(:post) { |body| $oned.respond(body) }
    Clock.define_method(:now) { $oned.now }
    Kernel.define_method(:sleep) { |seconds = 0| $oned.pass(seconds) }
    restic
    command('ssh', "[[ $* != *' ruby '* ]] || exec echo '#{JSON.generate(EMPTY_HOST)}'")
  end

  def teardown
    ENV['PATH'] = @path
  end

  # A cloud with the datastore of backups and the machine 42, which has one.
  def state
    store = { 'fields' => { 'NAME' => 'vm-backup', 'TYPE' => '3' }, 'template' => { 'RESTIC_PASSWORD' => 'a-password-of-12' } }
    { objects: { cluster: { 0 => { fields: { NAME: 'default' }, template: {} } }, host: { 0 => { fields: { NAME: 'kvm1', STATE: '2' }, template: {} } },
                 datastore: { 1 => { fields: { NAME: 'default', TYPE: '0' }, template: {} }, 101 => store },
                 user: { 2 => { fields: { NAME: 'user2' }, template: {} }, 5 => { fields: { NAME: 'user5' }, template: {} } },
                 group: { 2 => { fields: { NAME: 'group2' }, template: {} }, 5 => { fields: { NAME: 'group5' }, template: {} } },
                 vm: { 42 => machine(42, 'web') }, image: { 200 => backup(42, MONDAY) } },
      refusals: [], encrypted: %w[RESTIC_PASSWORD RESTIC_S3_SECRET_ACCESS_KEY], room: 1000, quotas: {}, fetched: {}, last: { vm: 76, backupjob: 99, datastore: 100 },
      serveradmin: 'server-secret' }
  end

  def machine(id, name, state: 3, owner: 2, wish: '', more: '')
    { fields: { UID: owner, GID: owner, UNAME: "user#{owner}", DEPLOY_ID: "one-#{id}", NAME: name, STATE: state.to_s, LCM_STATE: '3', STIME: MONDAY.to_s },
      template: { NIC: '<BRIDGE>onebr9</BRIDGE><MAC>02:00:c0:00:02:0a</MAC>' }, notes: { BACKUP: wish }, more: more,
      records: [{ SEQ: '0', HID: '0', HOSTNAME: 'kvm1', DS_ID: '0', TM_MAD: 'local' }] }
  end

  def backup(machine, time)
    { fields: { TYPE: '6', STATE: '1', DATASTORE_ID: '101', SIZE: '5', SOURCE: '5eed0000', NAME: "#{machine} backup", UID: '2', REGTIME: time.to_s, VMS: "<ID>#{machine}</ID>" },
      template: { BACKUP_JOB_ID: '100' } }
  end

  # Begins with another state.
  def begin_with
    given = state
    yield given[:objects]
    use(given)
  end

  def use(given)
    $oned = @oned = Standin::Cloud.new(JSON.parse(JSON.generate(given)))
  end

  def add(kind, id, item)
    @oned.objects[kind][id] = Standin::Item.load(JSON.parse(JSON.generate(item)))
  end

  def command(name, text)
    File.write("#{@bin}/#{name}", "#!/bin/bash\n#{text}\n", perm: 0o755)
  end

  # A repository that has these disks in each snapshot. What a disk is may also be a command.
  def restic(*disks, read: nil, machine: MACHINE, snapshots: SNAPSHOTS)
    disks = ['first disk'] if disks.empty?
    folder = '/var/lib/one/datastores/0/42/backup'
    files = { "#{folder}/vm.xml" => Base64.strict_encode64(machine), **disks.each_with_index.to_h { |text, number| ["#{folder}/disk.#{number}.0", text] } }
    nodes = files.map { |path, text| JSON.generate(type: 'file', path: path, size: text.size) }
    dumps = files.map { |path, text| "*' #{path} '*) #{path.end_with?('.xml') || read.nil? ? "printf %s '#{text}'" : read} ;;" }
    command('restic', "case \"$* \" in\n*' ls '*) printf '%s\\n' #{nodes.map { |node| "'#{node}'" }.join(' ')} ;;\n#{dumps.join("\n")}\n" \
                      "*' snapshots '*) echo '#{JSON.generate(snapshots)}' ;;\n*) echo '{\"total_size\": 1}' ;;\nesac")
  end

  # Types a command, and returns what it says. If it fails, its answer is false, and the reason comes last.
  def type(*words, settings: SETTINGS)
    given, $stdin = $stdin, StringIO.new(JSON.generate(settings))
    capture_io do
      @answer = VmBackup::Task.new.call(*words)
    rescue Problem => e
      @answer = false
      puts e.message
    end.join
  ensure
    $oned.pass(600)
    $stdin = given
  end

  def fetched = @oned.to_h['fetched']

  def refuse(method, text) = @oned.to_h['refusals'] << { 'method' => method, 'text' => text }

  def own(id) = @oned.objects['vm'][id]

  def disks = @oned.objects['image'].values.reject { |image| image.fields['TYPE'].to_i == 6 }.map { |image| image.fields['NAME'] }
end

# The same before the first backup, without machines.
module BackupRounds
  include BackupCloud

  VOLUME = BackupCloud::SETTINGS.reject { |name, _| name == :s3 }.freeze

  # Without machines, backups and their datastore.
  def state
    super.tap { |given| given[:objects].update(vm: {}, image: {}).then { |objects| objects[:datastore].delete(101) } }
  end

  def run_round(since = 1, **changes) = type('run', since.to_s, settings: { **SETTINGS, **changes })

  def run_machine(id, name, owner: 2, **more)
    %w[user group].each { |kind| @oned.objects[kind][owner] || add(kind, owner, fields: { NAME: "#{kind}#{owner}" }, template: {}) }
    add('vm', id, machine(id, name, owner: owner, **more))
  end

  def template(kind, id) = @oned.objects[kind][id].template

  def datastore(id) = template('datastore', id).transform_values { |value| Seal.open(value.to_s) }

  def changes = @oned.calls.map(&:first)
end
