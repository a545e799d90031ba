require_relative 'rule'

module Check
  # Files that two machines write, or that one writes while others build on them.
  class Writers < Rule
    def findings
      writers = writers_by_file
      twice = writers.values.map(&:uniq).select { |all| all.size > 1 }.filter_map { |all| shared(all) }
      (twice + bases(writers)).uniq(&:id)
    end

    private

    # Machines and their hosts, by file. On shared storage, a path is one file for all hosts.
    def writers_by_file
      @picture.seen.each_with_object(Hash.new { |hash, key| hash[key] = [] }) do |id, found|
        @picture.sightings(id).each { |host, seen| seen.written&.each { |file| found[file(host, file.path)] << [id, host] unless file.gone || common?(file) } }
      end
    end

    # Its guests have a file system for that.
    def common?(file)
      @common ||= @stores.images.select(&:common).filter_map(&:file)
      @common.any? { |image| file.path.start_with?(image) }
    end

    def file(host, path)
      Uses.file(@stores, host, path)
    end

    # The same machine on two hosts has a finding of its own.
    def shared(writers)
      ids = writers.map(&:first).uniq.sort
      return if ids.one?

      conflict(ids, writers.map(&:last), "#{list(ids.map { |id| name(id) })} write to the same disk and corrupt each other's data.")
    end

    def conflict(ids, hosts, sentence)
      machines = @picture.machines.values_at(*ids).compact
      find('one-disk-twice', machines.first, hosts, sentence, 'Shut down one of the VMs now, and check the file system of the other.',
           object: ids.sort.join('-'), involved: machines)
    end

    def name(id)
      @picture.machines[id]&.name || "one-#{id}"
    end

    def bases(writers)
      @picture.machines.each_value.filter_map do |machine|
        home = @picture.home(machine) or next
        trusted = machine.disks.select(&:qcow2?).filter_map { |disk| home.disk(disk.number) }
        others = trusted.flat_map { |disk| disk.chain.drop(1) }.flat_map { |path| writers.fetch(file(machine.host_name, path), []) }
        id, host = others.find { |other, _| other != machine.id }
        next if id.nil?

        conflict([id, machine.id], [host, machine.host_name],
                 "#{name(id)} writes to a backing file of the disk of #{machine.name}, which corrupts that disk.")
      end
    end
  end
end
