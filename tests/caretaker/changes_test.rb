require_relative 'support'
require 'open3'

# Applies the whole list to the stand-in packages, as the image build does.
class ChangesTest < Minitest::Test
  STANDIN = "#{Image::PROJECT}/tests/standin".freeze

  def setup
    @root = Dir.mktmpdir('changes-', Image::ROOT)
    @remotes = "#{@root}/var/lib/one/remotes"
    FileUtils.cp_r(Dir["#{STANDIN}/packages/*/root/."], @root)
    system('bash', "#{STANDIN}/anchors", @root, exception: true)
  end

  def edit(name, old, new) = File.write("#{@remotes}/#{name}", File.read("#{@remotes}/#{name}").sub(old, new))

  # Returns the exit code, the tolerated mismatches and the errors. The sandbox's copy of the list has other paths.
  def apply(waived = '')
    library = "#{@root}/library"
    FileUtils.cp_r(%w[library caretaker].map { |part| "#{Image::PROJECT}/docker/#{part}/." }, FileUtils.mkdir_p(library).first)
    out, err, status = Open3.capture3({ 'OPENNEBULA_WAIVED_PATCHES' => waived }, 'ruby', "#{library}/changes/apply.rb", @remotes, "#{@root}/changed", @root)
    [status.exitstatus, out, err]
  end

  def test_the_packaged_drivers_stay_as_they_are_and_a_symlink_follows_its_target
    FileUtils.rm_r("#{@remotes}/tm/qcow2")
    File.symlink('shared', "#{@remotes}/tm/qcow2")
    File.chmod(0o750, "#{@remotes}/tm/shared/mv")
    packaged = File.read("#{@remotes}/tm/shared/mv")
    assert_equal [0, '', ''], apply
    assert_equal packaged, File.read("#{@remotes}/tm/shared/mv")
    assert_includes File.read("#{@root}/changed/tm/shared/mv"), 'drivers/main.rb'
    assert_equal 0o755, File.stat("#{@root}/changed/tm/shared/mv").mode & 0o777
    refute_path_exists "#{@root}/changed/tm/qcow2"
  end

  def test_each_missing_target_partial_match_and_syntax_error_is_named_and_changes_nothing
    File.delete("#{@remotes}/tm/ssh/premigrate", "#{@remotes}/vgpu")
    edit('vmm/kvm/save', ' save ', ' save --bypass-cache ')
    edit('im/lib/monitord_client.rb', /\z/, "end\n")
    edit('../../../../usr/lib/one/mads/one_tm.rb', 'do_transfer_action', 'renamed')
    code, _, errors = apply
    assert_equal 1, code
    assert_equal %w[agent-keep-address kvm-save monitoring-seal transfer-migration vgpu-probe-wait vm-confinement], errors.scan(/the change (\S+)/).flatten.sort
    refute_path_exists "#{@root}/changed/vmm/kvm/save"
  end

  def test_a_waiver_or_the_kind_speed_tolerates_a_mismatch
    edit('tm/lib/lvm.rb', 'conv=sparse', 'oflag=direct')
    edit('vmm/kvm/shutdown', 'sleep', 'wait')
    assert_equal [0, "lvm-write-zeros tm/lib/lvm.rb\nkvm-shutdown-wait vmm/kvm/shutdown\n", ''], apply('lvm-write-zeros')
  end

  def test_a_guard_can_not_be_waived
    edit('datastore/downloader.sh', 'curl_args', 'options')
    code, _, errors = apply('import-download')
    assert_equal 1, code
    assert_match(/import-download doesn't match .* can't be waived/, errors)
  end

  def test_a_beta_gets_the_changes_of_its_release
    File.write("#{@remotes}/VERSION", "7.5.80\n")
    assert_equal %w[import-arrays import-local-file], apply.last.scan(/the change (\S+)/).flatten.uniq.sort
    refute_path_exists "#{@root}/changed/vgpu"
  end
end
