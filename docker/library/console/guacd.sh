# shellcheck shell=bash
# guacd's port. FireEdge's configuration has 4822, so FireEdge reaches guacd only while fireedge/console_server.js is in effect,
# and never opens a console with an unchecked token or without a tunnel. The image build selects a free port.
GUACD_PORT=${GUACD_PORT:-4823}
