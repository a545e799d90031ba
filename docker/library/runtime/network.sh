# shellcheck shell=bash

# has_ipv6: reads the address list, because files in /proc always report a size of 0
has_ipv6() {
  grep -qs . /proc/net/if_inet6
}
