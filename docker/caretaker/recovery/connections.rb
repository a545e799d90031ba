require 'fileutils'
require_relative '../runtime/clock'
require_relative '../runtime/command'

module Recovery
  # Connections of OpenNebula's drivers to a dead host. A driver that was about to start a virtual machine there would do so as soon as
  # the host is on again, while the machine runs elsewhere. They end in the container of oned, by the script of the same name.
  class Connections
    include Clock

    FOLDER = '/run/one/dead'.freeze
    # Seconds for which one order counts, so that a host is reached again when its recovery was interrupted.
    LONGEST = 5
    # Seconds for the first answer.
    PATIENCE, PAUSE = 5, 0.05

    def initialize(host)
      @host, @folder = host, File.join(FOLDER, host)
    end

    # Ends the one that drivers share. They would go on with it when the host is on again, and wait for half a minute.
    def end_shared
      Command.run('ssh', '-O', 'exit', @host)
    end

    # Ends them for the next seconds, and new ones too. False if nobody says that the present ones have ended.
    def refuse
      FileUtils.mkdir_p(@folder)
      order = ((Time.now.to_f + LONGEST) * 1_000_000).to_i
      File.write("#{@folder}/until.new", "#{order}\n")
      File.rename("#{@folder}/until.new", "#{@folder}/until")
      @first ||= order
      within(PATIENCE, every: PAUSE) { ended? } || complain
    end

    # Drivers may reach the host again.
    def allow
      FileUtils.rm_rf(@folder)
    end

    private

    def complain
      puts "#{@host}: OpenNebula's connections to the host can't be closed, so VMs that were starting on it are delayed" unless @complained
      @complained = true
      false
    end

    def ended?
      File.read("#{@folder}/ended").to_i >= @first
    rescue Errno::ENOENT
      false
    end
  end
end
