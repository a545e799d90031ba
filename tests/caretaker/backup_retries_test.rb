require 'open3'
# The test replaces the Job's SSH connection.
ENV.delete('IMAGE_ROOT')
require_relative 'support'

# A front-end backup that meets a restart of the front-end or of its database server.
class BackupRetriesTest < Minitest::Test
  # Each call of `attempt` exits with the next of $CODES.
  STUBS = <<~'BASH'.freeze
    sleep() { SECONDS=$((SECONDS + $1)); }
    attempt() {
      local codes=(none $CODES)
      echo >>"$TMPDIR/attempts"
      return "${codes[$(wc -l <"$TMPDIR/attempts")]}"
    }
  BASH
  File.write("#{ENV.fetch('LIBRARY')}/runtime/front-end.sh", <<~BASH, mode: 'a')
    #{STUBS}
    wait_for_front_end() { :; }
    run_in_front_end() { head -n 1 >>"$TMPDIR/requests" && attempt; }
  BASH

  def setup
    @directory = Dir.mktmpdir('job-', Image::ROOT)
  end

  def test_an_image_backup_repeats_its_request_after_a_lost_connection
    assert_equal 0, send_images('255 255 0'), @output
    assert_equal "request\n" * 3, read('requests')
  end

  def test_an_image_backup_does_not_retry_an_error_of_the_front_end
    assert_equal 1, send_images('1 0'), @output
    assert_equal 1, count_attempts
  end

  def test_an_image_backup_gives_up_after_six_lost_connections
    assert_equal 255, send_images("#{'255 ' * 6} 0"), @output
    assert_equal 6, count_attempts
  end

  def test_an_interrupted_dump_is_replaced_by_a_complete_one
    assert_equal 0, copy_database('2 0'), @output
    assert_equal "rows\n-- Dump completed\n", read('database.sql')
  end

  def test_a_second_failed_dump_fails_the_backup
    assert_equal 1, copy_database('2 2 0'), @output
    assert_equal 2, count_attempts
  end

  def test_a_dump_waits_for_a_restarting_server
    assert_equal 0, copy_database('0', downtime: 60), @output
  end

  def test_a_server_that_stays_down_fails_the_backup_with_its_error
    assert_equal 1, copy_database('0', downtime: 3600), @output
    assert_includes @output, 'connection refused'
  end

  private

  def read(name) = File.read("#{@directory}/#{name}")
  def count_attempts = read('attempts').lines.size
  def send_images(codes) = run_script(codes, 'bash "$LIBRARY/backup/send-images" s3:bucket <<<request')

  def copy_database(codes, downtime: 0)
    run_script(codes, <<~BASH)
      . "$LIBRARY/load" backup/set
      #{STUBS}
      on_server() { true; }
      ask_live() { ((SECONDS >= #{downtime})) || { echo 'connection refused' >&2 && false; }; }
      dump_live() { echo rows && attempt && echo '-- Dump completed'; }
      SET=$TMPDIR copy_database
    BASH
  end

  def run_script(codes, script)
    @output, status = Open3.capture2e({ 'CODES' => codes, 'TMPDIR' => @directory }, 'bash', '-c', script)
    status.exitstatus
  end
end
