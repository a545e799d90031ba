# Copies a disk from stdin to stdout, unless it refers to other files.
require_relative 'header'

# The downloader stops reading after a disk's first bytes, and expects this signal's exit code then.
trap('PIPE', 'SYSTEM_DEFAULT')

head = ''.b
begin
  # Ruby's buffer would keep bytes from `cat`.
  head << $stdin.sysread(Imports::Header::BYTES - head.bytesize) while head.bytesize < Imports::Header::BYTES
rescue EOFError
  nil
end
reference = Imports::Header.find_reference(head)
abort "The image is refused, because it refers to #{Imports::Header.describe(reference)}. Convert it first with `qemu-img convert`." if reference
$stdout.write(head)
$stdout.flush
exec 'cat'
