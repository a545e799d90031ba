require 'shellwords'
require 'tempfile'
require_relative 'inventory'

module Migration
  # Makes the hosts and their VMs work with the old front-end again. Each method returns its failures.
  module Hosts
    SSH = %w[ssh -o BatchMode=yes -o ConnectTimeout=10].freeze
    NETWORK = 'etc/vnm/OpenNebulaNetwork.conf'.freeze
    AT_ONCE = 16

    class << self
      # Must precede oned's start. Only our own script, which the old drivers then replace, can redirect a running transparent proxy.
      def restore_drivers
        Services.protect_keys
        hosts = Database.list_bodies('host_pool', 'state <> 8').reject { |body| Inventory.read_field(body, 'IM_MAD') == 'dummy' }
        hosts.map { |body| Inventory.read_field(body, 'NAME') }.each_slice(AT_ONCE).flat_map do |names|
          names.map { |name| Thread.new { restore_host(name) } }.map(&:value).compact
        end
      end

      # Several servers answer reads before they have a leader, so this writes an empty change.
      def wait_for_api
        is_ready = Tempfile.create('empty') do |file|
          File.write(file.path, "\n")
          (1..240).any? { system('onecluster', 'update', '0', file.path, '--append', out: File::NULL, err: File::NULL) || !sleep(0.5) }
        end
        raise Failure, 'oned accepts no writes. See /var/log/one/oned.log, then run the command again.' unless is_ready
      end

      def restore_contexts
        endpoint = Server.read_setting('ONEGATE_ENDPOINT') or return []
        bodies = Database.list_bodies('vm_pool', "state <> 6 AND body LIKE '%<ONEGATE_ENDPOINT>%'")
        stale = bodies.reject { |body| ['', endpoint].include?(Inventory.read_field(body[%r{<CONTEXT>.*?</CONTEXT>}m].to_s, 'ONEGATE_ENDPOINT')) }
        stale.map { |body| update_context(Inventory.read_field(body, 'ID'), endpoint) }.compact
      end

      private

      def restore_host(name)
        directory = Server.read_setting('SCRIPTS_REMOTE_DIR') || '/var/tmp/one'
        proxy = "! cd #{directory.shellescape} || [ ! -e vnm/tproxy_sync.rb ] || { cat >#{NETWORK} && ruby --disable=gems \"$PWD/vnm/tproxy_sync.rb\"; }"
        Server.run(*SSH, '--', name, proxy, input: File.read("#{Server::HOME}/remotes/#{NETWORK}"))
        target = name.include?(':') ? "[#{name}]" : name
        Server.run('rsync', '-Laz', '--delete', '-e', SSH.join(' '), '--', "#{Server::HOME}/remotes/", "#{target}:#{directory}")
        nil
      rescue Failure => e
        "host #{name} still has the drivers of the new front-end: #{e.message}"
      end

      def update_context(id, endpoint)
        Server.run('onevm', 'updateconf', id, '--append', input: "CONTEXT=[ONEGATE_ENDPOINT=#{endpoint.inspect}]")
        nil
      rescue Failure => e
        "VM #{id} still has the OneGate URL of the new front-end: #{e.message}"
      end
    end
  end
end
