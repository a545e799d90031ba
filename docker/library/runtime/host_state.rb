# The STATE of a host. The CLI sends this file as part of a URL, so it is separate from states.rb.
module HostState
  NAMES = %w[init monitoring monitored error disabled monitoring_error monitoring_init monitoring_disabled offline].freeze
  # The names that `onehost list` shows.
  SHORT = %w[init update on err dsbl retry init dsbl off].freeze
  # Being monitored, or monitored.
  WORKING = [1, 2].freeze
  INIT = 0
  MONITORED = 2
  DISABLED = 4
  OFFLINE = 8
end
