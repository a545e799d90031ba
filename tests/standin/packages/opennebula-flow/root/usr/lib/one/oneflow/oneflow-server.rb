require 'load_opennebula_paths'
require '/usr/lib/one/standin/standin'

Standin.daemon('oneflow') do |conf|
  raise ArgumentError, 'invalid log level' if conf.dig(:log, :level).to_i > 3
end
