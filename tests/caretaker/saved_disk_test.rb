require_relative 'support'
Image.load('vm-backup/saved_disk')

class SavedDiskTest < Minitest::Test
  # Serves each part of a backup from a local file.
  class LocalRepository
    def stream(*, path, output:)
      Process.wait2(Process.spawn('cat', path, out: output)).last
    end
  end

  class NoProgress
    def watch(*) = yield
  end

  def setup
    @directory = Dir.mktmpdir
    @other_file = "#{@directory}/other"
    File.write(@other_file, 'x' * 65_536)
  end

  def create_image(name, *options)
    "#{@directory}/#{name}".tap { |path| Command.must('qemu-img', 'create', '-f', 'qcow2', *options, path, '64K') }
  end

  def open_disk(*paths)
    VmBackup::SavedDisk.new(LocalRepository.new, 0, paths.map { |path| VmBackup::SavedDisk::Part.new('snapshot', path, File.size(path)) })
  end

  def merge(*paths) = "#{@directory}/merged".tap { |file| open_disk(*paths).write(file, NoProgress.new) }

  def test_an_export_sends_nothing_of_a_disk_that_names_another_file
    output = StringIO.new
    assert_match(/outside the backup/, assert_raises(Problem) { open_disk(create_image('base', '-b', @other_file, '-F', 'raw')).pour(output, 0) }.message)
    assert_empty output.string
    open_disk(create_image('base')).pour(output, 0)
    assert_equal File.binread("#{@directory}/base"), output.string.b
  end

  def test_the_headers_reveal_other_files_before_an_in_place_restore
    base = create_image('base')
    open_disk(base, create_image('increment', '-b', base, '-F', 'qcow2')).verify
    Command.must('qemu-img', 'create', '-f', 'vmdk', '-o', 'subformat=monolithicFlat', "#{@directory}/vmdk", '64K')
    [["#{@directory}/vmdk"], [base, create_image('increment', '-o', "data_file=#{@other_file}")]].each do |paths|
      assert_match(/outside the backup/, assert_raises(Problem) { open_disk(*paths).verify }.message)
    end
  end

  def test_a_full_backup_with_a_backing_file_is_rejected
    base = create_image('base', '-b', @other_file, '-F', 'raw')
    assert_match(/outside the backup/, assert_raises(Problem) { merge(base, create_image('increment')) }.message)
  end

  def test_a_backup_without_increments_is_rejected_if_it_names_another_file
    [['-b', @other_file, '-F', 'raw'], ['-o', "data_file=#{@other_file}"]].each do |options|
      assert_match(/outside the backup/, assert_raises(Problem) { merge(create_image('base', *options)) }.message)
    end
  end

  def test_a_backup_without_increments_is_written_unchanged
    base = create_image('base')
    assert FileUtils.identical?(base, merge(base))
  end

  def test_an_increment_with_an_external_data_file_is_rejected
    increment = create_image('increment', '-o', "data_file=#{@other_file}")
    assert_match(/outside the backup/, assert_raises(Problem) { merge(create_image('base'), increment) }.message)
  end

  def test_the_backing_file_of_an_increment_is_ignored
    base = create_image('base')
    merged = merge(base, create_image('increment', '-b', @other_file, '-F', 'raw'))
    assert_predicate Command.run('qemu-img', 'compare', base, merged), :success?
  end
end
