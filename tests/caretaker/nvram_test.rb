require 'open3'
require_relative 'support'
require_relative '../fixtures/in_place'
Image.load('vm-backup/machine', 'vm-backup/nvram')

# What the UEFI firmware of a machine has noted, from its host through a backup to the host of the restored machine.
class NvramTest < Minitest::Test
  FIRMWARE = "\xFFa boot entry".b + ("\xFF".b * 500_000)

  def setup
    @host = Dir.mktmpdir('host-', Image::ROOT)
    FileUtils.mkdir_p("#{@host}/0/42")
    File.binwrite("#{@host}/0/42/web_VARS.fd", FIRMWARE)
    @oned = PlayedOned.new
    @oned.add_host('kvm1')
    @oned.add_machine(42, 'web', host: 0, template: { 'OS' => { 'FIRMWARE' => 'UEFI' } })
    @oned.add_machine(43, 'old', host: 0)
    place = @host
    Command.singleton_class.alias_method(:former_ssh, :ssh)
    Command.define_singleton_method(:ssh) { |_, *words, input:, **| run(*words, input: input.gsub(Image.path('/var/lib/one/datastores'), place)) }
  end

  def teardown
    Command.singleton_class.alias_method(:ssh, :former_ssh)
  end

  # The description of a machine in its next backup.
  def saved(id = 42)
    cloud = Cloud.new(@oned)
    VmBackup::Nvram.note(cloud, VmBackup::Machine.living(cloud))
    cloud.show('vm', id)
  end

  def template(description)
    VmBackup::MachineTemplate.new(Cloud.new(@oned), description, {})
  end

  # As OpenNebula's driver does it before a start.
  def unpack(state)
    folder = Dir.mktmpdir('restored-', Image::ROOT)
    _, status = Open3.capture2e('bash', '-o', 'pipefail', '-c', 'base64 -d | tar zxf - -C "$0"', folder, stdin_data: state)
    assert_predicate status, :success?
    Dir.glob("#{folder}/**/*").select { |file| File.file?(file) }.to_h { |file| [file.delete_prefix("#{folder}/"), File.binread(file)] }
  end

  def test_a_restored_machine_has_what_its_firmware_had_noted
    made = template(saved)
    assert_empty made.losses
    assert_nil made.notes.at_xpath(VmBackup::Nvram::NOTE)
    assert_equal({ 'web-restored_VARS.fd' => FIRMWARE }, unpack(VmBackup::Nvram.files(made.nvram, 'web-restored', nil)))
    @oned.calls.clear
    saved
    assert_empty @oned.calls, 'what has not changed is not written again'
  end

  def test_it_keeps_its_tpm
    FileUtils.mkdir_p("#{@host}/tpm")
    File.write("#{@host}/tpm/tpm2-00.permall", 'a key')
    tpm, = Open3.capture2('bash', '-c', 'tar zcf - -C "$0" tpm | base64 -w 0', @host)
    assert_equal({ 'tpm/tpm2-00.permall' => 'a key', 'web_VARS.fd' => FIRMWARE }, unpack(VmBackup::Nvram.files(template(saved).nvram, 'web', tpm)))
    assert_equal tpm, VmBackup::Nvram.files(nil, 'web', tpm)
  end

  def test_a_restore_says_what_the_backup_lacks
    File.delete("#{@host}/0/42/web_VARS.fd")
    assert_match(/doesn't include the UEFI firmware settings/, template(saved).losses.join)
    assert_empty template(saved(43)).losses
  end

  def test_what_an_owner_has_written_there_does_no_harm
    ['nonsense', Base64.strict_encode64(Zlib.gzip('x' * (VmBackup::Nvram::LARGEST + 1)))].each { |text| assert_nil VmBackup::Nvram.files(text, 'web', nil) }
    assert_nil VmBackup::Nvram.files(Base64.strict_encode64(Zlib.gzip('x')), '../web', nil)
  end
end
