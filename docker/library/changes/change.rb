require 'fileutils'
require 'open3'
require 'yaml'

module Changes
  LIBRARY = File.expand_path('..', __dir__)

  # Where the build finds OpenNebula's files. The drivers stay as packaged in `remotes`, and `changed` gets those that differ. The other
  # files are below `root`, and are changed in place.
  Tree = Struct.new(:remotes, :changed, :root) do
    # @return [Gem::Version] for a beta such as 7.5.80, the release that it leads to
    def release
      major, minor, patch = File.read("#{remotes}/VERSION").split('.').map(&:to_i)
      Gem::Version.new((minor.odd? ? [major, minor + 1] : [major, minor, patch]).join('.'))
    end

    def locate_packaged(name) = name.start_with?('/') ? root + name : "#{remotes}/#{name}"
    def locate_changed(name) = name.start_with?('/') ? root + name : "#{changed}/#{name}"
    def read(name) = File.binread([locate_changed(name), locate_packaged(name)].find { |file| File.file?(file) })

    # @return [Array<String>] the names of the files that match
    def find(pattern)
      prefix = locate_packaged(pattern).delete_suffix(pattern)
      Dir.glob(prefix + pattern).map { |file| file.delete_prefix(prefix) }
    end

    # The file belongs to root, and a pod reads it as oneadmin.
    def write(name, text, executable:)
      file = locate_changed(name)
      FileUtils.mkdir_p(File.dirname(file))
      File.binwrite(file, text)
      File.chmod(executable ? 0o755 : 0o644, file)
    end
  end

  # An entry of list.yaml.
  class Change
    # A target for which a change has no effect.
    Mismatch = Struct.new(:change, :file, :problem)

    # @return [Array<Change>]
    def self.list = YAML.safe_load_file("#{__dir__}/list.yaml").map { |entry| new(entry) }

    # @param entry [Hash{String => Object}]
    def initialize(entry)
      @entry = entry
    end

    def name = @entry.fetch('name')
    def kind = @entry.fetch('kind')
    def proof = @entry['proof']

    # @param tree [Tree]
    # @return [Boolean]
    def needed?(tree) = allows?(@entry['releases'], tree)

    # @param tree [Tree]
    # @return [Array<Mismatch>]
    def apply(tree)
      install(tree, @entry['replaces']) if @entry.key?('replaces')
      list_targets(tree).flat_map do |target|
        # An added file needs only its directory.
        files = @entry['by'] == 'file' ? tree.find(File.dirname(target)).map { target } : tree.find(target)
        next Mismatch.new(self, target, :missing) if files.empty?

        files.reject { |file| change_file(tree, file, target) }.map { |file| Mismatch.new(self, file, :unmatched) }
      end
    end

    private

    def allows?(releases, tree) = Gem::Requirement.new(releases.to_s.split(',')).satisfied_by?(tree.release)

    def list_targets(tree)
      targets = @entry.fetch('targets', []).map { |target| target.split(' ', 2) }
      targets.select { |_, releases| allows?(releases, tree) }.flat_map { |pattern, _| expand_braces(pattern) }
    end

    # Unlike the matches of a wildcard, each alternative must exist.
    def expand_braces(pattern)
      match = /\{(.*?)\}/.match(pattern) or return [pattern]
      match[1].split(',').flat_map { |alternative| expand_braces(match.pre_match + alternative + match.post_match) }
    end

    def change_file(tree, file, target)
      case @entry.fetch('by')
      when 'patch' then covered_otherwise?(tree, file, target) || patch(tree, file)
      when 'file' then install(tree, file)
      else @entry.fetch('needs', []).all? { |text| tree.read(file).include?(text) }
      end
    end

    # The target of a symlink is listed too. A wildcard also matches the Bash stubs of drivers that don't support the action.
    def covered_otherwise?(tree, file, target)
      packaged = tree.locate_packaged(file)
      File.symlink?(packaged) || File.symlink?(File.dirname(packaged)) || (target.include?('*') && !ruby?(file, tree.read(file)))
    end

    def install(tree, file)
      text = File.binread("#{LIBRARY}/#{@entry.fetch('code')}")
      tree.write(file, text, executable: text.start_with?('#!'))
    end

    # Makes all edits, or none.
    def patch(tree, file)
      script = "#{__dir__}/patches/#{name}.sed"
      original = tree.read(file)
      patched, status = Open3.capture2('sed', '-Ef', script, stdin_data: original, binmode: true)
      return false unless status.success? && patched.rstrip != original.rstrip && complete?(script, patched) && valid?(file, patched)

      tree.write(file, patched, executable: File.executable?(tree.locate_packaged(file)))
    end

    def complete?(script, text)
      File.read(script).scan(/^# (Expect|Reject): (.*)$/).all? { |rule, pattern| text.match?(/#{pattern}/m) == (rule == 'Expect') }
    end

    def ruby?(file, text) = file.end_with?('.rb') || text.match?(/\A#!.*ruby/)

    def valid?(file, text)
      return Open3.capture2e('bash', '-n', stdin_data: text, binmode: true).last.success? unless ruby?(file, text)

      RubyVM::InstructionSequence.compile(text.dup.force_encoding('UTF-8'))
    rescue SyntaxError
      false
    end
  end
end
