module Undo
  # Users, groups and VDCs. Each knows the others by lists, which calls of the API complete on both sides.
  module People
    # Lists of a VDC, with the call that adds to each. What is in them belongs to a zone.
    PARTS = { 'CLUSTERS/CLUSTER' => 'addcluster', 'HOSTS/HOST' => 'addhost', 'DATASTORES/DATASTORE' => 'adddatastore', 'VNETS/VNET' => 'addvnet' }.freeze

    private

    def make_user(id, row, body)
      empty(body, 'GROUPS')
      body.xpath('LOGIN_TOKEN').remove
      make_quotas('user', id)
      insert('user_pool', row, body)
      complete_user(id, row)
    end

    def complete_user(id, row)
      make_quotas('user', id)
      there = @tables.rows('group_pool').transform_values { |group| group['body'] }
      groups = ids(row['body'], 'GROUPS/ID') | once('user_pool', id, 'GROUPS/ID', 'group_pool')
      (groups - ids(@tables.rows('user_pool')[id.to_s]['body'], 'GROUPS/ID')).each do |group|
        join('user.addgroup', id, group) if there.key?(group.to_s)
      end
      others('group_pool').each do |group, former|
        next if !there.key?(group) || !ids(former['body'], 'ADMINS/ID').include?(id) || ids(there[group], 'ADMINS/ID').include?(id)

        join('group.addadmin', group.to_i, id)
      end
      count('user', id)
    end

    def make_group(id, row, body)
      empty(body, 'USERS', 'ADMINS')
      make_quotas('group', id)
      insert('group_pool', row, body)
      complete_group(id, row)
    end

    def complete_group(id, row)
      make_quotas('group', id)
      vlans = @before['group_vlans'][id.to_s]
      @writer.insert('group_vlans', vlans) if vlans && @tables.row('group_vlans', id).nil?
      now = @tables.rows('group_pool')[id.to_s]['body']
      users, admins = %w[USERS/ID ADMINS/ID].map { |path| (ids(row['body'], path) | once('group_pool', id, path, 'user_pool')) - ids(now, path) }
      members(id, users)
      admins.each { |user| join('group.addadmin', id, user) if @tables.rows('user_pool').key?(user.to_s) }
      vdcs(id)
      count('group', id)
    end

    def members(group, users)
      users.each do |user|
        now = @tables.rows('user_pool')[user.to_s] or next
        join('user.addgroup', user, group) unless now['gid'] == group.to_s
        join('user.chgrp', user, group) if @before['user_pool'].dig(user.to_s, 'gid') == group.to_s && now['gid'] != group.to_s
      end
    end

    # OpenNebula makes the group's rules for what these VDCs have.
    def vdcs(group)
      others('vdc_pool').each do |vdc, former|
        now = @tables.rows('vdc_pool')[vdc] or next
        join('vdc.addgroup', vdc.to_i, group) if ids(former['body'], 'GROUPS/ID').include?(group) && !ids(now['body'], 'GROUPS/ID').include?(group)
      end
    end

    def make_vdc(id, row, body)
      empty(body, 'GROUPS', *PARTS.keys.map { |path| path[/\w+/] })
      insert('vdc_pool', row, body)
      complete_vdc(id, row)
    end

    def complete_vdc(id, row)
      groups = (ids(row['body'], 'GROUPS/ID') | once('vdc_pool', id, 'GROUPS/ID', 'group_pool')) - ids(@tables.rows('vdc_pool')[id.to_s]['body'], 'GROUPS/ID')
      groups.each { |group| join('vdc.addgroup', id, group) if @tables.rows('group_pool').key?(group.to_s) }
      parts_of_vdc(id, row)
    end

    def parts_of_vdc(id, row)
      former, now = [row, @tables.rows('vdc_pool')[id.to_s]].map { |each| Nokogiri::XML(each['body'], &:huge).root }
      PARTS.each { |path, call| (parts(former, path) - parts(now, path)).each { |zone, object| put_into_vdc(call, id, zone, object) } }
    end

    # Somebody else may have done the same meanwhile. And oned leaves it to drivers such as LDAP who is in which group.
    def join(method, *numbers)
      @cloud.call(method, *numbers)
    rescue Cloud::Refusal => e
      return if e.message.include?('already')
      raise unless e.message.match?(/be manually managed|is not part of Group/)

      @advice |= ['ask users from a directory such as LDAP to log in again, which restores their groups']
    end

    # Pairs of a zone and an object.
    def parts(body, path)
      body.xpath(path).map { |part| part.element_children.map { |each| each.text.to_i } }
    end

    # VDCs that came back before their network.
    def network_in_vdcs(network)
      place = [@cloud.document('system.config').at_xpath('FEDERATION/ZONE_ID').to_s[/\d+/].to_i, network]
      others('vdc_pool').each do |vdc, former|
        now = @tables.rows('vdc_pool')[vdc] or next
        was, is = [former, now].map { |row| parts(Nokogiri::XML(row['body'], &:huge).root, 'VNETS/VNET').include?(place) }
        put_into_vdc('addvnet', vdc.to_i, *place) if was && !is
      end
    end

    # What is gone itself comes into the VDC when it is back.
    def put_into_vdc(call, *numbers)
      join("vdc.#{call}", *numbers)
    rescue Cloud::Refusal => e
      raise unless e.message.include?('Error getting')
    end

    # Rows of that time, and the last ones of what had gone earlier.
    def others(table)
      gone = @history.known(table).keys.select { |id| @history.gone(table, id) }
      gone.to_h { |id| [id, @history.before(table, id)[table][id]] }.merge(@before[table])
    end

    # Of two objects that both went, the first one is no longer in the lists of the second. So this gives what was in a list of the object
    # when it went itself, and is back.
    def once(table, id, path, other)
      @tables.rows(other).keys.select { |each| @history.gone(other, each) }.map(&:to_i).select do |each|
        row = @history.before(other, each.to_s)[table][id.to_s]
        row && ids(row['body'], path).include?(each)
      end
    end

    # The limits as they were.
    def make_quotas(name, id)
      table = "#{name}_quotas"
      former = @before[table][id.to_s]
      @writer.insert(table, former) if former && @tables.row(table, id).nil?
    end

    def count(name, id)
      return if id.zero? || @counts.renew(name, id)

      @advice << "repeat this command later: #{name} #{id} is changing too often for its quotas to be recalculated"
    end
  end
end
