require '/usr/local/lib/opennebula-kubernetes/imports/download'

class Proofs
  # The guards of the datastore and marketplace drivers.
  module Imports
    def prove_import_request = [import(create_disk('plain')), import(create_disk('special~name'))]
    def prove_import_download = [import(create_disk('whole')), import(create_disk('overlay', *OVERLAY))]

    def prove_import_conversion
      nested = "#{create_directory}/nested"
      system('qemu-img', 'convert', '-f', 'raw', '-O', 'qcow2', create_disk('inner'), nested, exception: true)
      [import(create_disk('convertible'), converting_datastore), import(nested, converting_datastore)]
    end

    # oned's request for the size would be refused first, so this runs the script itself.
    def prove_import_local_file
      [create_disk('local'), create_disk('linked', '-o', "data_file=#{create_directory}/canary")].map do |file|
        datastore = @oneadmin.call('one.datastore.info', converting_datastore)
        run_driver('datastore/fs/cp', "<IMAGE><PATH>#{file}</PATH></IMAGE>#{datastore}").success?
      end
    end

    def prove_import_arrays
      outputs = %w[fs netapp purefa].map { |driver| run_driver("datastore/#{driver}/stat", '').output.include?('Use another datastore') }
      [!outputs.first, !outputs.drop(1).all?]
    end

    # The request for the size is the last one.
    def prove_import_size
      paths = []
      size_request = nil
      port = serve { |client| answer_download(client, paths, size_request) }
      is_measured = measure("http://127.0.0.1:#{port}/disk")
      size_request = paths.size * 2
      measure("http://127.0.0.1:#{port}/disk")
      [is_measured, paths.include?('/canary')]
    end

    def prove_import_ceph_archive
      directory = create_directory
      File.write("#{directory}/disk.0.rbd2", 'canary')
      system('tar', '-czf', 'archive', 'disk.0.rbd2', chdir: directory, exception: true)
      settings = "<BRIDGE_LIST>host</BRIDGE_LIST><SAFE_DIRS>/var/tmp</SAFE_DIRS><STAGING_DIR>#{directory}</STAGING_DIR>"
      [create_disk('volume'), "#{directory}/archive"].map do |file|
        request = "<IMAGE><PATH>#{file}</PATH></IMAGE><DATASTORE><BASE_PATH>#{create_directory}</BASE_PATH><TEMPLATE>#{settings}</TEMPLATE></DATASTORE>"
        run_driver('datastore/ceph/cp', request, programs: { rbd: '' }).success?
      end
    end

    private

    def answer_download(client, paths, redirected_request)
      paths << client.gets("\r\n\r\n").split[1]
      status = paths.size == redirected_request ? "302 Found\r\nLocation: /canary" : '200 OK'
      client.write("HTTP/1.1 #{status}\r\nConnection: close\r\nContent-Length: 4096\r\n\r\n", "\0" * 4096)
    end

    def measure(url)
      FileUtils.mkdir_p(::Imports::Download::OFFERS)
      FileUtils.touch(::Imports::Download.locate_offer(url))
      run_driver('datastore/fs/stat', "<IMAGE><PATH>#{url}</PATH></IMAGE>").success?
    end

    def converting_datastore
      @converting_datastore ||= create(@oneadmin, 'datastore', 'NAME=raw DS_MAD=fs TM_MAD=shared DRIVER=raw SAFE_DIRS=/var/tmp', -1).tap do |id|
        @oneadmin.call('one.datastore.chmod', id, *[1] * 7, 0, 0)
      end
    end

    def run_driver(name, content, **options) = run(name, 0, input: encode_request(content), **options)

    # @return [Boolean] true if the member's image becomes READY
    def import(file, datastore = 1)
      id = create(@member, 'image', %(NAME=#{File.basename(file).delete('~')} PATH="#{file}"), datastore, false)
      await { read('image', id, 'STATE[. != 4]') } == '1'
    rescue Oned::Refused
      false
    end
  end
end
