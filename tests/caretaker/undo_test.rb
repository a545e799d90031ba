require_relative 'undo_cloud'

class UndoTest < Minitest::Test
  include UndoCloud

  def test_it_lists_what_is_gone_what_has_changed_and_what_is_new
    @cloud.sql("DELETE FROM template_pool WHERE oid = 5; UPDATE template_pool SET body = replace(body, '>64<', '>8192<')")
    template(7, 'new', 1)
    assert_equal [['gone', 'template', 5], ['changed', 'template', 6], ['new', 'template', 7]], states
    assert_equal ['TEMPLATE/MEMORY was 64, is now 8192'], task.list[:changes][1][:differences]
  end

  def test_a_deleted_object_gets_its_row_back_as_it_was
    before = rows('template_pool')
    @cloud.sql('DELETE FROM template_pool')
    plan = task.plan('template', "it's ä web")
    assert_equal [5], plan[:steps].map { |step| step[:id] }
    task.back(plan[:since], 'template/5', 'template/6')
    assert_equal before, rows('template_pool')
  end

  def test_a_changed_object_gets_its_attributes_back_by_ordinary_calls
    @cloud.sql("UPDATE template_pool SET body = replace(body, '>64<', '>8192<')")
    task.back(@time.to_i + 1, 'template/6')
    assert_includes @cloud.calls, ['template.update', 6, '<TEMPLATE><MEMORY>64</MEMORY></TEMPLATE>', Cloud::REPLACE]
    @cloud.restored(1_700_000_000)
    assert_raises(FinalStep::Refused) { task.back(@time.to_i + 1, 'template/6') }
  end

  def test_oneadmin_keeps_the_notes_of_machines_that_are_locked_now
    write = ->(attributes) { @cloud.sql("UPDATE user_pool SET body = '<USER><ID>0</ID><TEMPLATE>#{attributes}</TEMPLATE></USER>' WHERE oid = 0") }
    write.('<A>1</A><CHECK_LOCKS>5 1 kvm1</CHECK_LOCKS>')
    copy
    write.('<A>2</A><CHECK_LOCKS>7 1 kvm1</CHECK_LOCKS>')
    task.back(@time.to_f, 'user/0')
    assert_includes @cloud.calls, ['user.update', 0, '<TEMPLATE><A>1</A><CHECK_LOCKS>7 1 kvm1</CHECK_LOCKS></TEMPLATE>', Cloud::REPLACE]
  end

  def test_what_lived_between_two_copies_comes_back_too
    template(7, 'brief', 1)
    copy
    @cloud.sql('DELETE FROM template_pool WHERE oid = 7')
    copy
    assert_includes states, ['gone', 'template', 7]
    task.back(@time.to_i, 'template/7')
    assert_equal %w[5 6 7], rows('template_pool').map { |row| row['oid'] }
  end

  def test_an_owner_who_is_gone_comes_back_first_with_the_rules
    @cloud.sql('DELETE FROM template_pool WHERE oid = 5; DELETE FROM user_pool WHERE oid = 2; DELETE FROM acl')
    plan = task.plan('template', '5')
    assert_equal %w[user template], plan[:steps].map { |step| step[:kind] }
    task.back(plan[:since], 'user/2', 'template/5')
    assert_includes @cloud.calls, ['user.addgroup', 2, 1]
    assert_includes @cloud.calls, ['acl.addrule', *[4_294_967_298, 141_733_920_773, 1, 4_294_967_296].map { |part| part.to_s(16) }]
  end

  def network(id, more = '')
    body = "<VNET><ID>#{id}</ID><STATE>1</STATE><PREV_STATE>1</PREV_STATE><CLUSTERS></CLUSTERS><PARENT_NETWORK_ID></PARENT_NETWORK_ID>#{more}<AR_POOL></AR_POOL></VNET>"
    @cloud.sql("INSERT INTO network_pool VALUES (#{id}, 'net #{id}', '#{body}', 0, 1)")
  end

  def test_what_an_object_refers_to_comes_back_first
    @cloud.sql("INSERT INTO secgroup_pool VALUES (100, '3', '<SECURITY_GROUP/>', 0, 0), (3, 'web', '<SECURITY_GROUP/>', 0, 0)")
    network(3, '<TEMPLATE><SECURITY_GROUPS>0,3</SECURITY_GROUPS></TEMPLATE>')
    @cloud.sql("INSERT INTO vrouter_pool VALUES (1, 'router', '<VROUTER><TEMPLATE><NIC><NETWORK_ID>3</NETWORK_ID></NIC></TEMPLATE></VROUTER>', 0, 0);
                INSERT INTO pool_control VALUES ('vrouter_pool', 9), ('network_pool', 9), ('secgroup_pool', 200)")
    copy
    @cloud.sql('DELETE FROM vrouter_pool; DELETE FROM network_pool; DELETE FROM secgroup_pool')
    steps = task.plan('virtual-router', 'router', @time.to_i)[:steps]
    assert_equal [['security-group', 3], ['network', 3], ['virtual-router', 1]], steps.map { |step| step.values_at(:kind, :id) }
  end

  def test_a_vlan_that_an_interrupted_run_has_taken_is_free
    vlan = '<VN_MAD>802.1Q</VN_MAD><VLAN_ID_AUTOMATIC>1</VLAN_ID_AUTOMATIC><VLAN_ID>7</VLAN_ID>'
    network(3, vlan)
    @cloud.sql("INSERT INTO pool_control VALUES ('network_pool', 9); INSERT INTO network_vlan_bitmap VALUES (0, '#{[Zlib.deflate((1 << 7).to_s(2))].pack('m0')}')")
    copy
    @cloud.sql('DELETE FROM network_pool')
    assert_nil task.plan('network', '3', @time.to_f)[:steps].last[:reason]
    network(4, vlan)
    assert_match(/network 4 net 4 now uses its VLAN 7/, task.plan('network', '3', @time.to_f)[:steps].last[:reason])
    assert_raises(FinalStep::Refused) { task.back(@time.to_f, 'network/3') }
  end

  def test_an_owner_who_went_earlier_is_named
    copy
    @cloud.sql('DELETE FROM user_pool WHERE oid = 2')
    copy
    @cloud.sql('DELETE FROM template_pool')
    assert_match(/user 2, .* earlier --since/, task.plan('template', '5', @time.to_f)[:steps].last[:reason])
  end

  def test_a_vdc_comes_back_without_its_network_which_joins_it_later
    network(3)
    body = '<VDC><GROUPS></GROUPS><VNETS><VNET><ZONE_ID>0</ZONE_ID><VNET_ID>3</VNET_ID></VNET></VNETS></VDC>'
    @cloud.sql("INSERT INTO vdc_pool VALUES (100, 'vdc', '#{body}', 0, 0); INSERT INTO pool_control VALUES ('vdc_pool', 100), ('network_pool', 3)")
    copy
    @cloud.sql('DELETE FROM network_pool; DELETE FROM vdc_pool')
    @cloud.missing = [100, 0, 3]
    task.back(@time.to_i, 'vdc/100')
    @cloud.missing = nil
    task.back(@time.to_i, 'network/3')
    assert_includes @cloud.calls, ['vdc.addvnet', 100, 0, 3]
  end

  def test_two_copies_within_a_second_are_told_apart
    @memory.add(Undo::Database.new("#{@folder}/one.db").tap { @cloud.sql('DELETE FROM template_pool WHERE oid = 6') }, @time + 0.1)
    plan = task.plan('template', '6', @time.to_f + 0.05)
    task.back(plan[:since], 'template/6')
    assert_equal %w[5 6], rows('template_pool').map { |row| row['oid'] }.sort
  end

  def test_all_that_is_gone_comes_back_without_what_cannot
    @cloud.sql("INSERT INTO acl VALUES (5, 4294967296, 8589934592, 1, 4294967296)")
    copy
    @cloud.sql('DELETE FROM template_pool; DELETE FROM user_pool WHERE oid = 2; DELETE FROM acl')
    steps = task.plan('all', 'all', @time.to_f)[:steps].map { |step| "#{step[:kind]}/#{step[:id]}" }
    assert_equal %w[user/2 template/5 template/6 rule/5], steps
    template(9, '007', 1)
    answer = task.back(@time.to_f, *steps)
    assert_equal [steps - ['template/6'], 1], [answer[:done], answer[:problems].size]
    assert_match(/template 6: .* 9 now has the same name/, answer[:problems].first)
  end

  def test_a_renamed_object_is_found_by_its_new_name
    @cloud.sql("UPDATE template_pool SET name = 'new name' WHERE oid = 5")
    assert_equal [5], task.plan('templates', 'new name')[:steps].map { |step| step[:id] }
  end

  def test_it_replaces_nothing
    @cloud.sql("DELETE FROM user_pool WHERE oid = 2; INSERT INTO user_pool VALUES (9, 'alice', '<USER/>', 9, 1)")
    assert_match(/\Auser 9 now has the same name/, task.plan('user', '2')[:steps].last[:reason])
    assert_raises(FinalStep::Refused) { task.back(@time.to_i, 'user/2') }
    assert_equal %w[0 9], rows('user_pool').map { |row| row['oid'] }
  end

  def test_a_restored_database_gets_nothing_from_the_time_before
    @cloud.sql('DELETE FROM template_pool')
    @cloud.restored(1_700_000_000)
    assert_match(/hasn't been checked/, assert_raises(FinalStep::Refused) { task.back(@time.to_i, 'template/5') }.message)
    @cloud.restored('')
    @cloud.sql("UPDATE pool_control SET last_oid = 4 WHERE tablename = 'template_pool'")
    assert_match(/never|no record of having assigned ID 5/, task.plan('template', '5')[:steps].last[:reason])
  end

  def test_what_was_deleted_before_an_upgrade_stays_away
    @cloud.sql('DELETE FROM template_pool WHERE oid = 5')
    copy
    @cloud.sql("INSERT INTO db_versioning VALUES (1, '7.6.0')")
    assert_match(/just upgraded/, assert_raises(Problem) { task.list }.message)
    copy
    assert_empty states
  end

  def test_it_names_who_has_deleted_something_and_from_where
    notes = Image.path('/run/one/calls')
    File.write(notes, "#{(@time + 9).to_i} Req:1 UID:2 IP:192.0.2.7 one.template.delete invoked 5, 0\n")
    @cloud.sql('DELETE FROM template_pool WHERE oid = 5')
    assert_equal ['alice', '192.0.2.7', (@time + 9).to_i], task.list[:changes].first.values_at(:by, :address, :until)
    refute_path_exists notes
  end

  def test_other_replicas_know_calls_too
    FileUtils.mkdir_p("#{@folder}/undo")
    File.write("#{@folder}/undo/of-1", <<~TEXT)
      #{(@time + 5).to_i} 0 192.0.2.8 user delete 2
      #{(@time + 9).to_i} Req:1 UID:2 IP:::ffff:192.0.2.7 one.template.delete invoked 5, 0
    TEXT
    @cloud.sql('DELETE FROM template_pool WHERE oid = 5; DELETE FROM user_pool WHERE oid = 2')
    assert_equal [['oneadmin', '192.0.2.8'], ['alice', '192.0.2.7']], task.list[:changes].first(2).map { |change| change.values_at(:by, :address) }
  end

  def test_a_network_comes_back_as_it_was_before_its_deletion_began
    body = '<VNET><ID>3</ID><STATE>1</STATE><PREV_STATE>1</PREV_STATE><CLUSTERS></CLUSTERS><PARENT_NETWORK_ID></PARENT_NETWORK_ID>' \
           '<USED_LEASES>0</USED_LEASES><AR_POOL><AR><SIZE>9</SIZE></AR></AR_POOL></VNET>'
    @cloud.sql("INSERT INTO network_pool VALUES (3, 'net', '#{body}', 0, 0); INSERT INTO pool_control VALUES ('network_pool', 3)")
    copy
    @cloud.sql("UPDATE network_pool SET body = '<VNET><ID>3</ID><STATE><![CDATA[3]]></STATE><AR_POOL></AR_POOL></VNET>'")
    copy
    @cloud.sql('DELETE FROM network_pool')
    copy
    task.back(@time.to_i - 90, 'network/3')
    assert_equal body, rows('network_pool').first['body']
  end

  def test_a_copy_only_has_what_has_changed
    copy
    assert_equal 1, @memory.files.size
    template(7, 'new', 1)
    copy
    assert_equal 2, @memory.files.size
    assert_operator File.size(@memory.files.last.last), :<, 400
  end
end
