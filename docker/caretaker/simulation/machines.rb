require 'fileutils'

module Simulation
  # Virtual machines that run on the simulated hypervisors. As on real ones, they go on while oned is away, and whatever database
  # it comes back with. All replicas of a front-end share the folder.
  class Machines
    # A host refuses what it is told, as a real one would.
    class Refusal < StandardError; end

    FOLDER = '/var/lib/one/datastores/.simulation'.freeze

    def initialize(folder = FOLDER)
      @folder = folder
      %w[machines off].each { |name| FileUtils.mkdir_p(File.join(folder, name)) }
    end

    # Hosts on which a machine runs: one, or none. It is nil for a machine that was never started here, such as one of a database
    # that comes from elsewhere.
    def places(machine)
      File.read(file(machine)).split("\n")
    rescue Errno::ENOENT
      nil
    end

    # Hosts by the number of the machine.
    def all
      Dir.children(File.join(@folder, 'machines')).grep(/\A\d+\z/).to_h { |number| [number, places(number) || []] }
    end

    def start(machine, host)
      change(machine) do |now|
        check(host)
        raise Refusal, "VM #{machine} is already running on #{host}" if now.include?(host)

        note("#{machine} starts on #{host} and runs on #{now.join(', ')}") if now.any?
        now | [host]
      end
    end

    def stop(machine, host)
      change(machine) do |now|
        check(host)
        now - [host]
      end
    end

    def move(machine, from, to)
      change(machine) do |now|
        [from, to].each { |host| check(host) }
        raise Refusal, "VM #{machine} isn't running on #{from}" unless now.include?(from) || places(machine).nil?

        now - [from] | [to]
      end
    end

    # The host loses its power, and its machines end.
    def switch_off(host)
      locked do
        FileUtils.touch(off(host))
        all.each { |machine, now| write(machine, now - [host]) if now.include?(host) }
      end
    end

    def on?(host)
      !File.exist?(off(host))
    end

    # Machines that ran twice, a line each.
    def doubles
      File.readlines(File.join(@folder, 'doubles'), chomp: true)
    rescue Errno::ENOENT
      []
    end

    # How the driver is to treat the next action of a kind, if a line of the file `orders/KIND` says so: "failure", "silence", or a
    # number of seconds to wait.
    def order(action)
      path = File.join(@folder, 'orders', action.downcase)
      return unless File.exist?(path)

      locked do
        first, *rest = File.readlines(path, chomp: true)
        File.write(path, rest.map { |line| "#{line}\n" }.join)
        first
      end
    end

    private

    def check(host)
      raise Refusal, "ssh: connect to host #{host} port 22: No route to host" unless on?(host)
    end

    def change(machine)
      locked { write(machine, yield(places(machine) || [])) }
    end

    def write(machine, hosts)
      File.write("#{file(machine)}.new", hosts.join("\n"))
      File.rename("#{file(machine)}.new", file(machine))
    end

    def note(text)
      File.write(File.join(@folder, 'doubles'), "#{Time.now.utc.strftime('%F %T')} #{text}\n", mode: 'a')
    end

    def locked
      File.open(File.join(@folder, 'lock'), File::RDWR | File::CREAT, 0o600) do |lock|
        lock.flock(File::LOCK_EX)
        yield
      end
    end

    def file(machine)
      File.join(@folder, 'machines', machine.to_s)
    end

    def off(host)
      File.join(@folder, 'off', host)
    end
  end
end
