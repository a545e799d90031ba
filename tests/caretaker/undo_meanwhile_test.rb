require_relative 'undo_cloud'

# Much has happened since something was deleted or changed. Nobody may get more than he had, or what is somebody else's now.
class UndoMeanwhileTest < Minitest::Test
  include UndoCloud

  def test_who_left_a_group_stays_away_when_its_template_becomes_what_it_was
    @cloud.sql("INSERT INTO acl VALUES (5, #{Undo::Rules::GROUP | 1}, #{Undo::Rules::RESOURCES['NET'] | Undo::Rules::ONE | 3}, 1, 4294967296);
                UPDATE group_pool SET body = replace(body, '</GROUP>', '<TEMPLATE><VIEWS>cloud</VIEWS></TEMPLATE></GROUP>')")
    copy
    @cloud.sql("DELETE FROM acl WHERE oid = 5; UPDATE user_pool SET gid = 0 WHERE oid = 2;
                UPDATE group_pool SET body = replace(replace(body, '<ID>2</ID>', ''), 'cloud', 'admin')")
    assert_equal ['TEMPLATE/VIEWS was cloud, is now admin', 'USERS no longer includes 2 (not reverted)'], task.plan('group', '1', @time.to_f)[:steps].last[:differences]
    task.back(@time.to_f, 'group/1')
    assert_equal [['group.update', 1, '<TEMPLATE><VIEWS>cloud</VIEWS></TEMPLATE>', Cloud::REPLACE]], @cloud.calls
  end

  def test_a_group_gets_no_rule_for_what_its_vdc_has_lost
    cluster = '<CLUSTER><ZONE_ID>0</ZONE_ID><CLUSTER_ID>7</CLUSTER_ID></CLUSTER>'
    body = "<VDC><ID>100</ID><GROUPS><ID>1</ID></GROUPS><CLUSTERS>#{cluster}</CLUSTERS></VDC>"
    rule = [Undo::Rules::GROUP | 1, Undo::Rules::RESOURCES['HOST'] | Undo::Rules::CLUSTER | 7, 2, Undo::Rules::ONE]
    own = [Undo::Rules::GROUP | 1, Undo::Rules::RESOURCES['NET'] | Undo::Rules::ONE | 3, 1, Undo::Rules::ONE]
    @cloud.sql("INSERT INTO vdc_pool VALUES (100, 'vdc', '#{body}', 0, 0); INSERT INTO acl VALUES (5, #{rule.join(', ')}), (6, #{own.join(', ')})")
    copy
    @cloud.sql("DELETE FROM group_pool; DELETE FROM acl; UPDATE vdc_pool SET body = replace(replace(body, '<ID>1</ID>', ''), '#{cluster}', '')")
    task.back(@time.to_f, 'group/1')
    assert_includes @cloud.calls, ['vdc.addgroup', 100, 1]
    assert_equal [['acl.addrule', *own.map { |part| part.to_s(16) }]], @cloud.calls.select { |call| call.first == 'acl.addrule' }
  end

  # OpenNebula has deleted their rules itself. An admin may write into the template of his group, which comes before the list of them.
  def test_all_that_is_gone_is_without_the_rights_of_parts_and_admins_that_were_taken_away
    cluster, admin = '<CLUSTER><ZONE_ID>0</ZONE_ID><CLUSTER_ID>7</CLUSTER_ID></CLUSTER>', '<ADMINS><ID>2</ID></ADMINS>'
    written = '<TEMPLATE><NOTE><![CDATA[<ADMINS></ADMINS>]]></NOTE></TEMPLATE>'
    @cloud.sql("INSERT INTO vdc_pool VALUES (100, 'vdc', '<VDC><ID>100</ID><GROUPS><ID>1</ID></GROUPS><CLUSTERS>#{cluster}</CLUSTERS></VDC>', 0, 0);
                UPDATE group_pool SET body = replace(replace(body, '<ADMINS></ADMINS>', '#{admin}'), '<USERS>', '#{written}<USERS>')")
    kinds, one, group, all = Undo::Rules::RESOURCES, Undo::Rules::ONE, Undo::Rules::GROUP, Undo::Rules::ALL
    rules = [[group | 1, kinds['HOST'] | Undo::Rules::CLUSTER | 7, 2, one], [one | 2, kinds['USER'] | group | 1, 15, all],
             [one | 2, kinds['GROUP'] | one | 1, 2, all], [one | 2, kinds['VROUTER'] | all, 8, all], [one | 2, kinds['NET'] | one | 3, 1, all]]
    rules.each.with_index(10) { |rule, number| @cloud.sql("INSERT INTO acl VALUES (#{number}, #{rule.join(', ')})") }
    copy
    @cloud.sql("DELETE FROM acl WHERE oid > 9; UPDATE vdc_pool SET body = replace(body, '#{cluster}', ''); UPDATE group_pool SET body = replace(body, '#{admin}', '')")
    assert_equal ['rule/14'], task.plan('all', 'all', @time.to_f)[:steps].map { |step| "#{step[:kind]}/#{step[:id]}" }
    assert_match(/when a VDC resource/, assert_raises(FinalStep::Refused) { task.back(@time.to_f, 'rule/10') }.message)
    @cloud.restored(1_700_000_000)
    assert_match(/hasn't been checked/, assert_raises(FinalStep::Refused) { task.back(@time.to_f, 'rule/14') }.message)
    assert_empty @cloud.calls
  end

  def network(id, driver, vlan, more = '')
    body = "<VNET><ID>#{id}</ID><STATE>1</STATE><PREV_STATE>1</PREV_STATE><CLUSTERS></CLUSTERS><PARENT_NETWORK_ID></PARENT_NETWORK_ID><VN_MAD>#{driver}</VN_MAD>" \
           "<VLAN_ID>#{vlan}</VLAN_ID>#{more}<AR_POOL></AR_POOL></VNET>"
    @cloud.sql("INSERT INTO network_pool VALUES (#{id}, 'net#{id}', '#{body}', 0, 1)")
    true
  end

  # oned would read such a list from its wrong end, and give VLANs away that others have.
  def test_a_number_of_vxlan_is_not_noted_among_vlans
    given = [Zlib.deflate(((1 << 4095) | 6).to_s(2))].pack('m0')
    @cloud.sql("INSERT INTO pool_control VALUES ('network_pool', 9); INSERT INTO network_vlan_bitmap VALUES (0, '#{given}')")
    network(3, 'vxlan', 10_003, '<VLAN_ID_AUTOMATIC>1</VLAN_ID_AUTOMATIC>')
    copy
    @cloud.sql('DELETE FROM network_pool')
    task.back(@time.to_f, 'network/3')
    assert_equal [given, %w[3]], [rows('network_vlan_bitmap').first['map'], rows('network_pool').map { |row| row['oid'] }]
  end

  def test_a_vlan_of_two_networks_that_had_it_before_is_no_obstacle
    @cloud.sql("INSERT INTO pool_control VALUES ('network_pool', 9)")
    [3, 4].each { |id| network(id, '802.1Q', 50) }
    copy
    @cloud.sql('DELETE FROM network_pool WHERE oid = 3')
    assert_nil task.plan('network', 'net3', @time.to_f)[:steps].last[:reason]
    network(5, '802.1Q', 50)
    assert_match(/network 5 net5 now uses its VLAN 50/, task.plan('network', 'net3', @time.to_f)[:steps].last[:reason])
  end

  def test_addresses_that_a_new_network_gives_away_do_not_come_back
    range = ->(ip) { "<AR_POOL><AR><IP><![CDATA[#{ip}]]></IP><SIZE>10</SIZE></AR></AR_POOL>" }
    place = ->(id, ip) { @cloud.sql("UPDATE network_pool SET body = replace(body, '<AR_POOL></AR_POOL>', '<BRIDGE>br0</BRIDGE>#{range[ip]}') WHERE oid = #{id}") }
    @cloud.sql("INSERT INTO pool_control VALUES ('network_pool', 9)")
    network(3, 'bridge', '') && place[3, '10.0.0.10']
    copy
    @cloud.sql('DELETE FROM network_pool')
    network(4, 'bridge', '') && place[4, '10.0.0.20']
    assert_nil task.plan('network', 'net3', @time.to_f)[:steps].last[:reason]
    network(5, 'bridge', '') && place[5, '10.0.0.1']
    assert_equal 'network 5 net5 now uses its addresses', task.plan('network', 'net3', @time.to_f)[:steps].last[:reason]
  end

  def test_a_user_of_a_directory_comes_back_with_rules_and_without_groups
    @cloud.sql('DELETE FROM user_pool WHERE oid = 2; DELETE FROM acl')
    @cloud.refusals = { 'user.addgroup' => 'Groups cannot be manually managed for auth driver ldap' }
    answer = task.back(@time.to_f, 'user/2')
    assert_equal [['user/2'], 1], [answer[:done], answer[:advice].grep(/log in again/).size]
    assert_equal ['acl.addrule'], @cloud.calls.map(&:first)
  end

  def test_what_a_killed_run_has_begun_is_completed_once
    @cloud.sql('DELETE FROM user_pool WHERE oid = 2; DELETE FROM acl')
    @cloud.refusals = { 'user.addgroup' => 'oned has ended' }
    assert_raises(Cloud::Refusal) { task.back(@time.to_f, 'user/2') }
    @cloud.refusals = nil
    assert_equal %w[user/2 rule/4], task.plan('all', 'all', @time.to_f)[:steps].map { |step| "#{step[:kind]}/#{step[:id]}" }
    2.times { task.back(@time.to_f, 'user/2') }
    assert_equal [['user.addgroup', 2, 1]], @cloud.calls.select { |call| call.first == 'user.addgroup' }
  end

  def test_one_of_several_users_with_the_same_name_for_something_is_not_guessed
    @cloud.sql("INSERT INTO template_pool VALUES (7, '007', '<VMTEMPLATE/>', 0, 0)")
    copy
    @cloud.sql('DELETE FROM template_pool')
    assert_match(/specify one of these IDs instead: [67] of \w+, [67] of/, assert_raises(Problem) { task.plan('template', '007', @time.to_f) }.message)
    assert_equal [6], task.plan('template', '6', @time.to_f)[:steps].map { |step| step[:id] }
  end

  def test_nothing_comes_from_another_cloud_that_was_here_before
    @cloud.sql("DELETE FROM template_pool; DELETE FROM user_pool WHERE oid = 2; UPDATE db_versioning SET version = '7.4.0 since yesterday'")
    copy
    assert_empty states
  end

  # In a federation, the shared tables get it earlier.
  def test_nothing_comes_from_before_an_upgrade_of_this_zone
    @cloud.sql("INSERT INTO local_db_versioning VALUES (0, '7.2.0', '', 0, 0)")
    copy
    @cloud.sql('DELETE FROM template_pool WHERE oid = 5')
    assert_equal [['gone', 'template', 5]], states
    copy
    @cloud.sql("INSERT INTO local_db_versioning VALUES (1, '7.4.0', '', 0, 0)")
    assert_match(/just upgraded/, assert_raises(Problem) { task.list }.message)
    copy
    assert_empty states
  end

  def test_a_file_that_another_image_has_now_gets_no_second_one
    source = "#{@folder}/disk"
    File.write(source, 'disk')
    image = ->(id) { "INSERT INTO image_pool VALUES (#{id}, 'i#{id}', '<IMAGE><ID>#{id}</ID><SOURCE><![CDATA[#{source}]]></SOURCE><DATASTORE_ID>1</DATASTORE_ID></IMAGE>', 0, 1);" }
    @cloud.sql("#{image[3]} INSERT INTO datastore_pool VALUES (1, 'default', '<DATASTORE/>', 0, 0); INSERT INTO pool_control VALUES ('image_pool', 9)")
    copy
    @cloud.sql('DELETE FROM image_pool')
    assert_nil task.plan('image', 'i3', @time.to_f)[:steps].last[:reason]
    @cloud.sql(image[4])
    assert_equal 'image 4 i4 now uses its file', task.plan('image', 'i3', @time.to_f)[:steps].last[:reason]
  end

  # A month of copies, and one of a moment when the clock was ten years ahead.
  def test_a_wrong_clock_forgets_nothing
    database = Undo::Database.new("#{@folder}/one.db")
    # The extra second keeps the oldest copy off the retention limit.
    later = ->(days) { @memory.add(database, @time + (days * 86_401)) }
    1.upto(35, &later)
    left = @memory.files.size
    assert_includes 28..30, left
    later.(3650)
    assert_equal left, @memory.files.size
    assert_match(/the system date is 1970-01-01/, assert_raises(Problem) { @memory.add(database, Time.at(0)) }.message)
  end

  def test_copies_keep_their_order_when_the_clock_was_ahead
    @memory.add(Undo::Database.new("#{@folder}/one.db").tap { template(7, 'seven', 1) }, @time + 90_000)
    @cloud.sql("UPDATE template_pool SET name = 'right' WHERE oid = 7")
    copy
    @cloud.sql('DELETE FROM template_pool WHERE oid = 7')
    copy
    assert_equal ['right'], task.list[:changes].select { |change| change[:id] == 7 }.map { |change| change[:name] }
  end
end
