require_relative '../confinement/delivery'
require_relative 'image'
require_relative 'receipt'
require_relative 'vm'

module Drivers
  # Saves a persistent disk to its image, in the layout of each driver's `mvds`. The disk is unchanged until the image is complete.
  class Writeback
    def initialize(layout, disk, image, vm_id, import_script = nil)
      @layout = layout
      @vm_id = Integer(vm_id)
      @vm = Vm.new(vm_id)
      @disk = Location.new(disk)
      @disk = Location.new(@disk.path) if disk_on_front_end?
      @image = Image.new(image)
      @receipt = Receipt.new(@image, [*@vm.deployment, @disk.path])
      @import_script = import_script
    end

    def run
      Location.lock(@disk, @image) do
        @files = @layout == 'volume' ? {} : @disk.list(@disk.directory, @disk.path, snapshots)
        save unless saved?
        @disk.run('rm', '-rf', @disk.path, snapshots, flat_path) if delete_disk?
      end
    end

    private

    def snapshots = "#{@disk.path}.snap"
    def flat_path = @disk.build_temporary_path('flat')
    def link = @files[@disk.name]&.link
    def remote_host = (@disk.host unless @disk.host == @image.host)

    # When oned retries the termination of an undeployed VM, it specifies the last host, although the disk is on the front-end.
    def disk_on_front_end?
      %w[local ssh].include?(@layout) && @vm.undeployed? && File.exist?(@disk.path)
    end

    def saved?
      return false unless @receipt.cover?(@files)

      # An image in Ceph has no file.
      @layout == 'rbd' || @image.exist?
    end

    # These drivers leave no snapshots behind, which a disk that is attached later would inherit.
    def delete_disk?
      case @layout
      when 'shared', 'rbd' then true
      when 'ssh' then !link.nil?
      else false
      end
    end

    def save
      verify_disk
      @receipt.delete
      case @layout
      when 'local' then copy_files(with_snapshots: link)
      when 'ssh' then link ? copy_flattened : copy_files
      when 'shared' then copy_files
      when 'volume' then copy_volume
      when 'rbd' then @disk.run('eval', @import_script)
      else raise Error, "Unknown layout #{@layout}."
      end
      # The VM could attach the image again, and the receipt would then cover newer data.
      @receipt.write(@files) unless @vm.detaching?
    end

    def verify_disk
      @disk.run('sudo', '-n', 'lvchange', '-ay', '-K', @disk.path) if @layout == 'volume' && !@disk.exist?
      unless @disk.exist?
        raise Error, "#{@disk} is missing, and there is no record that it was saved to #{@image}. The image is unchanged. " \
                     'Check that the datastore is mounted, or accept the image as it is with `onevm recover --success`.'
      end
      @chain = @disk.run('resolve_chain', @disk.path).chomp if link
    end

    def copy_files(with_snapshots: true)
      files = with_snapshots ? @files : @files.slice(@disk.name)
      names = files.reject { |_, file| file.link }.keys
      return copy(names, @disk.name) unless link

      active_snapshot = "#{@disk.name}.snap/#{File.basename(link)}"
      raise Error, "#{@disk} is a symlink to #{link}, which isn't one of its snapshots." unless names.include?(active_snapshot)

      copy(names, @disk.name) { |staged| link_snapshots(staged) }
    end

    def copy_flattened
      @disk.run('qemu-img', 'convert', '-O', 'qcow2', @chain, flat_path)
      copy([File.basename(flat_path)], File.basename(flat_path))
    end

    def copy(names, staged_name)
      @image.replace(@disk.measure(names.map { |name| "#{@disk.directory}/#{name}" }), staged_name) do |staged|
        @image.run('fetch_files', remote_host, @disk.directory, File.dirname(staged), *names)
        check_delivery(staged)
        yield staged if block_given?
      end
    end

    def link_snapshots(staged)
      prefix = "#{@image.name}.snap"
      @image.run('ln', '-s', "#{prefix}/#{File.basename(link)}", staged)
      return unless @layout == 'shared'

      # On shared datastores, a backing file's name includes the snapshot directory.
      @image.list("#{staged}.snap", "#{staged}.snap").keys.grep(/\A\d+\z/).each do |name|
        file = "#{staged}.snap/#{name}"
        backing = JSON.parse(@image.run('qemu-img', 'info', '--output=json', file))['backing-filename'] or next
        @image.run('qemu-img', 'rebase', '-u', '-F', 'qcow2', '-b', "#{prefix}/#{File.basename(backing)}", file)
      end
      @image.run('ln', '-s', '.', "#{staged}.snap/#{prefix}")
    end

    def copy_volume
      bytes = Integer(@disk.run('lsblk', '-bdno', 'SIZE', @disk.path))
      @image.replace(bytes, @disk.name) do |staged|
        @image.run('fetch_volume', remote_host, @disk.path, staged)
        check_delivery(staged)
      end
    end

    # Beside the image, any name other than a snapshot's may be another image.
    def check_delivery(staged)
      snapshot = %r{\A(?:(?:/var/lib/one/datastores/\d+/#{@vm_id}/)?(?:disk\.\d+|#{Regexp.escape(@image.name)})\.snap/)?\d{1,9}\z}
      Confinement::Delivery.check(File.dirname(staged), backing: snapshot) if @image.front_end?
    end
  end
end
