module Operations
  # Tells which driver scripts are safe to run a second time. `remotes` can replace any script, and a patch can miss a new release.
  module Guards
    REMOTES = '/var/lib/one/remotes'.freeze
    PACKAGED_REMOTES = '/usr/share/opennebula-kubernetes/remotes'.freeze
    CHANGED_REMOTES = '/usr/share/opennebula-kubernetes/changed'.freeze
    # Has a line "NAME FILE" for each patch that was waived.
    MISMATCHES = '/usr/share/opennebula-kubernetes/mismatches'.freeze
    SSH_MOVE = 'tm/ssh/mv'.freeze
    # Packaged drivers that have none of our patches.
    UNREVIEWED = %w[tm/netapp tm/purefa].freeze
    # What the patches add to a script that is unsafe as packaged.
    GUARD = %r{/drivers/main\.rb|/checkpoint\.sh|# repeat-guard}

    private

    # @param drivers [Array<String>] such as "tm/local"
    # @param actions [Array<String>] their variants, such as "mvds.ssh", are included
    # @return [String, nil] the first driver or script that isn't known to be safe
    def find_unguarded(drivers, actions)
      custom_driver = drivers.find { |driver| UNREVIEWED.include?(driver) || !File.directory?("#{PACKAGED_REMOTES}/#{driver}") }
      return custom_driver if custom_driver

      patterns = drivers.product(actions).map { |driver, action| "#{driver}/#{action}{,.*}" }
      Dir.glob(patterns, base: REMOTES).find { |script| !guarded?(script) }
    end

    def guarded?(script)
      text = File.binread("#{REMOTES}/#{script}")
      return false if calls_ssh_move?(script, text) && !guarded?(SSH_MOVE)
      return true if text.match?(GUARD)

      list_safe_versions(script).any? { |safe| safe.rstrip == text.rstrip }
    end

    # The LVM drivers leave the VM's directory to the ssh driver.
    def calls_ssh_move?(script, text) = script != SSH_MOVE && text.include?('/../ssh/mv')

    # The image's other patches leave a script safe to repeat. They change a symlink's target.
    def list_safe_versions(script)
      return [] unless File.file?("#{PACKAGED_REMOTES}/#{script}")

      name = File.realpath("#{PACKAGED_REMOTES}/#{script}").delete_prefix("#{File.realpath(PACKAGED_REMOTES)}/")
      versions = ["#{PACKAGED_REMOTES}/#{name}", "#{CHANGED_REMOTES}/#{name}"].select { |file| File.file?(file) }.map { |file| File.binread(file) }
      versions.any?(GUARD) || File.read(MISMATCHES).split.include?(name) ? [] : versions
    end
  end
end
