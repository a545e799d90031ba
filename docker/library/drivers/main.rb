# Usage: main.rb move|writeback|migration ARGUMENT...
# The entry point for the `transfer-*` patches in ../configuration/patches.
require_relative 'migration'
require_relative 'move'
require_relative 'writeback'

begin
  { 'move' => Drivers::Move, 'writeback' => Drivers::Writeback, 'migration' => Drivers::Migration }.fetch(ARGV.shift).new(*ARGV).run
rescue Drivers::Error => e
  abort [e.cause, e].grep(Drivers::Error).map(&:message).uniq.join(' ')
end
