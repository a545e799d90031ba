require 'fileutils'
require 'securerandom'
require 'socket'
require_relative '../runtime/clock'
require_relative '../runtime/cloud'
require_relative '../runtime/final_step'
require_relative '../runtime/reality'
require_relative '../runtime/states'
require_relative 'plan'

module VmBackup
  # A try to restore something. Everything that it makes has a mark until all is done, so the next try finds the remains
  # of a killed one. A restored database may have the mark of a machine that has been running for long. So a mark only counts while the
  # try has a folder, which is outside of the database.
  class Attempt
    include Clock

    MARK = 'RESTORE'.freeze
    FOLDER = '/run/one'.freeze
    # In that folder, the number of the backup's image.
    READ = 'backup'.freeze
    # There too, what to do if this is killed while a machine is off.
    OFF = 'off'.freeze
    # Seconds for OpenNebula to end its work on a machine or an image.
    PATIENCE = 120
    # Seconds after which a try in another pod counts as ended. One large disk may take days.
    A_WEEK = 7 * 86_400
    # How OpenNebula's drivers call their folders there.
    DRIVERS = /\A\h{8}(?:-\h{4}){3}-\h{12}\z/.freeze

    # Runs the block with an attempt, and deletes what that has made if it fails.
    def self.run(cloud)
      attempt = new(cloud)
      File.open(attempt.lock, File::RDWR | File::CREAT, 0o600) do |lock|
        lock.flock(File::LOCK_EX)
        attempt.folder
        yield(attempt).tap { FileUtils.rm_rf(attempt.folder) }
      rescue Exception # rubocop:disable Lint/RescueException
        attempt.undo
        raise
      ensure
        File.delete(attempt.lock)
      end
    end

    # Deletes what killed tries have left.
    def self.clean(cloud)
      clean_drivers(cloud)
      Dir["#{Plan::SCRATCH}/restore-*"].each do |folder|
        host, token, time = place(folder)
        next unless ended?(host, token, time)

        Dir["#{folder}/#{OFF}"].each { |note| warn File.read(note) }
        FileUtils.rm_rf(Dir["#{folder}/*"])
        new(cloud).delete_marked("unfinished #{host} #{token}")
        # It goes last, so that the next try goes on if this one is killed.
        FileUtils.rm_rf(folder)
      rescue Problem => e
        warn "cleanup after a killed restore failed: #{e.message}"
      end
    end

    # Deletes disks that OpenNebula has read. Its drivers leave them when they fail, and the volume of images would fill up.
    def self.clean_drivers(cloud)
      left = Dir["#{Plan::SCRATCH}/*"].select { |folder| DRIVERS.match?(File.basename(folder)) }
      FileUtils.rm_rf(left) unless left.empty? || reading?(cloud)
    end

    # True if OpenNebula reads a backup now.
    def self.reading?(cloud)
      cloud.everybodys('vm', MachineState::ACTIVE).any? { |machine| machine.at_xpath('LCM_STATE')&.text.to_i == ActiveState::RESTORE } ||
        cloud.everybodys('image').any? { |image| image.at_xpath('STATE')&.text.to_i == ImageState::LOCKED }
    end
    private_class_method :reading?

    # Numbers of the backups that tries read now, by their images. Nobody may delete these, however old they are.
    def self.in_use
      Dir["#{Plan::SCRATCH}/restore-*/#{READ}"].filter_map do |file|
        File.read(file)[/\d+/]&.to_i unless ended?(*place(File.dirname(file)))
      rescue Errno::ENOENT
        # It has just ended.
      end
    end

    def self.id(element)
      element.at_xpath('ID').text.to_i
    end

    # Host and token of a try, and when it began, by its folder.
    def self.place(folder)
      [*folder[/restore-(.+)\z/, 1].rpartition('-').values_at(0, 2), File.mtime(folder)]
    end
    private_class_method :place

    # True if the process that began at this time is gone.
    def self.ended?(host, token, time)
      return time < Time.now - A_WEEK if host != Socket.gethostname

      File.open("#{FOLDER}/restore-#{token}.lock") { |lock| lock.flock(File::LOCK_EX | File::LOCK_NB) }
    rescue Errno::ENOENT
      true
    end
    private_class_method :ended?

    def initialize(cloud)
      @cloud, @token = cloud, SecureRandom.hex(8)
      @images, @machine = [], nil
    end

    def lock
      "#{FOLDER}/restore-#{@token}.lock"
    end

    def mark
      { MARK => "unfinished #{Socket.gethostname} #{@token}" }
    end

    # A folder for disks on their way.
    def folder
      "#{Plan::SCRATCH}/restore-#{Socket.gethostname}-#{@token}".tap { |path| FileUtils.mkdir_p(path, mode: 0o700) }
    end

    # Notes the backup that is being read.
    def read(backup)
      File.write("#{folder}/#{READ}", backup.image)
    end

    # Notes that a machine is off, and would run.
    def switched_off(machine)
      File.write("#{folder}/#{OFF}", "#{machine} was powered off for an in-place restore that was killed: if it is still powered off, start it with `onevm resume #{machine.id}`")
    end

    # Notes an image that was made. A copy that somebody makes of it has another number.
    def image(id)
      @images << id
      @cloud.update('image', id, MARK => "#{mark[MARK]} #{id}")
      id
    rescue Cloud::Refusal
      # Without its number, the mark counts too.
      id
    end

    # Notes the machine that was made.
    def machine(id)
      @machine = id
    end

    # From now on, everything stays. ORIGIN is a text for users. The block may give other marks for an object's number.
    def finish(origin)
      others = ->(id) { block_given? ? yield(id) : {} }
      @images.each { |image| @cloud.update('image', image, MARK => origin, **others.call(image)) }
      @cloud.update('vm', @machine, MARK => origin, **others.call(@machine)) if @machine
      @images, @machine = [], nil
      FileUtils.rm_rf(folder)
    end

    def undo
      delete_machine(@machine) if @machine
      @images.each { |image| delete_image(image) }
      FileUtils.rm_rf(folder)
    rescue Problem => e
      warn "cleanup failed, and the next restore will retry it: #{e.message}"
    end

    # Deletes what has this mark. Machines go first, since they hold their images.
    def delete_marked(mark)
      marked = ->(one) { one.xpath("TEMPLATE/#{MARK} | USER_TEMPLATE/#{MARK}").any? { |found| [mark, "#{mark} #{Attempt.id(one)}"].include?(found.text) } }
      FinalStep.take('deletion of temporary objects', ours: FinalStep::FINE, still_so: FinalStep::FINE, memory: -> { Reality.unknown(@cloud) }, way_back: FinalStep::FINE) do
        machines = @cloud.list('vm', MachineState::HOLD).map { |one| @cloud.show('vm', Attempt.id(one)) }.select(&marked)
        machines.each { |machine| delete_machine(Attempt.id(machine)) }
        images = @cloud.list('image').select { |one| one.xpath('VMS/ID').empty? && marked.call(one) }
        images.each { |image| @cloud.call('image.delete', Attempt.id(image), true) }
      end
    end

    # Waits until it is gone, since it holds its images until then.
    def delete_machine(id)
      @cloud.call('vm.action', 'terminate-hard', id)
      within(PATIENCE, every: 2) { @cloud.show('vm', id).at_xpath('STATE').text.to_i == MachineState::DONE }
    end

    private

    # While OpenNebula still writes it, a deletion would leave the file.
    def delete_image(id)
      within(PATIENCE, every: 2) { @cloud.show('image', id).at_xpath('STATE').text.to_i != ImageState::LOCKED }
      @cloud.call('image.delete', id, true)
    end
  end
end
