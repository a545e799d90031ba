# Stand-in with the lines that the image patches.
def failure_message(script)
  "Command failed:\n#{script}"
end

PATCHED = <<~'TEXT'.freeze
  ssh_opts += ' -o ForwardAgent=yes' if opt[:forward]
TEXT
