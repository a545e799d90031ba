require 'minitest/mock'
require_relative 'support'
Image.load('backup/aliases')

# A restore recognizes a host that the stack declares under another name.
class AliasesTest < Minitest::Test
  RECORDS = { /\Akvm1(\.example\.net)?\z/ => '192.0.2.5', /\.wildcard\.example\z/ => '192.0.2.9', /\Alocal/ => '127.0.0.1' }.freeze

  def overlap?(names, others)
    lookup = lambda do |name, *|
      address = name[/\A[\d.]+\z/] || RECORDS.find { |pattern, _| pattern.match?(name) }&.last
      address ? [Addrinfo.ip(address)] : raise(SocketError)
    end
    Addrinfo.stub(:getaddrinfo, lookup) { Backup::Aliases.overlap?(names, others) }
  end

  def test_an_address_a_short_name_and_an_fqdn_are_one_server
    %w[192.0.2.5 kvm1 kvm1.example.net].permutation(2) { |name, other| assert overlap?(['gone', name], [other]) }
  end

  def test_another_domain_is_another_server
    refute overlap?(%w[kvm1.example.net], %w[kvm1.example.org 192.0.2.6])
  end

  def test_a_wildcard_record_and_the_loopback_prove_nothing
    refute overlap?(%w[a.wildcard.example local1], %w[b.wildcard.example local2])
  end
end
