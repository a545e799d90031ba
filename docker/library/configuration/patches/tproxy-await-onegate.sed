# Files: vnm/tproxy?
# Expect: @patience =
# Expect: deadline =
# Expect: retry
# A guest gives up on OneGate after three refused connections. With this, the proxy holds each connection for up to 45 seconds while the
# front-end is down, which is less than the guest's timeout.
/^ *@remote_peer_type = :tcp$/a\
                @patience = 45 if bport.to_i == 5030
/^ *client_peer_address = client_peer\.remote_address\.inspect$/a\
                    deadline = Process.clock_gettime(Process::CLOCK_MONOTONIC) + @patience.to_i
/^ *Errno::ETIMEDOUT => e$/a\
                        if Process.clock_gettime(Process::CLOCK_MONOTONIC) < deadline\
                            Async::Task.current.sleep(1)\
                            retry\
                        end
