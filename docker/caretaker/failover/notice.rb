require 'json'
require 'tmpdir'
require_relative '../restic/store'
require_relative '../runtime/program'
require_relative '../site-restore/marker'

module Failover
  # The object in the bucket of the first site's VM copies with which a second site announces that it has taken over. That bucket is the only place
  # that both sites reach. The notice is signed with oned's key and names the first site's ID, so it doesn't apply to that site after a failback.
  # No other key is the same at both sites after a rotation. Tenants can read it, but can't write to that bucket.
  module Notice
    KEY = 'failover-notice'.freeze
    MAX_BYTES = 1024
    POLL_SECONDS = 60
    RETRY_SECONDS = 10

    class << self
      # Returns false if the store isn't a bucket or rejects the notice.
      def write(store, first_site)
        bucket = store.bucket or return false
        body = SiteRestore::Marker.encode("notice #{first_site}", { 'time' => Time.now.to_i }, Key.oned).values.first
        bucket.client.put_object(bucket: bucket.name, key: "#{bucket.root}#{KEY}", body: body, content_md5: OpenSSL::Digest.base64digest('MD5', body))
        true
      rescue *Restic::Bucket::ERRORS => e
        warn "the first site can't be notified of the failover, because #{KEY} can't be written in #{store.location}: #{e.message}"
        false
      end

      # Returns the unverified notice on one line, or an empty string. `settings` has `copy` as in the replication Job's settings.
      def read(settings)
        return '' unless settings.dig('copy', 's3')

        require_relative '../restic/bucket'
        Dir.mktmpdir('notice-') do |scratch|
          bucket = Restic::Store.of(settings['copy'], scratch).bucket
          bucket.client.get_object(bucket: bucket.name, key: "#{bucket.root}#{KEY}", range: "bytes=0-#{MAX_BYTES}").body.read.b.gsub(/[^ -~]/n, '')
        rescue Aws::S3::Errors::NoSuchKey
          ''
        rescue *Restic::Bucket::ERRORS => e
          raise Problem, "the bucket of vmBackup.copy can't be checked for a failover notice: #{Restic::Bucket.reason(e)}"
        end
      end

      # Returns true if a second site of this cloud has written the notice for this site.
      def valid?(text)
        !SiteRestore::Marker.decode("notice #{SiteRestore::Marker.site_id}", text, Key.oned).nil?
      end

      # Prints the notice once a minute, for the recovery pod.
      def follow(settings)
        reported = nil
        loop do
          puts read(settings)
          reported = nil
          sleep POLL_SECONDS
        rescue Problem => e
          warn e.message if e.message != reported
          reported = e.message
          sleep RETRY_SECONDS
        end
      end
    end
  end
end

# Usage: notice.rb SETTINGS [--follow]
if $PROGRAM_NAME == __FILE__
  $stdout.sync = true
  Program.run do
    settings = JSON.parse(File.read(ARGV.fetch(0)))
    ARGV[1] == '--follow' ? Failover::Notice.follow(settings) : puts(Failover::Notice.read(settings))
  end
end
