require_relative 'support'
Image.load('enrolment/presence')

# How often a host is asked that may be off, or busy.
class PresenceTest < Minitest::Test
  Plan = Struct.new(:login, :hypervisors) do
    def manage? = true
    def declared?(_) = true
  end
  Answer = Struct.new(:success?, :refused?)

  def tries(login)
    asked = []
    plan = Plan.new(login, [Struct.new(:name).new('new')])
    Command.stub(:ssh, ->(_, _, tries: Command::TRIES) { asked.push(tries) && Answer.new(true, false) }) { Enrolment::Presence.new(plan).look([]) }
    asked
  end

  def test_a_new_host_that_the_user_prepares_may_miss_a_connection
    assert_equal [Command::TRIES], tries(nil)
  end

  def test_a_new_host_that_is_to_be_prepared_may_miss_a_connection
    assert_equal [Command::TRIES], tries(Object.new)
  end

  def look_at_host(&output)
    ssh = ->(_, command, **) { Struct.new(:out, :success?, :refused?).new(output.call(command), true, false) }
    Enrolment::Presence.new(Plan.new(nil, [])).tap { |presence| Command.stub(:ssh, ssh) { presence.try(['kvm1']) } }
  end

  def test_the_highest_vm_id_is_found_after_a_version_without_a_newline
    stubs = 'dpkg-query() { printf 7.4.0-1; }; timeout() { echo /var/lib/one/datastores/0/41/disk.0; }'
    presence = look_at_host { |command| IO.popen(['bash', '-c', "#{stubs}; #{command}"], &:read) }

    assert_equal '7.4.0', presence.version('kvm1').to_s
    assert_equal '41', presence.answers.first[Enrolment::Numbers::FOUND, 1]
  end

  def test_a_host_reports_a_confinement_gap_in_printable_characters
    presence = look_at_host { "7.4.0-1\nconfinement gap: run the script\e[2J\n" }

    assert_equal({ 'kvm1' => 'run the script' }, presence.confinement_gaps)
  end
end
