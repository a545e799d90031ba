require_relative 'statement'

# Writes the SQL that adds the leader's records to this pod's log. Arguments: index of the newest record that was
# applied here, and of the last committed record; the records between them are applied too. Input: "INDEX TERM FEDERATED
# SQL" per line, the SQL as oned stores it. It is one transaction.
newest, committed = ARGV.map { |index| Integer(index) }

puts 'BEGIN;'
$stdin.each_line(chomp: true) do |line|
  index, term, federated, stored = line.split(' ', 4)
  next if Integer(index) <= newest
  # The leader purges federated records later than the others, so its log may have gaps.
  break if Integer(index) != (newest += 1)

  applied = Integer(index) <= committed
  puts "#{Raft::Statement.of(stored)};" if applied
  puts 'REPLACE INTO logdb (log_index, term, sqlcmd, timestamp, fed_index, applied) VALUES ' \
       "(#{index}, #{Integer(term)}, '#{stored}', #{applied ? Time.now.to_i : 0}, #{Integer(federated)}, '#{applied ? 1 : 0}');"
end
puts 'COMMIT;'
