require '/usr/lib/one/standin/standin'

Standin.ends_on_sigterm
log = Standin.log_to('onehem.log')
ok, answer = begin
  Standin.call('one.user.info', 0)
rescue SystemCallError, IOError => e
  # The real server keeps running without oned, and the preflight starts both at once.
  [false, e.message]
end
log.puts(ok ? 'Hooks successfully loaded' : "Cannot get hook information: #{answer}")
sleep
