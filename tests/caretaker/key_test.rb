require_relative 'support'

Image.load('identity/resigning', 'runtime/seal')
require_relative '../fixtures/database_cloud'

# Seals and signatures across an update from 0.1.0 and across rotations. Release 0.1.0 wrote the constants, with the one_key "key".
class KeyTest < Minitest::Test
  SEALED = 'sealed:e0fbc6ca0df286c798ec88dcd0f3b64c5e6bdaca0aa8470792d8fd3a021c456a61b544'.freeze
  APPROVAL = '215bb9afa79f3079'.freeze
  MARKER = 'status=held 5a134a4778c87b67cdf7a847df153dac'.freeze
  STARTED = { HISTORY: { SEQ: 0, RSTIME: 1 } }.freeze

  def setup
    FileUtils.rm_f(Dir.glob("#{Key::HOME}/#{Key::ARCHIVE}*"))
    start_with('first SSH key')
    @cloud = DatabaseCloud.new
    @cloud.add('user', 2, GROUPS: { ID: 100 })
  end

  def start_with(ssh_key)
    File.write("#{Key::HOME}/.ssh/id_rsa", "#{ssh_key}\n")
    system('ruby', '--disable=gems', "#{ENV.fetch('LIBRARY')}/runtime/key.rb", Key::HOME, exception: true)
  end

  def resign = capture_io { Identity::Resigning.new(@cloud).run }.first
  def read_password = @cloud.show('datastore', 100).at_xpath('TEMPLATE/RESTIC_PASSWORD').text

  def add_vm(id, signature = APPROVAL, **fields)
    @cloud.add('vm', id, UID: 2, GID: 100, TEMPLATE: { RAW: { DATA: '<canary/>' } }, USER_TEMPLATE: { APPROVED_VALUES: signature }, HISTORY_RECORDS: STARTED,
                         **fields)
  end

  def approved?(element)
    Admission::Machine.new(@cloud, element.is_a?(Integer) ? @cloud.show('vm', element) : element).check_privileges
    true
  rescue Admission::Refusal
    false
  end

  def test_seals_a_secret_again_once_for_each_key
    @cloud.add('datastore', 100, TEMPLATE: { RESTIC_PASSWORD: SEALED })
    stored = ['first SSH key', 'first SSH key', 'second SSH key', 'second SSH key'].map do |ssh_key|
      start_with(ssh_key)
      assert_equal 'sëcret', Seal.open(read_password)
      Seal.protect(@cloud, 100)
      read_password
    end

    assert_equal [SEALED, stored[0], stored[2]], [SEALED, *stored].uniq
  end

  def test_a_seal_depends_on_the_ssh_key_and_not_on_oneds_key
    @cloud.add('datastore', 100, TEMPLATE: { RESTIC_PASSWORD: 'sëcret' })
    Seal.protect(@cloud, 100)

    assert_match(/\Asealed:\h+\z/, read_password)
    FileUtils.rm(Dir.glob("#{Key::HOME}/#{Key::ARCHIVE}*"))
    assert_equal 'sëcret', Seal.open(read_password)
    start_with('another SSH key')
    assert_raises(Problem) { Seal.open(read_password) }
  end

  def test_keeps_the_approvals_of_started_vms_even_if_they_are_locked
    add_vm(1, LOCK: { LOCKED: 1 })
    add_vm(2, HISTORY_RECORDS: '')
    sent = @cloud.show('vm', 1)

    assert_equal "VM 1 keeps its approved RAW/DATA, which no administrator's template has\n", resign
    assert_equal([true, true, false], [1, sent, 2].map { |vm| approved?(vm) })
  end

  def test_a_former_key_approves_nothing_after_its_pass_or_a_later_one
    add_vm(1)
    resign
    first = @cloud.show('vm', 1).at_xpath('USER_TEMPLATE/APPROVED_VALUES').text
    add_vm(2)
    start_with('second SSH key')
    resign
    add_vm(3, first)
    resign

    assert_equal([true, false, false], [1, 2, 3].map { |vm| approved?(vm) })
  end

  def test_keeps_the_markers_of_a_site_restore
    @cloud.add('vm', 7, USER_TEMPLATE: { SITE_RESTORE: MARKER })
    @cloud.add('vm', 8, USER_TEMPLATE: { SITE_RESTORE: MARKER })
    @cloud.add('image', 1, NAME: '7', TEMPLATE: { SITE_RESTORE: MARKER })

    assert_nil SiteRestore::Marker.decode(7, MARKER)
    resign
    markers = [['vm', 7, 7], ['vm', 8, 8], ['image', 1, '7']].map do |kind, id, subject|
      SiteRestore::Marker.decode(subject, @cloud.show(kind, id).at_xpath('*/SITE_RESTORE').text)
    end
    assert_equal [{ 'status' => 'held' }, nil, { 'status' => 'held' }], markers
  end
end
