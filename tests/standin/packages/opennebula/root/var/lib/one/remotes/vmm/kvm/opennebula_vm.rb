# Stand-in with the lines that the image patches.
PATCHED = <<~'TEXT'.freeze
  "#{virsh_cmd(host)} #{command} #{@domain}"
TEXT
