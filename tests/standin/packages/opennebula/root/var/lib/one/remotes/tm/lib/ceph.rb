# Stand-in with the lines that the image patches.
PATCHED = <<~'TEXT'.freeze
  qemu-img convert -m 4 -O qcow2 raw saved
  old_snapshot = "one_backup_#{@vm_backup_config[:last_increment]}"
TEXT
