require_relative '../check/abandoned_allocations'
require_relative '../runtime/commands'
require_relative '../runtime/lock'
require_relative 'planner'
require_relative 'request'
require_relative 'runner'
require_relative 'throttled_cloud'

module SiteRestore
  # Restores many VMs at once, after their site was lost or for a drill. Each command reads a Request from stdin.
  class Task < Commands
    PORT = 2633
    API_TIMEOUT_SECONDS = 240
    ONED_RESTART_SECONDS = 600
    # The exit code that makes the Job connect again (EX_TEMPFAIL).
    TRY_AGAIN = 75
    # The first file exists if the front-end has several replicas, and the second only in the leader's pod.
    LEADER_FILE = '/run/one/leader'.freeze

    def initialize(cloud = ThrottledCloud.new(Oned.new(port: PORT, timeout: API_TIMEOUT_SECONDS), patience: ONED_RESTART_SECONDS))
      super()
      @cloud = cloud
    end

    command 'plan', 'prints what a restore would do, as JSON'
    def plan
      Planner.with_plan(@cloud, read_request, &:describe)
    end

    command 'run', 'restores the VMs or resumes an interrupted restore, and prints events as JSON',
            '--attached' => 'exits when stdin closes or this pod is no longer the leader'
    def run(attached: false)
      request = read_request
      unless request.site_lost? || request.isolated
        raise Problem, 'the VMs may still be running at the first site. Make sure that its hosts are off and stay off, then add --site-lost'
      end

      watch_caller_and_leadership if attached
      with_scratch(request) { |scratch| Planner.with_plan(@cloud, request) { |plan| Runner.new(@cloud, plan, scratch, $stdout).run } }
      nil
    rescue Problem => e
      raise unless Outage.cause_of?(e)

      interrupt("oned is unavailable: #{e.message}")
    end

    command 'cleanup', 'deletes the VMs, images and networks of an isolated restore'
    def cleanup
      request = read_request
      raise Problem, 'only an isolated restore can be cleaned up. Specify its name with --isolated' unless request.isolated

      with_scratch(request) { Isolation.new(@cloud, request.isolated).clean_up }
    rescue Cloud::Silence => e
      raise Problem, "oned didn't respond (#{e.message}). Run the cleanup again"
    end

    private

    def read_request
      Request.parse($stdin.gets)
    end

    # Stops an earlier run of the same restore, whose connection may have broken unnoticed, cleans up after it, and yields an empty directory for disks.
    def with_scratch(request)
      name = ['site-restore', *request.isolated].join('-')
      scratch = "#{VmBackup::Plan::SCRATCH}/#{name}"
      Lock.take_over(name, 'stopping an earlier run of this restore') do
        FileUtils.rm_rf(scratch)
        FileUtils.mkdir_p(scratch, mode: 0o700)
        release_abandoned_allocations(Inventory.new(@cloud, request.isolated))
        yield scratch
      ensure
        FileUtils.rm_rf(scratch)
      end
    end

    # A restore allocates a VM only after staging its images.
    def release_abandoned_allocations(inventory)
      return if inventory.staged_images.empty?

      allocations = Check::AbandonedAllocations.new(@cloud)
      holders = { networks: allocations.list_lease_holders, images: inventory.staged_images.to_h { |image| [image.id, image.vm_ids] } }
      abandoned = ->(objects) { objects.transform_values { |ids| ids.select { |id| inventory.abandoned?(id) } }.reject { |_, ids| ids.empty? } }
      allocations.release(**holders.transform_values(&abandoned))
    end

    def watch_caller_and_leadership
      follower = -> { File.exist?(Cloud::MEMBERS_FILE) && !File.exist?(LEADER_FILE) }
      interrupt("this pod isn't the leader") if follower.call
      Thread.new { interrupt('the Job has disconnected') if $stdin.read }
      Thread.new do
        sleep 0.5 until follower.call
        interrupt('this pod is no longer the leader')
      end
    end

    # Also stops the restic processes, which are in the process group that Lock.take_over has created.
    def interrupt(reason)
      warn "interrupted: #{reason}"
    ensure
      trap('TERM', 'IGNORE')
      Process.kill('TERM', 0) if Process.getpgrp == Process.pid
      exit!(TRY_AGAIN)
    end
  end
end
