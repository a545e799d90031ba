require 'open3'
require_relative 'support'

# The checksums of a backup set.
class ChecksumsTest < Minitest::Test
  NAMES = ['database.sqlite', 'home/.one/one_key', 'etc/a *b ./ü', 'etc/-n', 'etc/back\\slash'].freeze

  def setup
    @set = Dir.mktmpdir('set-', Image::ROOT)
    NAMES.each do |name|
      FileUtils.mkdir_p(File.dirname("#{@set}/#{name}"))
      File.write("#{@set}/#{name}", name)
    end
    assert run_script('checksums=$(print_checksums .); jq "{checksums: .}" <<<"$checksums" >manifest.json'), @output
  end

  def test_a_changed_file_is_named
    File.write("#{@set}/etc/-n", 'changed')
    ['', '--ignore-missing'].each do |option|
      refute run_script("verify_backup_set . #{option}")
      assert_equal "./etc/-n: FAILED\n", @output
    end
  end

  def test_only_a_partial_set_may_lack_files_but_not_all
    File.delete("#{@set}/database.sqlite")
    refute run_script('verify_backup_set .')
    assert_equal "./database.sqlite: FAILED, the file is missing\n", @output
    assert run_script('verify_backup_set . --ignore-missing'), @output
    refute run_script('rm -r etc home; verify_backup_set . --ignore-missing')
  end

  def test_a_manifest_without_checksums_is_rejected
    ['', '{', '{}', '{"checksums": {}}'].each do |manifest|
      File.write("#{@set}/manifest.json", manifest)
      refute run_script('verify_backup_set .'), manifest
    end
  end

  private

  def run_script(script)
    @output, status = Open3.capture2e('bash', '-c', %(. "$LIBRARY/load" backup/checksums; #{script}), chdir: @set)
    status.success?
  end
end
