module VmBackup
  # Runs on a hypervisor after check/probe.rb. The request has the folders of machines with the numbers of their disks ("room"). For each it says
  # how many bytes these disks take, on which file system the folder is, and how many bytes are free there. Copies may go to another folder ("base").
  class RoomProbe < Check::Probe
    def rooms
      @request['room'].map { |place, numbers, images| [place, bytes(place, numbers) + rbd_bytes(images), *free(place)] }
    end

    private

    def bytes(place, numbers)
      files = numbers.map { |number| chain("#{@base}/#{place}/disk.#{number}").first }.flatten.uniq
      files.map { |file| File.stat(file).blocks * 512 }.sum
    end

    # Bytes that the exports of these RBD images take. Unlike `rbd du`, `rbd diff` includes the data that a clone shares with its parent.
    def rbd_bytes(images)
      extents = images.flat_map { |image, *login| JSON.parse(output('rbd', *login, 'diff', '--whole-object', '--format', 'json', image) || '[]') }
      extents.select { |extent| extent['exists'].to_s == 'true' }.sum { |extent| extent['length'] } * @request['rbd_copies']
    end

    def free(place)
      source, _, bytes = output('df', '--output=source,avail', '-B1', @request['base'] || "#{@base}/#{place}").to_s.lines.last.to_s.strip.rpartition(' ')
      [source.strip, bytes.to_i]
    end
  end
end

Encoding.default_external = Encoding::UTF_8
puts JSON.generate(room: VmBackup::RoomProbe.new(JSON.parse(DATA.read), ARGV.first.to_s).rooms)
