# Copies a disk from stdin to stdout, unless it refers to other files or is an archive: filter.rb START
# START has the bytes that the caller has already read, in hexadecimal.
require_relative 'header'

# The downloader stops reading after a disk's first bytes, and expects this signal's exit code then.
trap('PIPE', 'SYSTEM_DEFAULT')

head = [ARGV.first.to_s.delete('\\\\x')].pack('H*')
begin
  # Ruby's buffer would keep bytes from `cat`.
  head << $stdin.sysread(Imports::Header::BYTES - head.bytesize) while head.bytesize < Imports::Header::BYTES
rescue EOFError
  nil
end
reference = Imports::Header.find_reference(head)
abort "The image is refused, because it refers to #{Imports::Header.describe(reference)}. Convert it first with `qemu-img convert`." if reference
# To find a compressed file's size, the driver reads its first bytes as they are.
keeps_archives = ENV.key?(Imports::Header::KEEP_ARCHIVES) || (ENV.key?('MAX_SIZE') && ENV.key?('NO_DECOMPRESS'))
archive = Imports::Header.find_archive(head) unless keeps_archives
abort "The image is refused, because it is a #{archive} file and not a disk. Extract the disk, and import that." if archive
$stdout.write(head)
$stdout.flush
exec 'cat'
