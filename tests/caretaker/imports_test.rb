require 'nokogiri'
require 'open3'
require 'webrick'
require_relative 'support'

Image.load('confinement/driver', 'imports/download', 'imports/driver', 'imports/header', 'imports/request')

# QEMU's own tool writes the disks, and says which of them need another file.
class ImportedDiskTest < Minitest::Test
  SELF_CONTAINED = ['raw', 'qcow', 'qcow2', 'qcow2 -o compat=0.10', 'qcow2 -o extended_l2=on,lazy_refcounts=on', 'qed', 'vdi', 'vpc', 'vmdk',
                    'vmdk -o subformat=streamOptimized'].freeze
  REFERRING = {
    'qcow -b base -F raw' => :backing_file, 'qcow2 -b base -F raw' => :backing_file, 'qed -b base -F raw' => :backing_file,
    'qcow2 -o data_file=canary' => :data_file, 'vmdk -b base.vmdk -F vmdk' => :extent_file,
    'vmdk -o subformat=monolithicFlat' => :extent_file, 'vmdk -o subformat=twoGbMaxExtentSparse' => :extent_file
  }.freeze

  def setup
    @folder = Dir.mktmpdir('disks-', Image::ROOT)
    create('raw', 'base')
    create('vmdk', 'base.vmdk')
  end

  def create(options, name = 'disk')
    system("qemu-img create -q -f #{options} #{name} 1M", chdir: @folder, exception: true, err: File::NULL)
    File.binread("#{@folder}/#{name}")
  end

  def filter(bytes) = Open3.capture3('ruby', '--disable=gems', "#{ENV.fetch('LIBRARY')}/imports/filter.rb", stdin_data: bytes, binmode: true)

  def test_finds_the_reference_of_each_format
    SELF_CONTAINED.each { |options| assert_nil Imports::Header.find_reference(create(options)[0, 16_384]), options }
    REFERRING.each { |options, kind| assert_equal kind, Imports::Header.find_reference(create(options)[0, 16_384]), options }
  end

  def test_a_sparse_vmdk_without_capacity_is_a_list_of_files
    disk = create('vmdk')
    disk[12, 8] = "\0" * 8
    assert_equal :extent_file, Imports::Header.find_reference(disk)
  end

  def test_the_filter_copies_every_byte_or_none
    ['', 'version=10', Random.new(1).bytes(100_000), create('qcow2')].each { |bytes| assert_equal bytes, filter(bytes).first }
    output, error, status = filter(create('qcow2 -b base -F raw'))
    assert_equal ['', 1], [output, status.exitstatus]
    assert_includes error, 'an external backing file'
  end
end

# Nothing is sent to any of these addresses.
class DownloadDestinationTest < Minitest::Test
  LOCAL = %w[127.0.0.2 0.0.0.0 ::1 :: ::ffff:127.0.0.1 10.244.1.2 169.254.0.9 ::ffff:169.254.0.9 64:ff9b::a9fe:9 fe80::9%eth0 168.63.129.16].freeze
  PRIVATE = %w[10.96.0.1 172.31.0.1 192.168.0.1 100.64.0.1 198.18.0.1 224.0.0.1 255.255.255.255 fd00::1 ::ffff:10.0.0.7 64:ff9b::a00:7 2002:a00:7::
               2001:db8::1 34.118.224.1].freeze
  PUBLIC = %w[1.0.0.1 172.32.0.1 223.1.1.1 2a00::1 ::ffff:1.0.0.1 64:ff9b::100:1].freeze

  def list_allowed(ranges)
    destination = Imports::Destination.new(own: %w[10.244.1.2 fe80::1%eth0], allowed: ranges)
    (LOCAL + PRIVATE + PUBLIC).select do |address|
      destination.check('host', address)
      true
    rescue Imports::Refusal
      false
    end
  end

  def test_allows_only_public_addresses_by_default
    assert_equal PUBLIC, list_allowed('')
  end

  def test_allows_the_ranges_of_the_input_in_each_notation_of_an_address
    assert_equal %w[fd00::1 ::ffff:10.0.0.7 64:ff9b::a00:7] + PUBLIC, list_allowed('10.0.0.0/24 fd00::/64')
  end

  def test_refuses_the_pod_and_link_local_addresses_even_for_an_administrator
    assert_equal PRIVATE + PUBLIC, list_allowed(Imports::Destination::EVERYWHERE)
  end
