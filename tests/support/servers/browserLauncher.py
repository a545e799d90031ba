#!/usr/bin/python3
"""Runs the browser in $BROWSER_EXECUTABLE without access to netlink sockets.

Chromium watches the machine's addresses through netlink, and fails its pending requests with ERR_NETWORK_CHANGED when
one changes. That happens whenever a container or pod starts or stops, and no flag turns it off.
"""

import errno
import os
import socket
import sys

import seccomp

rules = seccomp.SyscallFilter(seccomp.ALLOW)
rules.add_rule(seccomp.ERRNO(errno.EAFNOSUPPORT), "socket", seccomp.Arg(0, seccomp.EQ, socket.AF_NETLINK))
rules.load()

browser = os.environ["BROWSER_EXECUTABLE"]
os.execv(browser, [browser, *sys.argv[1:]])
