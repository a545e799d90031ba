# Stand-in with the lines that the image patches.
PATCHED = <<~'TEXT'.freeze
  @doc = REXML::Document.new(action).root
  img_bj ||= @doc.elements['IMAGE/BACKUP_JOB_ID']
  def parse_paths(snaps, rhost)
  def pull_disks(disks, rhost, wdir)
TEXT
