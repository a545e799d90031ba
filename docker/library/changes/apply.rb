# Applies list.yaml, and fails if a change has no effect: apply.rb REMOTES CHANGED [ROOT]
# Prints "NAME FILE" for each mismatch that it tolerates.
require_relative 'change'

tree = Changes::Tree.new(*ARGV.first(2), ARGV[2].to_s)
waived = ENV.fetch('OPENNEBULA_WAIVED_PATCHES', '').split
mismatches = Changes::Change.list.select { |change| change.needed?(tree) }.flat_map { |change| change.apply(tree) }
tolerated, fatal = mismatches.partition do |mismatch|
  change = mismatch.change
  change.kind != 'guard' && (waived.include?(change.name) || (change.kind == 'speed' && mismatch.problem == :unmatched))
end

tolerated.each { |mismatch| puts "#{mismatch.change.name} #{mismatch.file}" }
fatal.each do |mismatch|
  name = mismatch.change.name
  problem = mismatch.problem == :missing ? "doesn't find" : "doesn't match"
  advice = "If you have checked that OpenNebula #{tree.release} doesn't need it, add \"#{name}\" to image.build.waivedPatches " \
           '(the build argument OPENNEBULA_WAIVED_PATCHES). Otherwise use another release.'
  advice = "It is a guard, which can't be waived. Use an OpenNebula release that this package supports." if mismatch.change.kind == 'guard'
  warn "verify: ERROR: the change #{name} #{problem} #{mismatch.file}. #{advice}"
end
exit fatal.empty?
