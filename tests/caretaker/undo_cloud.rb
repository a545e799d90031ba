require 'open3'
require_relative 'support'
Image.load('undo/task')

# The API of a cloud whose database is a small file. It notes the other calls.
class SmallCloud
  attr_reader :calls

  def initialize(file)
    @file, @calls, @marks = file, [], {}
  end

  def sql(statement)
    out, status = Open3.capture2e('sqlite3', '-bail', @file, statement)
    raise Cloud::Refusal, out unless status.success?
  end

  def call(method, *values)
    raise Cloud::Refusal, "[one.#{method}] Error getting it" if values == @missing
    raise Cloud::Refusal, @refusals[method] if @refusals&.key?(method)

    method == 'system.sql' ? sql(values.first) : @calls << [method, *values]
    ''
  end

  # A call with these values names something that is gone.
  attr_writer :missing

  # What oned says to some methods.
  attr_writer :refusals

  # Whether it is a zone whose users another one has.
  attr_writer :mode

  def document(_method)
    Nokogiri::XML("<CONFIGURATION><DB><BACKEND>sqlite</BACKEND></DB><FEDERATION><MODE>#{@mode}</MODE></FEDERATION></CONFIGURATION>").root
  end

  def restored(time)
    @marks[Reality::MARK] = time
  end

  def update(_kind, _id, attributes)
    @marks.merge!(attributes)
  end

  def show(*)
    Nokogiri::XML("<CLUSTER><TEMPLATE>#{@marks.map { |name, value| "<#{name}>#{value}</#{name}>" }.join}</TEMPLATE></CLUSTER>").root
  end
end

# A small database with a user, templates and a rule, and copies of it.
module UndoCloud
  OWNED = 'oid INTEGER PRIMARY KEY, name TEXT, body TEXT, uid INTEGER, gid INTEGER'.freeze
  COLUMNS = Undo::TABLES.to_h { |table| [table, OWNED] }.merge(
    'document_pool' => "#{OWNED}, type INTEGER", 'db_versioning' => 'oid INTEGER PRIMARY KEY, version TEXT',
    'acl' => 'oid INTEGER PRIMARY KEY, userset INTEGER, resource INTEGER, rights INTEGER, zone INTEGER',
    'user_quotas' => 'user_oid INTEGER PRIMARY KEY, body TEXT', 'group_quotas' => 'group_oid INTEGER PRIMARY KEY, body TEXT',
    'group_vlans' => 'group_oid INTEGER PRIMARY KEY, body TEXT', 'cluster_pool' => OWNED,
    'datastore_pool' => OWNED, 'network_vlan_bitmap' => 'id INTEGER PRIMARY KEY, map TEXT', 'pool_control' => 'tablename TEXT, last_oid INTEGER'
  ).freeze
  ALICE = '<USER><ID>2</ID><GID>1</GID><GROUPS><ID>1</ID></GROUPS><GNAME>users</GNAME><NAME>alice</NAME><PASSWORD>x</PASSWORD></USER>'.freeze

  # The hour before the tests. All begin with the same database and its first copy. Starting on the hour keeps a test's copies within
  # one day, and the half second puts `@time.to_i` before the last copy.
  BEGINNING = Time.at(((Time.now.to_i / 3600) - 1) * 3600, 500, :millisecond)

  def setup
    @folder, made = Dir.mktmpdir(nil, Image::MEMORY), "#{Image::ROOT}/undo-cloud"
    @cloud = SmallCloud.new("#{@folder}/one.db")
    @memory = Undo::Memory.new("#{@folder}/undo")
    @time = BEGINNING
    if File.exist?(made)
      FileUtils.cp_r("#{made}/.", @folder)
      @time += 60
    else
      make_database
      copy
      FileUtils.cp_r(@folder, made)
    end
  end

  def make_database
    @cloud.sql("BEGIN; #{COLUMNS.map { |table, columns| "CREATE TABLE #{table} (#{columns});" }.join} COMMIT")
    @cloud.sql(<<~SQL)
      INSERT INTO db_versioning VALUES (0, '7.4.0');
      INSERT INTO cluster_pool VALUES (0, 'default', '<CLUSTER><TEMPLATE></TEMPLATE></CLUSTER>', 0, 0);
      INSERT INTO pool_control VALUES ('template_pool', 7), ('user_pool', 2), ('group_pool', 100);
      INSERT INTO group_pool VALUES (1, 'users', '<GROUP><ID>1</ID><NAME>users</NAME><USERS><ID>2</ID></USERS><ADMINS></ADMINS></GROUP>', 0, 1);
      INSERT INTO user_pool VALUES (0, 'oneadmin', '<USER><ID>0</ID><NAME>oneadmin</NAME></USER>', 0, 0), (2, 'alice', '#{ALICE}', 2, 1);
      INSERT INTO acl VALUES (4, 4294967298, 141733920773, 1, 4294967296);
    SQL
    template(5, "it's ä web", 2048)
    template(6, '007', 64)
  end

  def teardown
    FileUtils.rm_rf(@folder) if @folder
  end

  def template(id, name, memory)
    body = "<VMTEMPLATE><ID>#{id}</ID><UID>2</UID><GID>1</GID><UNAME>alice</UNAME><GNAME>users</GNAME><NAME>#{name}</NAME>" \
           "<TEMPLATE><MEMORY>#{memory}</MEMORY></TEMPLATE></VMTEMPLATE>"
    @cloud.sql("INSERT INTO template_pool VALUES (#{id}, #{[name, body].map { |text| "'#{text.gsub("'", "''")}'" }.join(', ')}, 2, 1)")
  end

  # Each copy is a minute later.
  def copy
    @memory.add(Undo::Database.new("#{@folder}/one.db"), @time += 60)
  end

  def task
    Undo::Task.new(@cloud, database: Undo::Database.new("#{@folder}/one.db"), memory: @memory)
  end

  def rows(table)
    Undo::Database.new("#{@folder}/one.db").rows(table)
  end

  def states
    task.list[:changes].map { |change| change.values_at(:state, :kind, :id) }
  end
end
