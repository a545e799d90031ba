module Operations
  # Tells which driver scripts are safe to run a second time. `remotes` can replace any script, and a patch can miss a new release.
  module Guards
    REMOTES = '/var/lib/one/remotes'.freeze
    PACKAGED_REMOTES = '/usr/share/opennebula-kubernetes/remotes'.freeze
    SSH_MOVE = 'tm/ssh/mv'.freeze
    # The scripts that are unsafe as packaged, and what their patches add to each.
    TARGETS = Dir["#{__dir__}/../configuration/patches/{transfer,kvm}-*.sed"].flat_map { |patch| File.foreach(patch).first.delete('?').split.drop(2) }.freeze
    GUARD = %r{/drivers/main\.rb|/checkpoint\.sh|# repeat-guard}

    private

    # @param drivers [Array<String>] such as "tm/local"
    # @param actions [Array<String>] their variants, such as "mvds.ssh", are included
    # @return [String, nil] the first driver or script that isn't known to be safe
    def find_unguarded(drivers, actions)
      custom_driver = drivers.find { |driver| !File.directory?("#{PACKAGED_REMOTES}/#{driver}") }
      return custom_driver if custom_driver

      patterns = drivers.product(actions).map { |driver, action| "#{driver}/#{action}{,.*}" }
      Dir.glob(patterns, base: REMOTES).find { |script| !guarded?(script) }
    end

    def guarded?(script)
      text = File.binread("#{REMOTES}/#{script}")
      return false if calls_ssh_move?(script, text) && !guarded?(SSH_MOVE)
      return text.match?(GUARD) if needs_patch?(script)

      as_packaged?(script, text)
    end

    # The LVM drivers leave the VM's directory to the ssh driver.
    def calls_ssh_move?(script, text) = script != SSH_MOVE && text.include?('/../ssh/mv')

    def needs_patch?(script) = TARGETS.any? { |pattern| File.fnmatch?(pattern, script) }

    def as_packaged?(script, text)
      packaged = "#{PACKAGED_REMOTES}/#{script}"
      File.file?(packaged) && text == File.binread(packaged)
    end
  end
end
