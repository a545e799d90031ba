require_relative '../runtime/commands'
require_relative 'course'

module Proof
  # Proves that the cloud works.
  class Task < Commands
    command 'prove', 'runs a smoke test of the cloud with small temporary VMs'
    def prove
      began = Process.clock_gettime(Process::CLOCK_MONOTONIC)
      cloud = Cloud.new(Oned.new(port: 2633, timeout: 60), patience: 60)
      steps = Course.new(cloud).run
      seconds = (Process.clock_gettime(Process::CLOCK_MONOTONIC) - began).round
      { version: 1, time: Time.now.utc.strftime('%FT%TZ'), opennebula: cloud.call('system.version'), seconds: seconds, steps: steps }
    end
  end
end
