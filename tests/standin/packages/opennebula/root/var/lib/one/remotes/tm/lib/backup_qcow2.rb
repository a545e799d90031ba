# Stand-in with the lines that the image patches.
PATCHED = <<~'TEXT'.freeze
  disk.convert('saved', :U => '')
TEXT
