require 'json'
require 'open3'
require_relative '../runtime/oned'
require_relative '../runtime/seal'
require_relative '../runtime/states'

module Status
  # Prints JSON for the CLI's support-bundle command: the state of this pod, or with the argument "cloud", OpenNebula's objects.
  # The output has secrets, which the CLI removes.
  class Diagnostics
    STATE_FILES = ['/run/one/{check.json,interrupted.json,volume-full,members,leader}',
                   '/run/one/raft/{status.json,replicas.json,blocked,diverged,unfit,unsure,older,election-hold,rollout-hold}'].freeze
    SECRET_FILES = ["#{Dir.home}/.one/{*_auth,one_key,derived_key_*}", '/etc/opennebula/{credentials/oneadmin-password,database/password}'].freeze
    MAX_OBJECTS = 5000
    # The arguments of each pool's API call, and the XPaths of the fields to print.
    POOLS = {
      host: [[], %w[ID NAME CLUSTER IM_MAD VM_MAD HOST_SHARE/*[not(*)] HOST_SHARE/DATASTORES/*[not(*)] VMS TEMPLATE]],
      datastore: [[], %w[ID NAME STATE TOTAL_MB FREE_MB CLUSTERS TEMPLATE]],
      vm: [[-2, 0, -MAX_OBJECTS, -1], %w[ID NAME STATE LCM_STATE LOCK .//HOSTNAME .//DS_ID .//ERROR .//SCHED_MESSAGE]],
      image: [[-2, 0, -MAX_OBJECTS], %w[ID NAME STATE SIZE DATASTORE_ID RUNNING_VMS TEMPLATE/ERROR]],
      zone: [[], %w[ID NAME STATE SERVER_POOL]]
    }.freeze
    STATES = { vm: MachineState::NAMES, image: %w[init ready used disabled locked error clone delete used_pers locked_used locked_used_pers],
               datastore: %w[ready disabled], zone: %w[enabled disabled], raft: %w[solo candidate follower leader] }.freeze

    def pod
      collect(files: -> { read_files(STATE_FILES) }, secrets: -> { read_files(SECRET_FILES) }, disks: -> { read_disk_usage },
              raft: -> { read_raft_state }, version: -> { connect(5).call('one.system.version') })
    end

    def cloud
      collect(POOLS.to_h { |kind, (arguments, paths)| [kind, -> { read_pool(kind, arguments, paths) }] })
    end

    private

    # Runs the readers concurrently, and reports each failure under "errors" without losing the other results.
    def collect(readers)
      require 'nokogiri'
      errors = {}
      Thread.report_on_exception = false
      threads = readers.transform_values { |reader| Thread.new { reader.call } }
      results = threads.to_h do |name, thread|
        [name, thread.value]
      rescue StandardError => e
        errors[name] = e.message.scrub
        [name, nil]
      end
      results.compact.merge(errors: errors)
    end

    def connect(timeout)
      Oned.new(port: 2633, timeout: timeout)
    end

    def read_files(patterns)
      Dir.glob(patterns).select { |path| File.file?(path) }.to_h { |path| [path, File.read(path, 1 << 22).to_s.force_encoding('UTF-8').scrub] }
    end

    # The timeout covers a datastore volume whose NFS server hangs.
    def read_disk_usage
      output, status = Open3.capture2e('timeout', '-s', 'KILL', '5', 'df', '-h', '--output=target,fstype,size,avail,pcent,ipcent',
                                       Dir.home, "#{Dir.home}/datastores", '/var/tmp', '/var/log/one', '/run')
      status.success? ? output : raise("df failed or timed out: #{output}")
    end

    def read_pool(kind, arguments, paths)
      connect(12).document("one.#{kind}pool.info", *arguments).root.elements.map do |element|
        # A pool lists a datastore's passwords encrypted, but the CLI needs the plain text to remove it from logs.
        element = connect(5).document('one.datastore.info', element.at_xpath('ID').text.to_i, true).root if kind == :datastore
        name_state(kind, convert_all(paths.flat_map { |path| element.xpath(path).to_a }))
      end
    end

    def read_raft_state
      name_state(:raft, convert(connect(5).document('one.zone.raftstatus').root))
    end

    def name_state(kind, fields)
      fields['STATE'] &&= STATES.fetch(kind)[fields['STATE'].to_i] || fields['STATE']
      fields
    end

    def convert(element)
      element.elements.empty? ? read_text(element) : convert_all(element.elements)
    end

    def read_text(element) = Seal::ATTRIBUTES.include?(element.name) ? Seal.open(element.text) : element.text

    def convert_all(elements)
      elements.group_by(&:name).transform_values { |same| same.one? ? convert(same.first) : same.map { |element| convert(element) } }
    end
  end
end

puts JSON.generate(ARGV == ['cloud'] ? Status::Diagnostics.new.cloud : Status::Diagnostics.new.pod)
