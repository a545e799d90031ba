# Stand-in with the lines that the image patches.
PATCHED = <<~'TEXT'.freeze
  class VmmAction
  XPATH_LIST = [
  steps.each do |step|
TEXT