end

class DownloadTest < Minitest::Test
  # The test's server stands for the LAN at 127.0.0.1, and for a forbidden address at 127.0.0.2.
  module OnlyFirst
    def self.check(_host, address) = address == '127.0.0.1' || raise(Imports::Refusal, "refused #{address}")
  end

  def setup
    @paths = []
    @server = WEBrick::HTTPServer.new(BindAddress: '127.0.0.1', Port: 0, Logger: WEBrick::Log.new(File::NULL), AccessLog: [])
    @server.listen('127.0.0.2', @server.config[:Port])
    @server.mount_proc('/') do |request, response|
      @paths << request.path
      response.set_redirect(WEBrick::HTTPStatus::Found, request.query.fetch('to', '/loop')) unless request.path == '/disk'
      response.body = 'disk'
    end
    @thread = Thread.new { @server.start }
  end

  def teardown
    @server.shutdown
    @thread.join
  end

  def locate(path, host = '127.0.0.1') = "http://#{host}:#{@server.config[:Port]}#{path}"
  def download(url, destination = OnlyFirst) = capture_subprocess_io { assert_equal 0, Imports::Download.new([], destination).run(url) }.first

  def test_follows_redirects_and_prints_only_the_file
    assert_equal 'disk', download(locate('/moved?to=/disk'))
  end

  def test_checks_each_redirect_before_it_connects
    [locate('/disk', '127.0.0.2'), 'file:///dev/null', '/loop'].each do |target|
      assert_raises(Imports::Refusal) { download(locate("/moved?to=#{target}")) }
    end
    refute_includes @paths, '/disk'
  end

  def test_reaches_the_loopback_only_for_a_disk_that_the_pod_offers
    Image.load('vm-backup/disk_server')
    assert_raises(Imports::Refusal) { download(locate('/disk'), Imports::Destination.new) }
    File.write(file = "#{Image::ROOT}/tmp/offered", 'restored')
    address = VmBackup::DiskServer.offer(file) do |server|
      assert_equal 'restored', download(server.address, Imports::Destination.new)
      server.address
    end
    assert_raises(Imports::Refusal) { download(address, Imports::Destination.new) }
  end
end

