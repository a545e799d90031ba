module Check
  # Runs on a hypervisor after folder_repair.rb: puts folders and images aside that nobody needs, and others in their place.
  module FolderMoves
    private

    # The file of another folder, or another image, that is based on it; nil if there is none.
    def based?(place)
      within = ->(file) { file == place || file.start_with?("#{place}/", "#{place}.") }
      # Hundreds of folders may go at once.
      @links ||= bases
      @links.find { |file, base| within.(base) && !within.(file) }&.first
    end

    # Into a folder with a date, in the same datastore. SEEN is its inode, and of folders the time of the last change in it.
    def move(place, seen, day)
      path = "#{@base}/#{place}"
      return unless File.exist?(path)
      return 'a disk uses it as a backing file' if based?(place)
      return 'a process has its files open' if open?(place)
      # Last, since a machine may have come while the others took their time.
      return 'it has changed' if seen && seen.compact != [File.stat(path).ino, (folder(place).to_h[:changed] if seen.last)].compact

      # An image's snapshots go first: without it, nobody finds them.
      ["#{path}.snap", path].select { |one| File.exist?(one) }.each { |one| put_away(one, "#{File.dirname(path)}/unused-#{day}") }
      nil
    end

    def put_away(path, folder)
      Dir.mkdir(folder) unless File.directory?(folder)
      names = [File.basename(path)] + (2..999).map { |number| "#{File.basename(path)}-#{number}" }
      File.rename(path, "#{folder}/#{names.find { |name| !File.exist?("#{folder}/#{name}") }}")
      nil
    end

    # Disks that were copied here take the place of what is there.
    def arrive(place, _inode, day)
      path = "#{@base}/#{place}"
      copy = "#{path}.copy"
      return 'its disks were not transferred' unless File.directory?(copy)
      return 'a process has its files open' if open?(place)

      put_away(path, "#{File.dirname(path)}/unused-#{day}") if File.exist?(path)
      File.rename(copy, path)
      nil
    end

    # A copy that nobody needs.
    def discard(place, _fact, _day)
      FileUtils.rm_rf("#{@base}/#{place}.copy")
      nil
    end
  end
  FolderRepair.include(FolderMoves)
end
