require_relative 'rule'

module Check
  # Makes one finding of many that ask for the same decision.
  class Summary
    UNITS = %w[bytes KiB MiB GiB TiB PiB].freeze
    # Steps that somebody reads.
    SHOWN = 20

    # RESTORED is why the database may lack something, or nil.
    def initialize(owners, restored)
      @owners, @restored = owners, restored
    end

    def of(findings)
      unused, others = findings.partition { |finding| finding.kind == 'unused-disks' }
      folders, volumes = unused.map(&:place).partition { |item| item.kind == :folder }
      [*others, (disks(folders) if folders.any?), (storage(volumes) if volumes.any?)].compact
    end

    # "310 GiB"
    def self.size(bytes)
      power = [UNITS.size - 1, bytes.zero? ? 0 : Math.log(bytes, 1024).floor].min
      "#{(bytes / 1024.0**power).round} #{UNITS[power]}"
    end

    private

    def disks(items)
      oldest = items.filter_map(&:day).min
      age = oldest && "#{', the oldest' if items.sum(&:disks) > 1} since #{Time.at(oldest).utc.strftime('%-d %B %Y')}"
      ours, left = sorted(items)
      unused('unused-disks', items, '', "#{age}.", [*(moved(ours, left.any?) if ours.any?), *left].join(' '), steps(ours), ours)
    end

    # Those that are ours, and sentences about the others.
    def sorted(items)
      ours, others = items.group_by { |item| @owners.doubt(item) }.partition { |doubt, _| doubt.nil? }
      [ours.flat_map(&:last), others.map { |doubt, all| "Leave these disks in place, because #{doubt}: #{places(all.sort_by(&:place))}." }]
    end

    def moved(items, partly)
      "`#{Rule::COMMAND} --repair` moves #{partly ? "#{items.sum(&:disks)} of them" : 'them'} to dated directories in the same datastores. " \
        'Delete those directories once you are sure that the disks aren\'t needed.'
    end

    # oneadmin may not rename volumes, and another cloud may have its images in the same pool.
    def storage(items)
      ours, left = sorted(items)
      advice = "If no other cloud uses these volumes, rename them with `lvrename` or `rbd mv`, and delete them once you are sure that they aren't needed: #{places(ours)}." if ours.any?
      unused('unused-volumes', items, ' on LVM or Ceph', '.', [*advice, *left].join(' '), [])
    end

    def places(items)
      shown = items.first(SHOWN).map { |item| item.kind == :folder ? "#{item.place} on #{item.host}" : item.place }
      [*shown, *("and #{items.size - SHOWN} more" if items.size > SHOWN)].join(', ')
    end

    # After a restore, it isn't waste but what the database lacks.
    def unused(kind, items, where, age, advice, repair, place = items)
      number, bytes = items.sum(&:disks), items.sum(&:bytes)
      what = "#{number} #{number == 1 ? 'disk' : 'disks'}#{" of #{Summary.size(bytes)}" if bytes.positive?}#{where}"
      owner = @restored ? 'VM or image in OpenNebula\'s database' : 'VM'
      Finding.new(kind: @restored ? kind.sub('unused', 'unknown') : kind, hosts: items.map(&:host).uniq, bytes: bytes, place: place, repair: repair,
                  advice: advice, sentence: "#{what} #{number == 1 ? 'belongs' : 'belong'} to no #{owner}#{age}")
    end

    def steps(items)
      all = items.map { |item| "#{item.host}: move #{item.place} (#{Summary.size(item.bytes)}) to a dated directory" }
      all.size > SHOWN ? [*all.first(SHOWN), "and #{all.size - SHOWN} more"] : all
    end
  end
end