# The downloader's steps, against a server that misbehaves.
class DownloaderTest < Minitest::Test
  include SimulatedCloud

  DISK = Random.new(1).bytes(300_000).freeze

  def setup
    @folder = Dir.mktmpdir('downloads-', Image::ROOT)
    File.binwrite("#{@folder}/disk", DISK)
  end

  def pack(command) = IO.popen(command, 'rb', chdir: @folder, &:read)

  # Returns the stored file, or the errors if there is none. Each action answers one connection.
  def import(*actions, variables: {}, seconds: 60)
    server = TCPServer.new('127.0.0.1', 0)
    thread = Thread.new { actions.each { |action| server.accept.tap { |client| client.gets("\r\n\r\n") }.tap(&action).close } }
    url = "http://127.0.0.1:#{server.addr[1]}/disk"
    FileUtils.mkdir_p(Imports::Download::OFFERS)
    FileUtils.touch(Imports::Download.locate_offer(url))
    script = %(TO=stored; . "$LIBRARY/imports/downloader.sh"; set -o pipefail; download_url | decompress cat "$TO")
    errors, status = playing('curl' => %(set -- "$@" --speed-time #{seconds})) { Open3.capture2e(variables, 'bash', '-c', script, 'bash', url, chdir: @folder) }
    assert_equal status.success?, File.exist?("#{@folder}/stored"), errors
    status.success? ? File.binread("#{@folder}/stored") : errors
  ensure
    thread.kill.join
    server.close
  end

  def send_file(body, bytes = body.bytesize) = ->(client) { client.write("HTTP/1.1 200 OK\r\nContent-Length: #{body.bytesize}\r\n\r\n".b + body[0, bytes]) }
  def send_status(status) = ->(client) { client.write("HTTP/1.1 #{status} Error\r\nContent-Length: 0\r\n\r\n") }
  def reset = ->(client) { client.setsockopt(Socket::Option.linger(true, 0)) }

  def test_decompresses_what_it_receives_with_one_request
    ['cat disk', 'gzip -c disk', 'bzip2 -c disk', 'xz -0 -c disk'].each { |command| assert DISK == import(send_file(pack(command))), command }
    assert_equal "a\0", import(send_file("a\0"))
  end

  def test_tries_again_until_the_first_byte_but_not_for_a_missing_file
    assert DISK == import(reset, send_file(pack('xz -0 -c disk')))
    assert DISK == import(send_status(503), send_file(DISK))
    assert_includes import(send_status(404), send_file(DISK)), '404'
  end

  def test_fails_if_the_file_is_incomplete
    assert_match(/curl: \(18\)/, import(send_file(DISK, 100_000), send_file(DISK)))
    assert_match(/curl: \(28\)/, import(->(client) { send_file(DISK, 1).call(client) && client.read }, seconds: 1))
    assert_includes import(send_file(pack('gzip -c disk')[0, 100_000])), 'unexpected end'
  end

  def test_refuses_an_archive_unless_the_datastore_keeps_files_as_they_are
    { 'tar -c disk' => 'tar', 'tar --format=ustar -cz disk' => 'tar', 'gzip -c disk | xz -0' => 'gzip', "printf 'PK\\3\\4'" => 'ZIP' }.each do |command, kind|
      archive = pack(command)
      assert_includes import(send_file(archive)), "is a #{kind} file"
      assert archive == import(send_file(archive), variables: { 'NO_DECOMPRESS' => 'yes', Imports::Header::KEEP_ARCHIVES => 'yes' }), command
    end
  end
end

class ImportRequestTest < Minitest::Test
  def check(image)
    Thread.current[:confined_action] = Confinement::Driver::Action.new
    message = ["<DS_DRIVER_ACTION_DATA><IMAGE>#{image}</IMAGE><DATASTORE/></DS_DRIVER_ACTION_DATA>"].pack('m0')
    Imports::Request.check(nil, :stat, '1', message) { |reason| return reason }.unpack1('m')
  end

  # Returns what the marketplace driver does with an app, whose raw image refers to another file if `reference` is set.
  def export(content, reference: nil)
    driver = Object.new.extend(Imports::Driver)
    oned = Object.new
    oned.define_singleton_method(:document) { |*| Nokogiri::XML('<IMAGE><FORMAT>raw</FORMAT><SOURCE>/a</SOURCE><DATASTORE_ID>1</DATASTORE_ID></IMAGE>') }
    driver.define_singleton_method(:oned) { oned }
    driver.define_singleton_method(:send_message) { |name, result, *| "#{name} #{result}" }
    message = ["<MARKET_DRIVER_ACTION_DATA><MARKETPLACEAPP/>#{content}</MARKET_DRIVER_ACTION_DATA>"].pack('m0')
    Imports::Header.stub(:describe, 'a file') do
      Imports::StoredDisk.stub(:find_image_reference, reference) { driver.send(:check_export, :IMPORT, '1', message) { 'runs' } }
    end
  end

  def test_an_export_is_refused_only_for_a_raw_image_that_refers_to_another_file
    image = '<IMAGE><ID>7</ID></IMAGE>'
    assert_equal ['runs', 'runs', 'IMPORT FAILURE'], [export(''), export(image), export(image, reference: 'canary')]
  end

  def test_a_url_stays_text
    assert_includes check("<PATH><![CDATA[http://a.example.net/Bob's dïsk?a=1&b=%20]]></PATH>"), '<PATH>http://a.example.net/Bob%27s%20d%C3%AFsk?a=1&amp;b=%20</PATH>'
  end

  def test_an_attribute_adds_no_other_part_to_the_request
    assert_includes check('</IMAGE><DATASTORE/><IMAGE>'), 'its attributes have XML'
  end

  def test_other_attributes_must_be_plain
    ['<PATH>restic://1/a b</PATH>', '<FS>a b</FS>', '<TEMPLATE><MD5>0</MD5><MD5>a b</MD5></TEMPLATE>', "<TEMPLATE><SHA1>a\nb</SHA1></TEMPLATE>"].each do |image|
      assert_includes check(image), 'has special characters'
    end
  end
end
