require 'open3'

module Operations
  # Tells which driver scripts are safe to run a second time. `remotes` can replace any script, and a patch can miss a new release.
  module Guards
    REMOTES = '/var/lib/one/remotes'.freeze
    PACKAGED_REMOTES = '/usr/share/opennebula-kubernetes/remotes'.freeze
    SSH_MOVE = 'tm/ssh/mv'.freeze
    # The targets of each patch.
    PATCHES = Dir["#{__dir__}/../configuration/patches/*.sed"].to_h { |patch| [patch, File.foreach(patch).first.delete('?').split.drop(2)] }.freeze
    # The patches for scripts that are unsafe as packaged, and what they add to each.
    GUARDING = %r{/(?:transfer|kvm)-[^/]*\z}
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

      as_shipped?(script, text)
    end

    # The LVM drivers leave the VM's directory to the ssh driver.
    def calls_ssh_move?(script, text) = script != SSH_MOVE && text.include?('/../ssh/mv')

    def list_patches(script) = PATCHES.select { |_, targets| targets.any? { |pattern| File.fnmatch?(pattern, script) } }.keys
    def needs_patch?(script) = list_patches(script).any?(GUARDING)

    # The image's other patches leave a script safe to repeat. They change a symlink's target.
    def as_shipped?(script, text)
      return false unless File.file?("#{PACKAGED_REMOTES}/#{script}")

      file = File.realpath("#{PACKAGED_REMOTES}/#{script}")
      packaged = File.binread(file)
      patches = list_patches(file.delete_prefix("#{File.realpath(PACKAGED_REMOTES)}/"))
      patched = patches.reduce(packaged) { |source, patch| Open3.capture2('sed', '-Ef', patch, stdin_data: source, binmode: true).first }
      [packaged, patched].map(&:rstrip).include?(text.rstrip)
    end
  end
end
