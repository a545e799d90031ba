# Stand-in with the commands that the image patches.
RESTORE_COMMANDS = <<~SHELL.freeze
  qemu-img convert -O raw 'saved' 'saved.raw'
  dd if='saved.raw' of='volume' bs=64k conv=sparse,fsync
SHELL
BACKUP_COMMANDS = <<~'TEXT'.freeze
  "sudo lvcreate -s -n #{snapshot} #{qual(volume)}"
  qemu-img convert -m 4 -O qcow2 volume saved
TEXT
