require 'nokogiri'
require_relative 'belonging'
require_relative 'command'
require_relative 'oned'

# OpenNebula's objects, through its API. Passwords never stand on a command line this way.
class Cloud
  # oned gives no answer. It may be starting.
  class Silence < Problem; end
  # It refuses a call.
  class Refusal < Problem
    # True if the object doesn't exist. oned also refuses for other reasons, which say nothing about the object.
    def missing?
      MISSING.match?(message)
    end

    # True if no replica leads, so that the same call may work later.
    def leaderless?
      LEADERLESS.match?(message)
    end
  end

  MARK = Belonging::MARK
  MINE, EVERYBODY = -3, -2
  ALL = -1
  REPLACE, APPEND = 0, 1
  # Kinds that every user can make. OpenNebula lists only some, unless it is asked for all of all users.
  USERS = %w[backupjob image template vm vn].freeze

  # Copies from which backups are read instead of OpenNebula's own repositories; usually nil.
  attr_accessor :copies

  # Seconds between two calls of an oned that is starting.
  PAUSE = 5

  # Answers of a replica that can't pass a call on to the leader, or of a new leader that doesn't accept calls yet.
  LEADERLESS = /no leader found|in election mode|is replicating log|libcurl failed.*Failed to connect/m.freeze

  # How oned words its error NO_EXISTS.
  MISSING = /\] Error getting /.freeze

  # Exists only with several replicas.
  MEMBERS_FILE = '/run/one/members'.freeze

  # Number of times that oned has ended meanwhile.
  attr_reader :interruptions

  # PATIENCE is the number of seconds that oned may take to start again.
  def initialize(oned, patience: 0)
    @oned, @patience, @interruptions = oned, patience, 0
  end

  # The answer to a method, or a sentence that says why there is none.
  def call(method, *values)
    waited = 0
    begin
      @oned.call("one.#{method}", *values)
    rescue Oned::Silent => e
      # Nobody got the call then, so it can be sent again.
      again = e.message.match?(e.is_a?(Oned::Refused) ? LEADERLESS : /connection refused/i) && waited < @patience
      raise e.is_a?(Oned::Refused) ? Refusal : Silence, e.message.sub(/\Aone\./, '') unless again

      @interruptions += 1 if waited.zero?
      waited += PAUSE
      sleep PAUSE
      retry
    end
  end

  # The Raft term, which rises with each leader election, or nil with a single replica. A deposed leader's drivers keep running, but
  # their results are discarded.
  def read_term
    document('zone.raftstatus').at_xpath('TERM').text if File.exist?(MEMBERS_FILE)
  end

  # The cloud as a user sees it, who is given by his number. oned decides what he may do there.
  def as(user)
    Cloud.new(@oned.as(show('user', user).at_xpath('NAME').text), patience: @patience)
  end

  def document(method, *values)
    Nokogiri::XML(call(method, *values), &:huge).root
  end

  # An object of a kind such as "vm", with all of its fields.
  def show(kind, id, *values)
    document("#{kind}.info", id, *values)
  end

  # The IDs of the objects that an SQL `FROM` clause selects, which is much cheaper than listing their pool.
  def select_ids(source)
    document('system.sqlquery', "SELECT oid FROM #{source}").xpath('RESULT/ROW').map { |row| Integer(row.text) }
  end

  # Sets a VM's empty DEPLOY_ID to the name of its domain. oned has no API for that, and a concurrent update by oned can undo it.
  def store_deploy_id(id)
    empty, named = ['', "one-#{id}"].map { |name| "'</ETIME><DEPLOY_ID>#{name}</DEPLOY_ID>'" }
    call('system.sql', "UPDATE vm_pool SET body = REPLACE(body, #{empty}, #{named}), short_body = REPLACE(short_body, #{empty}, #{named}) WHERE oid = #{id}",
         false)
  end

  # Changes an object where the API doesn't allow it. The texts must have no quotes, and a concurrent update by oned can undo it.
  def replace_text(table, id, former, current)
    call('system.sql', "UPDATE #{table} SET body = REPLACE(body, '#{former}', '#{current}') WHERE oid = #{id}", false)
  end

  # The rows of an SQL query, each as text by column name.
  def query(sql)
    document('system.sqlquery', sql).xpath('RESULT/ROW').map { |row| row.element_children.to_h { |column| [column.name, column.text] } }
  end

  # oned refuses to show an object that doesn't exist.
  def exists?(kind, id)
    show(kind, id) && true
  rescue Refusal => e
    raise unless e.missing?

    false
  end

  # Reason of a failure, without the time that OpenNebula writes before it.
  def self.reason(text)
    text.to_s[/\A(?:\w{3} \w{3} +\d+ [\d:]+ \d{4} ?: ?)?(.+)/m, 1]
  end

  # Objects of a kind; virtual machines in a state. Where every user can make some, these are only oneadmin's.
  def list(kind, *state)
    found = everybodys(kind, *state)
    USERS.include?(kind) ? found.select { |one| Belonging.oneadmins?(one) } : found
  end

  # The same of all users. Don't look here for a name or an attribute: anybody may have written it.
  def everybodys(kind, *state)
    range = USERS.include?(kind) ? [EVERYBODY, ALL, ALL] : []
    document("#{kind}pool.info", *range, *state).element_children
  end

  # In XML, a text stays what it is, whatever characters are in it.
  def self.template(attributes)
    Nokogiri::XML::Builder.new do |xml|
      xml.TEMPLATE { attributes.each { |name, value| put(xml, name, value) } }
    end.doc.root.to_xml
  end

  def self.put(xml, name, value)
    # OpenNebula leaves out an element without any text, and keeps the old value.
    return xml.send("#{name}_") { xml.cdata('') } if value.to_s.empty?
    return xml.send("#{name}_", value.to_s) unless value.is_a?(Hash)

    xml.send("#{name}_") { value.each { |key, inner| put(xml, key, inner) } }
  end
  private_class_method :put

  def update(kind, id, attributes)
    call("#{kind}.update", id, Cloud.template(attributes), APPEND)
  end

  # The objects of a kind that are made here. Only the long list of virtual machines has their marks.
  def managed(kind)
    found = kind == 'vm' ? document('vmpool.infoextended', MINE, ALL, ALL, ALL).element_children : list(kind)
    found.select { |one| Belonging.ours?(one) }
  end
end
