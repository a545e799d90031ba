# Stands in for rsync's ssh, on the connection that the calling role has as 3 and 4. rsync waits until this process ends with its server,
# and Kubernetes 1.29 can't close a command's stdin. So each chunk of the input has its length before it, and the length 0 is the end.
input = IO.new(3, 'rb')
output = IO.new(4, 'wb')
[output, $stdout].each { |stream| stream.sync = true }
Thread.new { IO.copy_stream($stdin, output) }
while (size = input.read(4)&.unpack1('N'))&.positive?
  IO.copy_stream(input, $stdout, size)
end
