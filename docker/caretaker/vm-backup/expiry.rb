require_relative 'machine'

module VmBackup
  # Finds the backups of VMs that were terminated longer ago than the retention period.
  class Expiry
    # The attribute of a backup image with the time of its VM's termination, which outlasts the VM's record.
    ATTRIBUTE = 'VM_TERMINATED_AT'.freeze

    # @param cloud [Cloud]
    # @param days [Integer]
    def initialize(cloud, days)
      @cloud = cloud
      @cutoff = Time.now.to_i - (days * 86_400)
    end

    # Records the time of termination in the images. For a VM that was purged first, the period starts now.
    # @param images [Array<BackupImage>]
    def record_terminations(images)
      find_terminations(images).each do |image, time|
        next if image.locked? || (image.terminated_at && [nil, image.terminated_at].include?(time))

        @cloud.update('image', image.id, ATTRIBUTE => time || Time.now.to_i)
      rescue Cloud::Refusal => e
        puts "failed to record in image #{image.id} that its VM is terminated: #{e.message}"
      end
    end

    # @param images [Array<BackupImage>]
    # @return [Array<BackupImage>]
    def select_expired(images)
      find_terminations(images).filter_map do |image, time|
        terminated_at = time || image.terminated_at
        # A VM ends after its last backup, unless the clock was wrong.
        image if terminated_at && [terminated_at, image.time].max < @cutoff
      end
    end

    private

    # Returns each image whose VM no longer exists, with the time of the termination if OpenNebula still has it.
    def find_terminations(images)
      vms = Machine.find_all(@cloud, images.map(&:machine)).to_h { |vm| [vm.id, vm] }
      images.select(&:machine).filter_map do |image|
        vm = vms[image.machine]
        next [image, nil] if vm.nil?

        [image, vm.element.at_xpath('ETIME').text.to_i.nonzero?] if vm.done?
      end
    end
  end
end
