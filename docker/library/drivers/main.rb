# Usage: main.rb move|writeback|migration|save ARGUMENT...
# The entry point for the `transfer-*` patches in ../changes/patches.
require_relative 'migration'
require_relative 'move'
require_relative 'saved_disk'
require_relative 'writeback'

begin
  steps = { 'move' => Drivers::Move, 'writeback' => Drivers::Writeback, 'migration' => Drivers::Migration, 'save' => Drivers::SavedDisk }
  steps.fetch(ARGV.shift).new(*ARGV).run
rescue Problem => e
  abort [e.cause, e].grep(Problem).map(&:message).uniq.join(' ')
end
