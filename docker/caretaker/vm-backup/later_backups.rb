require 'set'
require_relative '../runtime/reality'
require_relative 'backup_image'
require_relative 'datastore'

module VmBackup
  # Backups that were made after the one from which the front-end was restored. OpenNebula doesn't know them, and they are in their repositories all the
  # same. Increments aren't among them: without OpenNebula, nobody knows on which ones they build.
  module LaterBackups
    MACHINE, WHOLE = /\Aone-(\d+)\z/.freeze, %r{/disk\.\d+\.(?:0|rbd2)\z}.freeze
    DISK = %r{/disk\.\d+\.}.freeze

    class << self
      # KNOWN are those that OpenNebula knows. The block gets the reason for each repository that can't be read in full.
      def of(cloud, known, &unreadable)
        missed = Reality.missed(cloud)
        return [] if missed.empty?

        ids = known.flat_map(&:snapshots).compact.to_set { |id| id[0, 8] }
        places(cloud, known).flat_map { |place| in_repository(cloud, *place, missed, &unreadable).reject { |backup| ids.include?(backup.snapshots.first) } }
      end

      private

      # Datastores and repositories, also that of our job before its first backup.
      def places(cloud, known)
        jobs = cloud.managed('backupjob').map { |job| [job.at_xpath('TEMPLATE/DATASTORE_ID')&.text.to_i, "job_#{job.at_xpath('ID').text}"] }
        known.map { |backup| [backup.datastore, backup.repository] } | jobs
      end

      def in_repository(cloud, datastore, name, missed)
        snapshots = Datastore.repository(cloud, datastore, name).snapshots { |reason| yield "the repository #{name} has unreadable snapshots: #{reason}" }
        snapshots.filter_map do |one|
          machine = one['tags'].to_a.filter_map { |tag| tag[MACHINE, 1] }.first or next
          time = Time.parse(one['time']).to_i
          next unless missed.any? { |gap| gap.cover?(time) } && one['paths'].grep(DISK).all?(WHOLE)

          Backup.new(nil, nil, machine.to_i, time, one.dig('summary', 'total_bytes_processed').to_i >> 20, datastore, name, [one['id'][0, 8]])
        end
      rescue Problem => e
        # The others can still be restored.
        yield e.message
        []
      end
    end
  end
end
