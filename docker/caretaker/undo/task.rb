require_relative '../runtime/cloud'
require_relative '../runtime/commands'
require_relative 'comeback'
require_relative 'needs'

module Undo
  # Answers for the command `undo`.
  class Task < Commands
    # Seconds that are looked at without a word about it.
    DAY = 86_400
    RULE = Kind.new(name: 'rule', table: 'acl', call: 'acl')
    CHANGES = %w[update chown chmod rename passwd chgrp delgroup quota add_ar rm_ar update_ar].freeze
    # Attributes that nobody gives back, unless the whole object was gone.
    STAYS = /\A(?:PASSWORD|AUTH_DRIVER|ENABLED|LOCK|AR_POOL|TYPE|PERSISTENT|USERS|ADMINS|GROUPS)\b/.freeze
    PORT = Integer(ENV.fetch('ONED_PORT', 2633))
    # oned may write a whole table into an answer.
    TIMEOUT = 120
    # Replicas choose another leader in this time.
    PATIENCE = 30

    def initialize(cloud = Cloud.new(Oned.new(port: PORT, timeout: TIMEOUT), patience: PATIENCE), database: Database.here, memory: Memory.new)
      @cloud, @database, @memory, @tables = cloud, database, memory, Tables.new(database)
    end

    command 'copy', 'adds a database snapshot to the history'
    def copy
      @memory.remember(@database) { |name, id| Counts.of(@database, @cloud).renew(name, id) }
      {}
    end

    command 'list [SINCE]', 'lists the changes since a Unix timestamp'
    def list(since = nil)
      compare(since)
      changes = KINDS.flat_map { |kind| of_kind(kind) }
      { since: @history.since, upgraded: @history.upgraded, changes: changes + rules(changes).map { |rule| { **rule_step(rule), **deletion(RULE, rule) } } }
    end

    command 'plan KIND NAME [SINCE]', 'lists what would be restored with an object; the kind "all" selects every deleted object'
    # In this order; the object is the last one. Each has a reason if it can't.
    def plan(name, wanted, since = nil)
      compare(since)
      steps = if name == 'all' then everything
              elsif %w[rule acl].include?(name) then [rule(wanted)]
              else needed(kind(name), found(kind(name), wanted))
              end
      { since: @history.since, steps: steps }
    end

    command 'back SINCE STEP...', 'restores these objects, each given as a kind and an ID, such as user/2'
    def back(since, *steps)
      copy
      compare(since)
      problems = steps.to_h { |step| [step, problem_of(*step.split('/'))] }.compact
      raise problems.values.first if problems.size == steps.size && steps.any?

      { done: steps - problems.keys, advice: @comeback.advice, problems: problems.map { |step, problem| "#{step.tr('/', ' ')}: #{problem.message}" } }
    end

    private

    # Brings one thing back. The others don't wait for what can't.
    def problem_of(name, id)
      name == 'rule' ? rule_back(@history.known('acl').fetch(id)) : @comeback.run(kind(name), id)
      nil
    rescue Problem => e
      e
    end

    # Something that came back before may have brought it.
    def rule_back(rule)
      @tables.renew
      return if Rules.missing([rule], @tables.rows('acl').values).empty?

      questions = { ours: -> { @comeback.elsewhere(RULE) }, still_so: -> { outdated(rule) }, memory: -> { Reality.unknown(@cloud) }, way_back: FinalStep::FINE }
      FinalStep.take("restoring the rule \"#{Rules.text(rule)}\"", **questions) { Rules.add(@cloud, rule) }
    end

    def outdated(rule)
      'OpenNebula deleted it when a VDC resource or a group admin was removed' if Rules.outdated?(rule, @history.before('acl', rule['oid']), @tables)
    end

    # The command `undo` shows a problem as it is.
    def carry_out(name, *)
      super
    rescue Problem, Cloud::Refusal => e
      name == 'copy' ? raise : { problem: e.message }
    end

    def compare(since)
      @tables.renew
      @memory.callers.collect
      @history = History.new(@memory, since ? Float(since) : Time.now.to_f - DAY, Reality.gaps(@cloud))
      raise Problem, 'OpenNebula was just upgraded: the next database snapshot is taken within minutes' if History.differ?(@history.last, @tables)

      @comparison, @comeback = Comparison.new(@history, @tables), Comeback.new(@cloud, @history, @tables)
    end

    def kind(name)
      name = OTHER_NAMES.fetch(name.delete_suffix('s'), name.delete_suffix('s'))
      KINDS.find { |each| each.name == name } || raise(Problem, "unknown kind #{name}: use one of #{KINDS.map(&:name).join(', ')}, rule")
    end

    def of_kind(kind)
      @comparison.gone(kind).map { |row| { state: 'gone', **named(kind, row), **deletion(kind, row) } } +
        @comparison.changed(kind).map { |row, differences| { state: 'changed', **named(kind, row), **caller(kind, row, CHANGES), differences: differences } } +
        @comparison.new(kind).map { |row| { state: 'new', **named(kind, row) } }
    end

    def named(kind, row)
      owner = @tables.rows('user_pool')[row['uid']] || @history.known('user_pool')[row['uid']] if kind.owned?
      { kind: kind.name, id: row['oid'].to_i, name: row['name'], owner: owner&.fetch('name') }.compact
    end

    # When it went, and who did that.
    def deletion(kind, row)
      first, last = @history.gone(kind.table, row['oid'])
      { from: first&.to_i, until: last&.to_i, **caller(kind, row, %w[delete delrule], last) }.compact
    end

    def caller(kind, row, verbs, till = nil)
      call = @memory.callers.last(kind.call, row['oid'], verbs, till) or return {}
      user = (@tables.rows('user_pool')[call[:user]] || @history.known('user_pool')[call[:user]]).to_h['name']
      { by: user || "user #{call[:user]}", address: call[:address], until: call[:time] }.compact
    end

    # The object, and before it what it needs.
    def needed(kind, row)
      first = Needs.of(kind, row).flat_map do |name, id|
        other = kind(name)
        former = @history.known(other.table)[id] unless @tables.rows(other.table).key?(id)
        former ? needed(other, former) : []
      end
      (first + [step(kind, row, first)]).uniq
    end

    def step(kind, row, first)
      there = @tables.rows(kind.table)[row['oid']]
      reason = @comeback.elsewhere(kind)
      reason ||= ownerless(kind, row, first) || @comeback.refusal(kind, row) unless there
      { **named(kind, row), state: there ? 'changed' : 'gone', reason: reason,
        differences: there && @comparison.differences(row['body'], there['body']).map { |text| text.match?(STAYS) ? "#{text} (not reverted)" : text } }.compact
    end

    def ownerless(kind, row, first)
      gone = Needs.owners(kind, row).reject { |owner, number| @tables.rows(kind(owner).table).key?(number) }
      gone.each do |owner, number|
        found = first.find { |step| step.values_at(:kind, :id) == [owner, number.to_i] }
        return "#{owner} #{number}, which it belongs to, was deleted earlier: pass an earlier --since" if found.nil?
        return "#{owner} #{found[:name]}, which it belongs to, can't be restored" if found[:reason]
      end
      nil
    end

    # By name or number. Of several that one user gave the same name, it is the one that went last.
    def found(kind, wanted)
      gone = @comparison.gone(kind).sort_by { |row| -(@history.gone(kind.table, row['oid'])&.last || Float::INFINITY) }
      different = gone + @comparison.changed(kind).map(&:first)
      refuse_several(kind, different.select { |row| row['name'] == wanted }) if kind.owned?
      all = different + @history.first(kind.table).values
      all.find { |row| row['name'] == wanted } || all.find { |row| row['oid'] == wanted } || renamed(kind, wanted) ||
        raise(Problem, "no #{kind.name} #{wanted} was deleted or changed since #{Time.at(@history.since).utc.strftime('%F %H:%M UTC')}")
    end

    def refuse_several(kind, rows)
      return if rows.map { |row| row['uid'] }.uniq.size < 2

      all = rows.map { |row| named(kind, row) }.uniq.map { |one| "#{one[:id]} of #{one[:owner]}" }
      raise Problem, "several users have a #{kind.name} named #{rows.first['name']}: specify one of these IDs instead: #{all.join(', ')}"
    end

    def renamed(kind, name)
      now = @tables.rows(kind.table).values.find { |row| kind.holds?(row) && row['name'] == name }
      now && @history.first(kind.table)[now['oid']]
    end

    # Also what an interrupted run has left without a part.
    def everything
      steps = KINDS.flat_map { |kind| (@comparison.gone(kind) + @comeback.unfinished(kind)).flat_map { |row| needed(kind, row) } }.uniq
      steps + rules(steps).map { |rule| rule_step(rule) }
    end

    # Rules that don't come back with one of these objects, and aren't those of a part or an admin that somebody has taken away.
    def rules(changes)
      gone = changes.select { |each| each[:state] == 'gone' }.map { |each| [kind(each[:kind]), each[:id]] }
      @comparison.rules.reject do |rule|
        gone.any? { |kind, id| Rules.mentions?(rule, kind, id) } || outdated(rule)
      end
    end

    def rule_step(rule)
      { state: 'gone', kind: 'rule', id: rule['oid'].to_i, name: Rules.text(rule), reason: @comeback.elsewhere(RULE) || outdated(rule) }.compact
    end

    def rule(text)
      rule_step(@comparison.rules.find { |each| Rules.text(each) == text } || raise(Problem, "no rule \"#{text}\" was deleted"))
    end
  end
end
