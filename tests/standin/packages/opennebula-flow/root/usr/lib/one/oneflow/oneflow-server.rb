require 'load_opennebula_paths'
require '/usr/lib/one/standin/standin'

Standin.daemon('oneflow') do |conf|
  # Like the real OneFlow, this raises a TypeError if :log isn't a mapping.
  conf.fetch(:log, {})[:level]
end
