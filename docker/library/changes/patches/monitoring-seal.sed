# Expect: require_relative 'sender'
# Expect: Sender\.send_udp
# Reject: socket_(udp|tcp)\.(send|write|puts)
# Seals each report, and sends a large one over TCP. A seal also encrypts, so the RSA key of `encryptMonitoring` is left to custom senders.
s/(@?socket_(udp|tcp))\.send\(msg, 0/Monitoring::Sender.send_\2(\1, @hostid, msg/
s/^( *)@pubkey = @opts\[:pubkey\]$/\1require_relative 'sender'\
& unless ENV['ONE_MONITOR_KEY']/
