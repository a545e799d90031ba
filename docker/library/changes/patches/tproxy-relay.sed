# Expect: def self\.setup_tproxy\(nic, direction\).*CONF\[:tproxy\].*def self\.run_tproxy
# See tproxy/driver.rb.
$a\
require_relative 'tproxy_driver'
