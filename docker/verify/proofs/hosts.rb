class Proofs
  # The guards against what a host sends, and those of the drivers that run on a host.
  module Hosts
    def prove_host_bridge_image
      [[], OVERLAY].map do |options|
        image = "<SOURCE_BRIDGE_LIST>host</SOURCE_BRIDGE_LIST><IMAGE><PATH>#{create_disk('source', *options)}</PATH></IMAGE>"
        run('datastore/fs/clone', 0, input: encode_request("#{image}<DATASTORE><BASE_PATH>#{create_directory}</BASE_PATH></DATASTORE>")).success?
      end
    end

    def prove_host_cache
      %w[NO YES].map do |is_enabled|
        @oneadmin.call('one.datastore.update', Integer(read('vm', hosted_vm, 'TEMPLATE/DISK/DATASTORE_ID')), "CACHE_ENABLE=#{is_enabled}", 1)
        contact = "#{create_directory}/contact"
        run('tm/local/clone', "front-end:#{create_disk('source')}", "host:#{create_directory}/0/1/disk.0", hosted_vm, 1, host: "cat >#{contact}")
        File.exist?(contact)
      end
    end

    def prove_host_forward_lvm
      script = 'puts MAD.run("host", "true").stdout'
      options = run_ruby('./datastore/lvm', "require 'CommandManager'; #{script}", host: 'cat >/dev/null; echo "$*"').output
      [options.include?('ForwardAgent=yes'), !options.include?('ControlPath=none')]
    end

    def prove_host_reply
      request = encode_request('<IMAGE><SOURCE>/dev/null</SOURCE></IMAGE><DATASTORE><TEMPLATE><BRIDGE_LIST>host</BRIDGE_LIST></TEMPLATE></DATASTORE>')
      output = run('datastore/fs/export', 0, input: request, host: 'ssh "$@"; echo "<CANARY/>"').output
      %w[<MD5> <CANARY/>].map { |element| output.include?(element) }
    end

    def prove_host_saved_disk
      [[], OVERLAY].map do |options|
        run('tm/local/cpds', "host:#{create_disk('disk.0', *options)}", "/var/lib/one/datastores/1/#{'0' * 32}", -1, hosted_vm, 1).success?
      end
    end

    # A file takes the place of the volume. Wherever it has a hole, a volume would keep its earlier data.
    def prove_lvm_clear_volume
      directory = create_directory
      FileUtils.mkdir_p(["#{directory}/vg-one-0", "#{directory}/1"])
      File.open("#{directory}/1/image", 'w') { |file| file.pwrite('end', (1 << 20) - 3) }
      run('tm/fs_lvm_ssh/clone', "front-end:#{directory}/1/image", "host:#{directory}/0/#{hosted_vm}/disk.0", hosted_vm, 1,
          host: "sed s,/dev/vg-,#{directory}/vg-,g | bash", programs: { sudo: 'echo 0' })
      volume = "#{directory}/vg-one-0/lv-one-#{hosted_vm}-0"
      [FileUtils.identical?(volume, "#{directory}/1/image"), File.stat(volume).blocks * 512 < 1 << 20]
    end

    # The stand-in of setsid keeps the relay from listening on its fixed port.
    def prove_tproxy_relay
      script = <<~RUBY
        CONF[:tproxy] = [{ service_port: 5030, remote_addr: '192.0.2.1', remote_port: 5030, encrypted: true }]
        VNMMAD::TProxy.setup_tproxy({ bridge: 'proof' }, :up)
      RUBY
      rules = "#{create_directory}/rules"
      run_ruby('./vnm/vnmmad', script, programs: { sudo: "[[ $* != *nft* ]] || cat >>#{rules}", setsid: '', pkill: '', ip: '' })
      ['5030 : 127.0.0.1', '192.0.2.1'].map { |target| File.read(rules).include?(target) }
    end

    private

    def hosted_vm = @hosted_vm ||= create_held_vm('hosted', 'TM_MAD=local')
  end
end
