class Proofs
  # The guards of the datastore and marketplace drivers.
  module Imports
    FILES = '/var/tmp/proofs'.freeze
    OVERLAY = %w[-u -F raw -b /var/tmp/canary].freeze

    def prove_import_request = [import(create_disk('plain')), import(create_disk('special~name'))]
    def prove_import_download = [import(create_disk('whole')), import(create_disk('overlay', *OVERLAY))]

    def prove_import_conversion
      nested = "#{FILES}/nested"
      system('qemu-img', 'convert', '-f', 'raw', '-O', 'qcow2', create_disk('inner'), nested, exception: true)
      [import(create_disk('convertible'), converting_datastore), import(nested, converting_datastore)]
    end

    # oned's request for the size would be refused first, so this runs the script itself.
    def prove_import_local_file
      results = [create_disk('local'), create_disk('linked', '-o', "data_file=#{FILES}/canary")].map do |file|
        datastore = @oneadmin.call('one.datastore.info', converting_datastore)
        run_driver('datastore/fs/cp', "<IMAGE><PATH>#{file}</PATH></IMAGE>#{datastore}")
      end
      results.map(&:last).map(&:success?)
    end

    def prove_import_arrays
      outputs = %w[fs netapp purefa].map { |driver| run_driver("datastore/#{driver}/stat", '').first.include?('Use another datastore') }
      [!outputs.first, !outputs.drop(1).all?]
    end

    def prove_backup_seal
      id = create(@oneadmin, 'datastore', 'NAME=backups TYPE=BACKUP_DS DS_MAD=restic TM_MAD=- RESTIC_SFTP_SERVER=host RESTIC_PASSWORD=canary', -1)
      require '/usr/local/lib/opennebula-kubernetes/runtime/seal'
      read_secret = -> { @oneadmin.document('one.datastore.info', id, true).at_xpath('//RESTIC_PASSWORD').text }
      is_sealed = within(TIMEOUT_SECONDS, every: 0.1) { read_secret.call != 'canary' }
      [Seal.open(read_secret.call) == 'canary', !is_sealed]
    end

    private

    def create_disk(name, *options)
      FileUtils.mkdir_p(FILES)
      "#{FILES}/#{name}".tap { |file| system('qemu-img', 'create', '-q', '-f', 'qcow2', *options, file, '1M', exception: true) }
    end

    def converting_datastore
      @converting_datastore ||= create(@oneadmin, 'datastore', 'NAME=raw DS_MAD=fs TM_MAD=shared DRIVER=raw SAFE_DIRS=/var/tmp', -1).tap do |id|
        @oneadmin.call('one.datastore.chmod', id, *[1] * 7, 0, 0)
      end
    end

    def run_driver(name, content)
      Open3.capture2e("#{REMOTES}/#{name}", '0', stdin_data: ["<DS_DRIVER_ACTION_DATA>#{content}</DS_DRIVER_ACTION_DATA>"].pack('m0'))
    end

    # @return [Boolean] true if the member's image becomes READY
    def import(file, datastore = 1)
      id = create(@member, 'image', %(NAME=#{File.basename(file).delete('~')} PATH="#{file}"), datastore, false)
      await { read('image', id, 'STATE[. != 4]') } == '1'
    rescue Oned::Refused
      false
    end
  end
end
