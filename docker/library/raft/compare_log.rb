# Compares the open records of a pod's log with the leader's, and says what to do with them:
#   same       the leader has them all
#   cut INDEX  delete them from this one on
#   other      copy the leader's database
#   purged     copy it too, because the leader no longer has some of the later records
#   later      the leader isn't the newest one: ask again
# Input: "INDEX TERM APPLIED" per line, an empty line, then "INDEX TERM" per line of the leader. Argument: the leader's term.
term = Integer(ARGV.fetch(0))
own, leaders = $stdin.read.split("\n\n", 2).map { |part| part.scan(/.+/).map { |line| line.split.map(&:to_i) } }
terms = leaders.to_h

index, written, applied = own.find { |record| terms[record[0]] != record[1] }
puts(
  if index.nil? then terms.keys.each_cons(2).all? { |one, following| following == one + 1 } ? 'same' : 'purged'
  elsif written > term then 'later'
  # A record of an earlier term that the leader doesn't have was never committed. Of its own term the leader has everything,
  # unless it has purged it.
  elsif applied.zero? && written < term then "cut #{index}"
  else 'other'
  end
)
