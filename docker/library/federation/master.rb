require 'digest'
require_relative '../runtime/oned'
require_relative 'shared_tables'

module Federation
  # Questions of a zone to the master of its federation, as oneadmin, whose password all zones share.
  class Master < Oned
    # Makes the zone if the master has none of this name, and prints its ID as a comment before the shared tables. Input: the
    # account that the zone's daemons log in with, "NAME:PASSWORD".
    def join(kind, schema, name, endpoint, *servers)
      compare(schema)
      problem = other_kind(kind)
      raise Refused, problem if problem

      known = id_of('zone_pool', name)
      refuse_other(name, known, endpoint) if known
      id = known || call('one.zone.allocate', %(NAME="#{name}"\nENDPOINT="#{endpoint}")).to_i
      make_account(*$stdin.read.chomp.split(':', 2))
      show_own_address
      update(id, endpoint, servers)
      puts "-- #{id}", SharedTables.new(self, kind, joins: true).statements
    end

    # Prints the shared tables as SQL for a database of the kind "sqlite" or "mysql".
    def tables(kind, schema)
      compare(schema)
      puts SharedTables.new(self, kind).statements
    end

    # Checks that the master has this record in its log, and can go on from there; the code is 3 if not. Input: the
    # record's statement as oned stores it. With an endpoint, the master learns where the zone is, and its servers if
    # there are several.
    def follow(kind, name, id, index, endpoint = nil, *servers)
      Array(other_kind(kind)).each { |problem| warn "master: #{problem}" }
      raise Refused, "zone #{name} with ID #{id} doesn't exist" unless id_of('zone_pool', name) == id.to_i

      show_own_address
      update(id.to_i, endpoint, servers) if endpoint
      exit 3 unless rows("SELECT sqlcmd FROM logdb WHERE fed_index = #{Integer(index)}").map(&:values) == [[$stdin.read.chomp]]
    end

    # The answer to a query: a hash for each row.
    def rows(query)
      document('one.system.sqlquery', query).xpath('//ROW').map do |row|
        # oned encodes what begins like XML.
        row.elements.to_h { |each| each.name.end_with?('64') ? [each.name[..-3], each.text.unpack1('m')] : [each.name, each.text] }
      end
    end

    private

    def compare(schema)
      own = rows('SELECT version FROM db_versioning ORDER BY oid DESC LIMIT 1').first['version']
      return if own == schema

      raise Silent, "the master's database is from OpenNebula #{own}, but this zone's is from #{schema}. All zones need the same version; upgrade the master first"
    end

    # Problem if the master's database is of another kind, or nil. Zones get the master's SQL, in which SQLite and MariaDB
    # write an apostrophe differently.
    def other_kind(kind)
      own = document('one.system.config').at_xpath('//DB/BACKEND')&.text
      return if own.nil? || own == kind

      names = { 'sqlite' => 'SQLite', 'mysql' => 'MariaDB or MySQL' }
      "the master uses #{names.fetch(own, own)}, but this zone uses #{names[kind]}, so an apostrophe in a shared name would stop this zone. " \
        'Set `database` on both front-ends or on neither'
    end

    def id_of(table, name)
      rows("SELECT oid FROM #{table} WHERE name = '#{name}'").first&.fetch('oid')&.to_i
    end

    def refuse_other(name, id, endpoint)
      found = document('one.zone.info', id).at_xpath('/ZONE/TEMPLATE/ENDPOINT').text
      return if found == endpoint

      raise Refused, "zone #{name} already exists at #{found}. Set federation.zone to another name, or run " \
                     "`onezone delete #{name}` on the master if that front-end no longer exists"
    end

    # Such accounts log in with the hash of their password.
    def make_account(name, password)
      hash = Digest::SHA256.hexdigest(password)
      if (id = id_of('user_pool', name))
        call('one.user.passwd', id, hash)
      else
        id = call('one.user.allocate', name, hash, 'server_cipher').to_i
      end
      call('one.user.chgrp', id, 0)
    end

    # Sunstone of other zones takes it from there. oned makes the zone with addresses that only lead to itself, also one for gRPC.
    def show_own_address
      template = document('one.zone.info', 0).at_xpath('/ZONE/TEMPLATE')
      known = template.at_xpath('ENDPOINT').text
      is_local = known.match?(%r{\Ahttp://localhost:\d+/RPC2\z})
      attributes = is_local ? [%(ENDPOINT="#{@url}")] : []
      consoles = consoles_at(is_local ? @url : known)
      attributes << %(FIREEDGE_ENDPOINT="#{consoles}") if consoles && (is_local || !template.at_xpath('FIREEDGE_ENDPOINT'))
      call('one.zone.update', 0, attributes.join("\n"), is_local ? 0 : 1) unless attributes.empty?
    end

    # Address at which FireEdge of other zones opens consoles. Without it, FireEdge speaks no TLS there.
    def consoles_at(endpoint)
      url = URI(endpoint)
      "https://#{url.host}:2616" if url.scheme == 'https'
    end

    # An address that a user has set stays.
    def show_consoles(template, former, endpoint)
      known = template.at_xpath('FIREEDGE_ENDPOINT')
      return if known && known.text != consoles_at(former)

      known&.remove
      consoles = consoles_at(endpoint)
      template.add_child("<FIREEDGE_ENDPOINT>#{consoles}</FIREEDGE_ENDPOINT>") if consoles
    end

    # Servers are NAME=ENDPOINT each, by ordinal.
    def update(id, endpoint, servers)
      zone = document('one.zone.info', id).root
      former = zone.to_xml
      known = zone.at_xpath('TEMPLATE/ENDPOINT')
      show_consoles(known.parent, known.text, endpoint)
      known.content = endpoint
      zone.at_xpath('SERVER_POOL').children = servers.each_with_index.map do |server, number|
        name, address = server.split('=', 2)
        "<SERVER><ENDPOINT>#{address}</ENDPOINT><ID>#{number}</ID><NAME>#{name}</NAME></SERVER>"
      end.join
      call('one.zone.updatedb', id, zone.to_xml) unless zone.to_xml == former
    end
  end
end

begin
  Federation::Master.new(url: ENV.fetch('OPENNEBULA_MASTER_ONED')).public_send(*ARGV)
rescue Oned::Silent => e
  warn "master: #{e.message}"
  exit e.is_a?(Oned::Refused) ? 1 : 75
end
