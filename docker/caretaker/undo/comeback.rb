require 'nokogiri'
require_relative '../runtime/final_step'
require_relative '../runtime/reality'
require_relative 'begun'
require_relative 'comparison'
require_relative 'counts'
require_relative 'people'
require_relative 'networks'
require_relative 'images'

module Undo
  # Brings an object back, with its number. Its own row is written again; what others know of it is made by ordinary calls. Each part is
  # left out if it is there, so a run that was interrupted can be repeated. An object that was there all the time only gets what `list` shows:
  # somebody may have taken its members, admins and rules away on purpose.
  class Comeback
    include People
    include Networks
    include Images

    SPECIAL = { 'user' => :user, 'group' => :group, 'vdc' => :vdc, 'network' => :network, 'image' => :image,
                'virtual-router' => :virtual_router, 'security-group' => :security_group }.freeze

    # What the caretaker has noted at oneadmin: the machines that it has locked. It stays when his attributes are changed back.
    NOTES = 'TEMPLATE/CHECK_LOCKS'.freeze

    # Tries and seconds.
    PATIENCE, PAUSE = 50, 0.1

    # What a person has to do afterwards.
    attr_reader :advice

    def initialize(cloud, history, tables)
      @cloud, @history, @tables, @writer, @advice = cloud, history, tables, Writer.new(cloud), []
      @counts, @begun = Counts.new(tables, @writer, cloud), Begun.new(cloud)
    end

    # BEFORE has all tables when the object was there for the last time.
    def run(kind, id)
      elsewhere(kind)&.then { |reason| raise Problem, "#{kind.name} #{id} is left unchanged: #{reason}" }
      @before = @history.before(kind.table, id)
      @tables.renew
      row, number = @before[kind.table][id] || raise(Problem, "#{kind.name} #{id} didn't exist at that time"), Integer(id)
      if @begun.include?(kind, id) || !@tables.rows(kind.table).key?(id)
        bring(kind, number, row)
      else
        # The copy that was just made has what is replaced.
        questions = { ours: FinalStep::FINE, still_so: FinalStep::FINE, memory: -> { Reality.unknown(@cloud) }, way_back: FinalStep::FINE }
        FinalStep.take("reverting #{kind.name} #{row['name']}", **questions) { restore(kind, number, row) }
      end
    end

    # Last rows of the objects of a kind that an interrupted run has left without a part.
    def unfinished(kind)
      @tables.rows(kind.table).keys.select { |id| @begun.include?(kind, id) }.filter_map { |id| @history.known(kind.table)[id] }
    end

    # Why an object can't come back; nil if it can.
    def refusal(kind, row)
      taken(kind, row) || number(kind, row) || foreign(kind, row)
    end

    # Why this zone can't write a kind; nil if it can.
    def elsewhere(kind)
      'it is shared by all zones of the federation: restore it in the master zone' if kind.shared? && slave?
    end

    private

    def bring(kind, number, row)
      work, there = SPECIAL[kind.name], @tables.rows(kind.table).key?(row['oid'])
      questions = { ours: -> { number(kind, row) }, still_so: -> { refusal(kind, row) unless there }, memory: -> { Reality.unknown(@cloud) }, way_back: FinalStep::FINE }
      FinalStep.take("restoring #{kind.name} #{row['name']}", **questions) do
        # Missing rules of other kinds are in the list by themselves.
        next make(kind, number, row) && rules(kind, row['oid']) if work.nil?

        @begun.during(kind, row['oid']) do
          there ? try("complete_#{work}", number, row) : make(kind, number, row)
          rules(kind, row['oid'])
        end
      end
    end

    def make(kind, number, row)
      work, new = SPECIAL[kind.name], current(row)
      work ? send("make_#{work}", number, row, new) : insert(kind.table, row, new)
    end

    # Not every kind has each method.
    def try(method, *values)
      send(method, *values) if respond_to?(method, true)
    end

    # The body, with the names that its owner and group have now.
    def current(row)
      body = Nokogiri::XML(row['body'], &:huge).root
      { 'UNAME' => %w[uid user_pool], 'GNAME' => %w[gid group_pool] }.each do |element, (column, table)|
        owner = body.at_xpath(element) or next
        now = @tables.rows(table)[row[column]] || raise(Problem, "the #{table.delete_suffix('_pool')} #{row[column]} that it belongs to no longer exists")
        owner.content = now['name']
      end
      body
    end

    def insert(table, row, body)
      @writer.insert(table, row.merge('body' => Undo.text(body)))
      # If another replica has become the leader meanwhile, this one gets the row a moment later.
      PATIENCE.times { @tables.row(table, row['oid']) ? break : sleep(PAUSE) }
      @tables.renew
      @tables.rows(table).key?(row['oid']) || raise(Problem, 'the leader has changed: run the same command again')
    end

    def empty(body, *names)
      names.each { |name| body.xpath(name).each { |element| element.children.remove } }
    end

    def ids(body, path)
      (body.is_a?(String) ? Nokogiri::XML(body, &:huge).root : body).xpath(path).map { |id| id.text.to_i }
    end

    def taken(kind, row)
      now = @tables.rows(kind.table)
      return "#{kind.name} #{row['oid']} already exists" if @tables.row(kind.table, row['oid'])

      # Older versions allowed some kinds two objects with one name.
      former = @history.before(kind.table, row['oid'])[kind.table]
      same = now.values.select { |each| each['name'] == row['name'] && (!kind.owned? || each['uid'] == row['uid']) }
      other = same.find { |each| former.dig(each['oid'], 'name') != each['name'] } if kind.unique?
      return if other.nil?

      way = kind.renamed? ? 'rename that object first' : "transfer that object's resources to another owner and delete it, because OpenNebula can't rename a #{kind.name}"
      "#{kind.name} #{other['oid']} now has the same name: #{way}"
    end

    # After a restore, OpenNebula would give a higher number away again.
    def number(kind, row)
      last = @tables.last_number(kind.table)
      "OpenNebula has no record of having assigned ID #{row['oid']}" if last.nil? || row['oid'].to_i > last
    end

    def slave?
      @mode ||= @cloud.document('system.config').at_xpath('FEDERATION/MODE')&.text || 'STANDALONE'
      @mode == 'SLAVE'
    end

    def foreign(kind, row)
      { 'image' => :lost_file, 'network' => :taken_place }[kind.name]&.then { |question| send(question, row) }
    end

    # What is still there gets its former attributes by ordinary calls.
    def restore(kind, number, row)
      try("parts_of_#{SPECIAL[kind.name]}", number, row)
      body, now = [row['body'], @tables.rows(kind.table)[row['oid']]['body']].map { |text| Nokogiri::XML(text, &:huge).root }
      template = body.at_xpath('TEMPLATE')
      body.xpath(NOTES).each(&:remove)
      now.xpath(NOTES).each { |note| template&.add_child(note.dup) }
      if template && Undo.text(template) != Undo.text(now.at_xpath('TEMPLATE'))
        @cloud.call("#{kind.call}.update", number, Undo.text(template), Cloud::REPLACE)
      end
      differ = ->(*names) { names.any? { |name| body.at_xpath(name)&.text != now.at_xpath(name)&.text } }
      @cloud.call("#{kind.call}.rename", number, row['name']) if kind.renamed? && differ['NAME']
      @cloud.call('user.chgrp', number, row['gid'].to_i) if kind.name == 'user' && differ['GID']
      rights = body.at_xpath('PERMISSIONS') or return
      @cloud.call("#{kind.call}.chmod", number, *rights.element_children.map { |each| each.text.to_i }) if rights.to_xml != now.at_xpath('PERMISSIONS').to_xml
      @cloud.call("#{kind.call}.chown", number, *%w[UID GID].map { |name| body.at_xpath(name).text.to_i }) if differ['UID', 'GID']
    end

    # Those of the time before, and only if they are for this object. Only the master of a federation deletes them with an object.
    def rules(kind, id)
      return if slave?

      @tables.renew
      # Of two objects that both went, the first one is no longer in the lists of the second.
      former = { 'vdc_pool' => others('vdc_pool'), 'group_pool' => others('group_pool') }
      Rules.missing(@before['acl'].values, @tables.rows('acl').values).each do |rule|
        Rules.add(@cloud, rule) if Rules.mentions?(rule, kind, id) && !Rules.outdated?(rule, former, @tables)
      end
    end
  end
end
