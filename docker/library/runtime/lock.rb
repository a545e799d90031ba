# Work that one process at a time may do.
module Lock
  PAUSE = 5
  # Polite tries to end other work, before it is killed.
  TRIES = 3

  class << self
    # Runs the block when no other process holds the lock of this name. Until then, it says what it waits for.
    def hold(name, waiting)
      lock = enter(name) do |_, tries|
        puts waiting if tries == 1
        sleep PAUSE
      end
      yield
    ensure
      lock&.close
    end

    # Does the same for newer work: it ends the older work, with everything that this has started. The lock stays until
    # the process ends.
    def take_over(name, ending)
      # A signal that ends this also ends its commands, and it doesn't wait for results that are no longer needed.
      Process.setpgrp
      trap('TERM') { exit!(143) }
      @lock = enter(name) do |lock, tries|
        puts ending if tries == 1
        finish(lock, tries > TRIES ? 'KILL' : 'TERM')
        sleep 1
      end
      yield
    end

    private

    # The locked file.
    def enter(name)
      lock = File.open("/run/one/#{name}.lock", File::RDWR | File::CREAT, 0o600)
      tries = 0
      yield(lock, tries += 1) until lock.flock(File::LOCK_EX | File::LOCK_NB)
      lock.truncate(0)
      lock.pwrite("#{Process.getpgrp}\n", 0)
      lock
    end

    def finish(lock, signal)
      group = lock.pread(20, 0).to_i
      Process.kill(signal, -group) if group > 1
    rescue EOFError, Errno::ESRCH
      # The other process has just begun, or ended.
      nil
    end
  end
end
