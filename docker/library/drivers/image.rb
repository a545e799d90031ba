require_relative 'location'
require_relative 'reservations'

module Drivers
  # A persistent image in a file datastore: a file or a symlink to its active snapshot, and the snapshots in PATH.snap.
  class Image < Location
    # The share of a copy's size that should be free in addition.
    MARGIN = 0.01

    def snapshots = "#{path}.snap"

    # Yields a path at which to create the new image of this size, and then moves its files into place.
    def replace(bytes, staged_name)
      reservation = nil
      stage do |staging|
        reservation = reserve(bytes)
        staged = "#{staging}/#{staged_name}"
        yield staged
        run('flush', staging)
        publish(staged)
      end
    ensure
      reservation&.close
    end

    private

    # Waits until the copy fits beside the running ones, or until it is the only one.
    def reserve(bytes)
      reservations = Reservations.new(run('df', '--output=source', directory))
      loop do
        reservation = reservations.add(bytes) do |reserved|
          next fits?(bytes + reserved) unless reserved.zero?

          make_room(bytes)
          true
        end
        return reservation if reservation

        sleep 1
      end
    end

    def measure_free_space = Integer(run('df', '-B1', '--output=avail', directory).split.last)
    def calculate_shortage(bytes) = (bytes * (1 + MARGIN)) - measure_free_space
    def fits?(bytes) = calculate_shortage(bytes) <= 0

    # If only one version fits, the old one is deleted first. The VM's disk is newer, and stays until the image is complete.
    def make_room(bytes)
      missing = calculate_shortage(bytes)
      return unless missing.positive?

      paths = list_old_version.keys.map { |file| "#{directory}/#{file}" }
      return if paths.empty?

      frees_enough = measure(paths) >= missing - (bytes * MARGIN)
      return unless frees_enough

      warn "The datastore has no space for a second copy of #{self}, so the old version is deleted first."
      run('rm', '-f', *paths)
    end

    def list_old_version
      files = list(directory, path)
      # A raw image keeps its snapshots, which the new version may not include.
      return files unless files[name]&.link

      list(directory, path, snapshots).reject { |file, entry| entry.link && file != name }
    end

    # Backing files precede their overlays, and the image comes last, so its chain is complete after each step.
    def publish(staged)
      names = list("#{staged}.snap", "#{staged}.snap").keys.sort_by(&:to_i)
      run('mkdir', '-p', snapshots) if names.any?
      names.each { |file| run('rename_durably', "#{staged}.snap/#{file}", "#{snapshots}/#{file}") }
      run('rm', '-f', "#{path}.md5sum")
      run('rename_durably', staged, path)
      delete_snapshots_except(names) if names.any?
    end

    def delete_snapshots_except(names)
      obsolete = list(snapshots, snapshots).except(*names).reject { |_, file| file.link }
      run('rm', '-f', *obsolete.keys.map { |file| "#{snapshots}/#{file}" })
    end
  end
end
