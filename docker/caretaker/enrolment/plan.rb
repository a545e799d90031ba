require_relative '../runtime/declared'

module Enrolment
  # A declared hypervisor.
  class Hypervisor
    # Both go into ssh's configuration and onto command lines.
    NAME = /\A[A-Za-z0-9][A-Za-z0-9._-]{1,62}\z/.freeze
    ADDRESS = /\A[A-Za-z0-9][A-Za-z0-9._:-]*\z/.freeze

    USUAL_PORT = 22

    attr_reader :name, :address, :im_driver, :vm_driver, :cluster, :host_key, :ssh_port

    def initialize(given)
      @name, @address = given.values_at('name', 'address')
      raise Problem, "'#{@name}' isn't a valid host name" unless NAME.match?(@name.to_s)
      raise Problem, "#{@name}: '#{@address}' isn't a valid address" unless @address.nil? || ADDRESS.match?(@address)

      @im_driver, @vm_driver, @cluster = %w[imDriver vmDriver cluster].map { |key| given.fetch(key) }
      @ssh_port = Integer(given['sshPort'] || USUAL_PORT)
      # Without a comment.
      @host_key = given['sshHostKey']&.split&.first(2)&.join(' ')
    end

    def other_port?
      ssh_port != USUAL_PORT
    end

    def ssh_address
      address || name
    end
  end

  # An address and a port that hypervisors connect to. The address is empty if OpenNebula finds it by itself.
  Endpoint = Struct.new(:address, :port) do
    def known?
      !address.empty?
    end
  end

  # Login for preparing and updating machines: a user who is root or may use sudo, the script that runs there, the number of
  # machines that get a new version at the same time, whether the script prepares leases, and the settings of PackageSource.
  Login = Struct.new(:user, :script, :at_once, :lease, :package_source)

  # Plan that the component has declared.
  class Plan
    extend Declared

    attr_reader :hypervisors, :timeout, :hostname, :further_ssh_keys, :further_host_keys, :login, :service_address

    def initialize(given)
      @manage, @timeout, @preflight = given.fetch_values('manage', 'timeoutSeconds', 'preflight')
      @on_failure, @lease, @recovery = given.values_at('onFailure', 'lease', 'recovery')
      # Only the role catch-up has a plan with an empty login.
      @catch_up = given.key?('login') && given['login'].nil?
      @login = given['login'] && Login.new(*given['login'].fetch_values('user', 'script', 'updatesAtOnce'), *given['login'].values_at('lease', 'packageSource'))
      @hypervisors = given.fetch('hosts').map { |host| Hypervisor.new(host) }
      @paths = given.fetch('paths', {})
      @service_address = given['serviceAddress']
      @hostname = Endpoint.new(given['hostname'].to_s, 22)
      @further_ssh_keys, @further_host_keys = given.fetch('furtherKeys').fetch_values('ssh', 'host')
    end

    # True if OpenNebula's hosts are those of the plan. Without a list of hypervisors, the user manages them.
    def manage?
      @manage
    end

    # True for the role catch-up, which enrols hosts that were away.
    def catch_up?
      @catch_up
    end

    def declared?(name)
      @hypervisors.any? { |hypervisor| hypervisor.name == name }
    end

    def test_paths?
      !catch_up? && @paths['test']
    end

    def path_facts
      @paths.except('test')
    end

    def preflight?
      @preflight && manage?
    end

    # True if hosts hold leases.
    def lease?
      @lease
    end

    def recovery?
      @recovery == true
    end

    # True if a host that fails is no failure of the enrolment.
    def warn_only?
      @on_failure == 'warn'
    end

    # True if a host that has worked, and is down, is a failure too.
    def strict?
      @on_failure == 'fail'
    end
  end
end
