# Stand-in with the lines that the image patches.
PATCHED = <<~'TEXT'.freeze
  steps.each do |step|
TEXT
