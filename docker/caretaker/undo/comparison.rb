require 'nokogiri'
require_relative 'history'
require_relative 'rules'

module Undo
  # What is gone, what has changed, and what is new.
  class Comparison
    # What OpenNebula itself counts and lists. Nobody changes it by hand.
    COUNTED = /_(?:USED|VMS)\z|
               \A(?:USED_LEASES|ALLOCATED|NEXT_INDEX|VROUTERS|VMS|(?:APP_)?CLONES|(?:PREV_)?STATE|USERS|ADMINS|GROUPS|[UG]NAME|LOGIN_TOKEN)\z/x.freeze
    # Of these, it only counts who was taken away. Somebody may be gone himself.
    LISTS = { 'USERS' => 'user_pool', 'ADMINS' => 'user_pool', 'GROUPS' => 'group_pool' }.freeze
    SECRET = /PASSW|TOKEN|SECRET|KEY/.freeze
    # Letters of a value that are shown.
    WIDTH = 80

    # NOW gives the rows of a table by their number.
    def initialize(history, now)
      @history, @now = history, now
    end

    # Objects of a kind that are gone, as their last rows.
    def gone(kind)
      there = @now.rows(kind.table)
      @history.known(kind.table).values.select { |row| kind.holds?(row) && !there.key?(row['oid']) }
    end

    def new(kind)
      there = @history.first(kind.table)
      @now.rows(kind.table).values.select { |row| kind.holds?(row) && !there.key?(row['oid']) }
    end

    # Pairs of a former row and what differs in it now.
    def changed(kind)
      there = @now.rows(kind.table)
      @history.first(kind.table).values.filter_map do |row|
        now = there[row['oid']]
        next if now.nil? || now['body'] == row['body'] || !kind.holds?(row)

        found = differences(row['body'], now['body'])
        [row, found] unless found.empty?
      end
    end

    def rules
      Rules.missing(@history.known('acl').values, @now.rows('acl').values)
    end

    # Attributes with what they were and are.
    def differences(before, now)
      roots = [before, now].map { |body| Nokogiri::XML(body, &:huge).root }
      old, new = roots.map { |root| flat(root) }
      attributes = (old.keys | new.keys).reject { |key| old[key] == new[key] }.map do |key|
        next "#{key} has changed" if key.match?(SECRET)

        was, is = [old[key], new[key]].map { |values| values ? values.join(', ')[0, WIDTH] : 'missing' }
        "#{key} was #{was}, is now #{is}"
      end
      attributes + lost(*roots)
    end

    private

    def lost(before, now)
      LISTS.filter_map do |name, table|
        was, is = [before, now].map { |root| root.xpath("#{name}/ID").map(&:text) }
        # A user's first group has an attribute of its own.
        missing = (was - is - [before.at_xpath('GID')&.text]) & @now.rows(table).keys
        "#{name} no longer includes #{missing.join(', ')[0, WIDTH]}" unless missing.empty?
      end
    end

    def flat(node, path = nil, found = {})
      node.element_children.each do |child|
        next if child.name.match?(COUNTED) && !path.to_s.start_with?('TEMPLATE')

        own = [path, child.name].compact.join('/')
        next flat(child, own, found) unless child.element_children.empty?

        (found[own] ||= []) << child.text unless child.text.empty?
      end
      found
    end
  end
end
