require_relative 'support'
Image.load('vm-backup/saved_disk')

class SavedDiskTest < Minitest::Test
  # Serves each part of a backup from a local file.
  class LocalRepository
    def stream(*, path, output:)
      Command.run('cp', path, output)
    end
  end

  class NoProgress
    def watch(*) = yield
  end

  def setup
    skip 'qemu-img is not on PATH' unless system('command -v qemu-img >/dev/null')
    @directory = Dir.mktmpdir
    @other_file = "#{@directory}/other"
    File.write(@other_file, 'x' * 65_536)
  end

  def create_image(name, *options)
    "#{@directory}/#{name}".tap { |path| Command.must('qemu-img', 'create', '-f', 'qcow2', *options, path, '64K') }
  end

  def merge(*paths)
    parts = paths.map { |path| VmBackup::SavedDisk::Part.new('snapshot', path, File.size(path)) }
    "#{@directory}/merged".tap { |file| VmBackup::SavedDisk.new(LocalRepository.new, 0, parts).write(file, NoProgress.new) }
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
