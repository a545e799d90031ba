# Files: vnm/tproxy?
# Expect: @patience = 45
# Expect: deadline = Process
# Expect: deadline = 0
# Expect: rescue SystemCallError
# A guest gives up on OneGate after three failed connections. With this, the proxy holds each connection for up to 45 seconds while the
# front-end is down, which is less than the guest's timeout. An ICMP error can end the attempt with any errno, such as EALREADY.
/^ *@remote_peer_type = :tcp$/a\
                @patience = 45 if bport.to_i == 5030
/^ *client_peer_address = client_peer\.remote_address\.inspect$/a\
                    deadline = Process.clock_gettime(Process::CLOCK_MONOTONIC) + @patience.to_i
/^ *remote_ep\.connect do \|remote_peer\|$/a\
                            deadline = 0
/^ *rescue Errno::ECONNREFUSED,$/i\
                    rescue SystemCallError => e\
                        if Process.clock_gettime(Process::CLOCK_MONOTONIC) < deadline\
                            Async::Task.current.sleep(1)\
                            retry\
                        end\
                        $logger.error(self) { e.message }
