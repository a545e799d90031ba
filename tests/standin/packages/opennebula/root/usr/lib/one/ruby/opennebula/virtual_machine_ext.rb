# Stand-in with the lines that the image patches.
PATCHED = <<~'TEXT'.freeze
  REMOVE_VNET_ATTRS = ['MAC']
TEXT
