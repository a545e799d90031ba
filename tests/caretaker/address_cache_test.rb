require 'minitest/mock'
require 'open3'
require_relative 'support'
Image.load('raft/address_cache')

class AddressCacheTest < Minitest::Test
  NAME = 'one-1.one-headless.invalid'.freeze
  FILE = "#{Raft::AddressCache::DIRECTORY}/#{NAME}".freeze

  def setup
    FileUtils.rm_rf(Raft::AddressCache::DIRECTORY)
    @cache = Raft::AddressCache.new(NAME)
    answer('192.0.2.1')
  end

  def answer(address)
    Addrinfo.stub(:getaddrinfo, [Addrinfo.ip(address)]) { @cache.refresh }
  end

  def fail_with(message)
    Addrinfo.stub(:getaddrinfo, ->(*) { raise SocketError, "getaddrinfo: #{message}" }) { @cache.refresh }
  end

  def test_follows_a_pod_to_its_new_address
    answer('2001:db8::1')
    assert_equal '2001:db8::1', File.read(FILE)
  end

  def test_keeps_the_address_while_dns_is_unavailable
    fail_with('Temporary failure in name resolution')
    assert_equal '192.0.2.1', File.read(FILE)
  end

  def test_forgets_a_deleted_pod_until_it_returns
    fail_with('Name or service not known')
    refute_path_exists FILE
    answer('192.0.2.1')
    assert_equal '192.0.2.1', File.read(FILE)
  end

  def test_the_library_answers_from_the_cache_and_a_refresh_bypasses_it
    library = Image.path('/tmp/address_cache.so')
    assert system('gcc', '-Wall', '-Werror', '-shared', '-fPIC', '-o', library, "#{ENV.fetch('LIBRARY')}/raft/address_cache.c")
    script = <<~RUBY
      resolve = -> { puts Addrinfo.getaddrinfo('localhost', 2635, nil, :STREAM).first.inspect_sockaddr }
      resolve.call
      Raft::AddressCache.new('localhost').refresh
      resolve.call
    RUBY
    File.write("#{Raft::AddressCache::DIRECTORY}/localhost", '192.0.2.7')
    output, = Open3.capture2e({ 'LD_PRELOAD' => library }, RbConfig.ruby, '-r', "#{ENV.fetch('LIBRARY')}/raft/address_cache", '-e', script)
    assert_match(/\A192\.0\.2\.7:2635\n(127\.0\.0\.1|\[::1\]):2635\n\z/, output)
  end
end
