require 'minitest/mock'
require_relative 'support'
Image.load('enrolment/package_source')

# Which hosts receive or lose the package repository's login. The long tests run the shell functions with apt and dnf.
class PackageSourceTest < Minitest::Test
  LOGIN = %(a user:canary '"\\ $(x) ü).freeze
  Answer = Struct.new(:success?, :reason, :out)

  # Fake of the hosts, as Administrator and Presence. `revisions` and `scripts` are by host name, and `down` lists unreachable hosts.
  FakeHosts = Struct.new(:revisions, :scripts, :down) do
    def run(name, script)
      scripts[name] = script
      revisions[name] = script[/^login_revision=(\h+)$/, 1] if there?(name)
      probe(name)
    end

    def probe(name) = Answer.new(there?(name), 'no route', revisions[name] ? "package login revision: #{revisions[name]}\n" : '')
    def package_login_revision(name) = revisions[name]
    def there?(name) = !down.include?(name)
    def try(_names) = nil
  end

  def setup
    @hosts = FakeHosts.new({}, {}, [])
  end

  def build_source(revision)
    @hosts.scripts.clear
    settings = { 'variables' => { 'version' => '7.4.2' } }
    settings.merge!('revision' => revision, 'login' => LOGIN) if revision
    Enrolment::PackageSource.new(settings, @hosts, @hosts)
  end

  # Returns the hosts that were contacted as root.
  def update(revision)
    capture_io { @reasons = build_source(revision).update(%w[a b]) }
    @hosts.scripts.keys.sort
  end

  # Returns the printed warnings.
  def remove(revision)
    Command.stub(:ssh, ->(name, *) { @hosts.probe(name) }) { capture_io { build_source(revision).remove(%w[a b c]) }.first }
  end

  def test_each_revision_is_delivered_once_and_then_removed_once
    assert_equal [[], %w[a b], [], %w[a b], %w[a b], []], [nil, '1', '1', '2', nil, nil].map(&method(:update))
  end

  def test_the_login_reaches_the_shell_unchanged
    script = "#{build_source('1').build_login_variables}printf %s \"$OPENNEBULA_PACKAGE_LOGIN\""
    assert_equal LOGIN.b, IO.popen(['sh', '-c', script], &:read).b
  end

  def test_a_failed_host_is_retried
    @hosts.down = %w[b]
    update('1')
    assert_equal %w[b], @reasons.keys
    assert_equal %w[b], update('1')
  end

  def test_a_leaving_host_loses_the_login_or_causes_a_warning
    update('1')
    @hosts.down = %w[b]
    assert_equal %w[b], remove('1').scan(/^warning: (\w+): may still have/).flatten
    assert_equal %w[a b], @hosts.scripts.keys.sort
    assert_match(/carry_on remove_package_login\n\z/, @hosts.scripts['a'])
    refute_includes @hosts.scripts['a'], 'canary'
  end

  def test_a_host_that_leaves_together_with_the_input_loses_the_login
    update('1')
    @hosts.down = %w[c]
    assert_empty remove(nil)
    assert_equal %w[a b], @hosts.scripts.keys.sort
  end
end
