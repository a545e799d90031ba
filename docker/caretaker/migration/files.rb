require 'digest'
require 'yaml'
require_relative 'server'

module Migration
  # Finds the configuration files and drivers that differ from the packages.
  class Files
    ROOTS = ['/etc/one', "#{Server::HOME}/remotes"].freeze
    # What editors, package managers and Python leave beside a file.
    LEFTOVER = %r{(~|\.(bak|orig|pyc|swp|rpm(new|save|orig)|(dpkg|ucf)-\w+))\z|/(__pycache__|\.git)\z}
    # The most that a ConfigMap holds, and the most files that a report lists.
    MAX_BYTES = 2**20
    MAX_FILES = 5000

    def initialize(version)
      @version = Gem::Version.new(version)
      @digests = read_dpkg.merge(read_rpm).select { |path, _| path.start_with?(*ROOTS) }
      raise Failure, "OpenNebula isn't installed from packages, so its changes can't be found." if @digests.empty?
    end

    # Returns the changed, added and deleted files.
    def list_changes
      changed = ROOTS.flat_map { |root| walk(root, []) }.reject { |path| packaged?(path) }
      raise Failure, "more than #{MAX_FILES} files in #{ROOTS.join(' and ')} differ from the packages. Move the unused ones away." if changed.size > MAX_FILES

      deleted = @digests.select { |path, digest| digest && !File.exist?(path) }.keys
      changed.map { |path| describe(path) } + deleted.map { |path| { path: path, state: 'deleted' } }
    end

    private

    # Directories and links have no digest.
    def read_dpkg
      digests = {}
      Dir.glob('/var/lib/dpkg/info/opennebula*.list') { |list| File.foreach(list) { |line| digests[line.chomp] = nil } }
      Dir.glob('/var/lib/dpkg/info/opennebula*.md5sums') { |list| File.read(list).scan(/^(\h{32})  (.+)$/) { |digest, path| digests["/#{path}"] = digest } }
      Server.query('dpkg-query', '-W', '-f=${Conffiles}\n', 'opennebula*').scan(/^ (.+) (\h{32})$/) { |path, digest| digests[path] = digest }
      digests
    end

    def read_rpm
      # The fields are the path, size, time, digest and mode.
      digests = Server.query('rpm', '-qa', '--dump', 'opennebula*').scan(/^(.+?) \d+ \d+ (\h{32,64}) \d+ /).to_h
      digests.transform_values { |digest| digest unless digest.match?(/\A0+\z/) }
    end

    # Follows the administrator's links, because the inputs can describe only files.
    def walk(path, parents)
      return [] if LEFTOVER.match?(path) || packaged_link?(path)
      return [path] unless File.directory?(path) && File.readable?(path)

      real = File.realpath(path)
      return [] if parents.include?(real)

      Dir.children(path).sort.flat_map { |name| walk("#{path}/#{name}", parents + [real]) }
    end

    def packaged_link?(path)
      return false if ROOTS.include?(path)

      File.symlink?(path) && @digests.key?(path) && @digests[path].nil?
    end

    def packaged?(path)
      digest = @digests[path]
      return false unless digest && readable?(path)

      algorithm = digest.size == 32 ? Digest::MD5 : Digest::SHA256
      algorithm.file(path).hexdigest == digest
    end

    def readable?(path)
      File.file?(path) && File.readable?(path)
    end

    def describe(path)
      file = { path: path.scrub, state: @digests[path] ? 'changed' : 'added' }
      return file unless readable?(path) && File.size(path) <= MAX_BYTES

      original = read_original(path) if @digests[path]
      file.merge(content: [File.binread(path)].pack('m0'), original: original, executable: File.executable?(path))
    end

    # The packages keep a copy of some files. Since 7.0, onecfg's data has all configuration files.
    def read_original(path)
      copy = "/usr/share/one/conf/#{path.sub('/etc/one/', '')}"
      return File.read(copy).scrub if File.file?(copy)

      @originals ||= read_originals
      @originals[path]
    end

    def read_originals
      versions = Dir.glob('/usr/share/one/onecfg/migrators/*_to_*.yaml').map { |file| [Gem::Version.new(file[/_to_([\d.]+)\.yaml\z/, 1]), file] }
      version, file = versions.select { |other, _| other <= @version }.max
      return {} unless version && version.segments.first(2) == @version.segments.first(2)

      # The file has Ruby symbols, and the options of safe_load that allow them differ between Ruby versions.
      patches = YAML.parse_file(file).root.children.each_slice(2).find { |key, _| key.value == 'patches' }.last
      patches.children.each_slice(2).each_with_object({}) do |(name, fields), originals|
        content = fields.children.each_slice(2).find { |key, _| key.value == 'content' }
        originals[name.value] = content.last.value if content
      end
    end
  end
end
