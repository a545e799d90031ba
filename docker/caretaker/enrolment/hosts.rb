require_relative '../monitoring/control'
require_relative '../runtime/cloud'
require_relative '../runtime/second_site'
require_relative '../runtime/states'
require_relative 'host'

module Enrolment
  # OpenNebula's hosts.
  class Hosts
    include Enumerable

    # Seconds for an answer of oned. It makes a host even if nobody waits for the answer, and that host would lack our mark.
    PATIENCE = 120

    # The hosts of the site from which this front-end was restored. They are excluded from the enumeration.
    attr_reader :first_site

    def initialize
      @hosts, @first_site = Hosts.cloud.list('host').map { |element| Host.new(element) }.partition { |host| host.attribute(SecondSite::MARK).empty? }
    end

    def each(&block)
      @hosts.each(&block)
    end

    def named(name)
      find { |host| host.name == name }
    end

    class << self
      def cloud
        Cloud.new(Oned.new(port: 2633, timeout: PATIENCE))
      end

      # A host with all fields.
      def show(id)
        Host.new(cloud.show('host', id))
      end

      def create(hypervisor)
        id = Integer(cloud.call('host.allocate', hypervisor.name, hypervisor.im_driver, hypervisor.vm_driver, cluster(hypervisor)))
        cloud.update('host', id, 'MANAGED_BY' => Cloud::MARK)
        id
      end

      # Changes attributes that differ from the plan, and returns their names.
      def adapt(host, hypervisor)
        wrong = differences(host, hypervisor)
        cloud.update('host', host.id, wrong) unless wrong.empty?
        return wrong.keys if host.cluster == hypervisor.cluster

        cloud.call('cluster.addhost', cluster(hypervisor), host.id)
        wrong.keys + ['CLUSTER']
      end

      # Disables it first, so that the scheduler doesn't use it meanwhile. The block has it give back what it holds.
      def remove(host)
        disable(host)
        yield
        cloud.call('host.delete', host.id)
      rescue Problem
        try_to_enable([host]) unless host.out_of_service?
        raise
      end

      def enable(host)
        status(host, HostStatus::ENABLED)
      end

      def disable(host)
        status(host, HostStatus::DISABLED)
      end

      # Leaves no host out of service after another problem, which is the one to report.
      def try_to_enable(hosts)
        hosts.each do |host|
          enable(host)
        rescue Problem => e
          puts "#{host.name}: #{e.message}"
        end
      end

      # The hosts keep their state, and offline hosts are skipped.
      def restart_monitoring(hosts)
        ::Monitoring::Control.restart_agents(hosts.map(&:id)) unless hosts.empty?
      end

      private

      def status(host, value)
        cloud.call('host.status', host.id, value)
      end

      # The number of its cluster, which the plan names.
      def cluster(hypervisor)
        found = cloud.list('cluster').find { |each| %w[NAME ID].any? { |key| each.at_xpath(key).text == hypervisor.cluster.to_s } }
        raise Problem, "#{hypervisor.name}: OpenNebula has no cluster #{hypervisor.cluster}. Run `onecluster list` for the cluster names" if found.nil?

        Integer(found.at_xpath('ID').text)
      end

      def differences(host, hypervisor)
        wrong = {}
        wrong['MANAGED_BY'] = Cloud::MARK unless host.marked?
        wrong['IM_MAD'] = hypervisor.im_driver if host.im_driver != hypervisor.im_driver
        wrong['VM_MAD'] = hypervisor.vm_driver if host.vm_driver != hypervisor.vm_driver
        wrong
      end
    end
  end
end
