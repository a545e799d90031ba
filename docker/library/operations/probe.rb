require 'json'
require 'open3'

module Operations
  # Runs on a host, and prints for each VM of the request what libvirt shows and which processes still work on it.
  class Probe
    # Programs that serve a running domain.
    SERVERS = /\A(?:qemu-(?:system|kvm|pr-)|kvm|swtpm|virtiofsd|passt)/
    # Milliseconds of silence after which an SSH client is gone. OpenNebula's clients send a keepalive every 10 s.
    SILENCE = 90_000

    Task = Struct.new(:pid, :name, :references)

    # @param request [Array<Hash>] each VM's `id`, `uuid` and `directories`
    # @return [Array<Hash>]
    def describe(request)
      # Processes come first: if none is left, libvirt's answer is final.
      tasks = Dir['/proc/[0-9]*'].filter_map { |path| read_task(path) }
      domains = run_virsh('list', '--name').split
      request.map do |vm|
        name = "one-#{vm['id']}"
        pattern = build_pattern(vm)
        working = tasks.select { |task| pattern.match?(task.references) }
        working.each { |task| close_dead_session(task.pid) }
        files = Dir.glob(%w[deployment.* tmp/overlay_*], base: vm['directories'].last)
        domain = domains.include?(name) ? describe_domain(name) : {}
        { processes: working.map { |task| "#{task.name} (PID #{task.pid})" }, files: files, **domain }
      end
    end

    private

    def run_virsh(*arguments)
      output, errors, status = Open3.capture3({ 'LC_ALL' => 'C' }, 'virsh', '--connect', 'qemu:///system', *arguments)
      status.success? ? output.scrub : abort(errors)
    end

    def describe_domain(name)
      state = run_virsh('domstate', '--reason', name).strip
      # libvirt has no job statistics on the target of a migration.
      return { state: 'paused', job: 'Migration' } if state == 'paused (migrating)'

      xml = run_virsh('dumpxml', name)
      job = run_virsh('domjobinfo', name)[/^Operation: *(\S.*\S)/, 1] || xml[/<mirror [^>]*job='([\w-]+)'/, 1]
      { state: state[/\w+/], job: job, devices: xml.scan(/<(?:target dev|mac address)='([^']+)'/).flatten }
    end

    def build_pattern(request)
      paths = request['directories'].map { |path| %r{/#{File.basename(File.dirname(path))}/+#{request['id']}\b} }
      Regexp.union(/\bone-#{request['id']}\b/, *request['uuid'], *paths)
    end

    def read_task(path)
      name = File.read("#{path}/comm").chomp.scrub
      return if !File.owned?(path) || SERVERS.match?(name)

      links = Dir["#{path}/{cwd,fd/*}"].map { |link| read_link(link) }
      Task.new(File.basename(path).to_i, name, [File.binread("#{path}/cmdline"), *links].join("\0"))
    rescue Errno::ENOENT, Errno::ESRCH, Errno::EACCES, Errno::EPERM
      nil
    end

    def read_link(link)
      File.readlink(link).b
    rescue Errno::ENOENT, Errno::EACCES
      ''
    end

    # A node that loses power closes no connection, so a copy from it would wait for hours. Closing the session ends only its input and output.
    def close_dead_session(pid)
      Process.kill('TERM', find_sshd(pid)) if session_dead?(pid)
    rescue SystemCallError
      # The process has exited, or has no session. If it remains, the next answer names it again.
      nil
    end

    def session_dead?(pid)
      environment = File.binread("/proc/#{pid}/environ")
      address, port = environment.match(/\bSSH_CONNECTION=(\S+) (\d+)/)&.captures
      return false unless address
      # An interactive session may just be idle.
      return false if environment.include?('SSH_TTY=')

      sockets, = Open3.capture2('ss', '-Htin', 'dst', "[#{address}]:#{port}")
      sockets[/\blastrcv:(\d+)/, 1].to_i >= SILENCE
    end

    def find_sshd(pid)
      pid = read_parent(pid) until File.read("/proc/#{pid}/comm").start_with?('sshd')
      pid
    end

    def read_parent(pid)
      File.read("/proc/#{pid}/status")[/^PPid:\s*(\d+)/, 1].to_i
    end
  end
end

puts JSON.generate(Operations::Probe.new.describe(JSON.parse(DATA.read)))
