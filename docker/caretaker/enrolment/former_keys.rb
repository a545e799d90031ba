require 'fileutils'
require_relative '../runtime/command'

module Enrolment
  # SSH keys that the front-end had before, as archive_ssh_key leaves them on the volume. A hypervisor that was off during a change knows only such
  # a one, and lets the front-end in by it once more.
  module FormerKeys
    FOLDER = "#{ENV.fetch('HOME')}/.ssh/former".freeze
    OWN = "#{ENV.fetch('HOME')}/.ssh/id_rsa.pub".freeze
    SCRIPT = File.read(File.join(__dir__, 'update-keys')).freeze
    OPTIONS = %w[BatchMode=yes ConnectTimeout=10 ControlPath=none IdentitiesOnly=yes IdentityAgent=none].flat_map { |option| ['-o', option] }.freeze
    # Seconds without output after which a login has failed.
    SILENCE = 60

    class << self
      # Brings a host the present key by a former one, which stays valid there until the present one has worked. False if none lets in.
      def bring(host)
        input = "#{SCRIPT}update authorized_keys <<'KEYS'\nadd - #{File.read(OWN).split.first(2).join(' ')}\nKEYS\n"
        all.any? { |key| Command.run('ssh', *OPTIONS, '-i', key, host, 'bash', '-s', input: input, silence: SILENCE).success? }
      end

      def any?
        !all.empty?
      end

      # All hypervisors have the present one.
      def delete
        FileUtils.rm_rf(FOLDER)
      end

      private

      # The last one first.
      def all
        Dir.glob("#{FOLDER}/*").sort_by { |file| File.mtime(file) }.reverse
      end
    end
  end
end
