# Stand-in with the lines that the image patches.
PATCHED = <<~'TEXT'.freeze
  @ds_id = opts[:ds_id]
  to_template(template)
  def backup_disks_sh()
TEXT
