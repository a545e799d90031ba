require_relative '../fixtures/departing_site'

# Random sequences of runs, kills, exclusions, cancels and users' actions. Each VM ends handed over with its last write, or as its user left it.
class FailoverSequencesTest < Minitest::Test
  include DepartingSiteHelpers

  STATES = %w[active active poweroff hold suspended stopped undeployed].freeze
  USERS_JOB = 7
  CONFIG = { 'KEEP_LAST' => '3' }.freeze
  # A VM as its user has left it. `lock` has the level and the owner.
  Wish = Struct.new(:state, :lock, :job)

  first = Integer(ENV.fetch('FIRST_SEED', 1))
  (first...first + Integer(ENV.fetch('SEEDS', 12))).each do |seed|
    define_method("test_seed_#{seed}") do
      @random = Random.new(seed)
      @wishes = {}
      @excluded = []
      @history = []
      advance_time_with_oned
      oned.add('backupjob', USERS_JOB, fields: { 'UID' => 2, 'GID' => 2 }, template: { 'BACKUP_VMS' => '' })
      4.times { create_vm }
      8.times { act(pick(%i[fail_over fail_over exclude cancel nightly create_vm switch switch lock join_job])) }
      @random.rand(2).zero? ? assert_canceled : assert_handed_over
    end
  end

  private

  def pick(choices) = choices.sample(random: @random)
  def machine(id) = oned.find('vm', id)

  def advance_time_with_oned
    site = @site
    start = Process.clock_gettime(Process::CLOCK_REALTIME)
    Time.define_singleton_method(:now) { Time.at(start + site.oned.now) }
  end

  def act(action)
    @history << action
    send(action)
    30.times { sleep 1 }
  end

  # Most commands lose oned at a random change.
  def maybe_kill
    oned.changes_left = (@random.rand(1..40) unless @random.rand(3).zero?)
    @history << oned.changes_left
    yield
  rescue Cloud::Silence
    raise unless oned.changes_left&.zero?
  ensure
    oned.changes_left = nil
  end

  def run_failover
    input = { exclude: @excluded.map(&:to_s) }
    prepared = step('prepare', input)
    assert_equal [[], []], prepared.values_at(:failures, :warnings), @history
    run_backups if prepared[:needsCopy]
    sleep 2
    hand_over(input)
  end

  def fail_over = maybe_kill { run_failover }

  def exclude
    @excluded |= [pick(@wishes.keys)]
    fail_over
  end

  def cancel
    maybe_kill { assert_empty step('cancel')[:failures], @history }
    @excluded &= record.excluded
  end

  def nightly = run_backups(nightly: true)

  def create_vm
    id = 10 + @wishes.size
    @wishes[id] = Wish.new(pick(STATES))
    add_vm(id, state: MachineState::NAMES.index(@wishes[id].state), priority: @random.rand(2))
    machine(id).template['SCHED_ACTION'] = { 'ID' => id, 'ACTION' => 'reboot', 'TIME' => 5, 'DONE' => -1 }
    machine(id).plays['BACKUP_CONFIG'] = CONFIG
  end

  # An administrator may unlock a VM that was handed over. A VM that a killed command was about to start or stop belongs to that command.
  def switch
    id = pick(@wishes.keys)
    entry = record.vms.fetch(id, {})
    return if (entry.key?('running') && !entry['off']) || (machine(id).fields['LOCK'] && !entry['backup'])

    action, state = { 'active' => %w[poweroff poweroff], 'poweroff' => %w[resume active] }[states[id].split.first]
    return if action.nil?

    @site.cloud.call('vm.unlock', id)
    @site.cloud.call('vm.action', action, id)
    @wishes[id].state = state
  end

  def lock
    id = pick(@wishes.keys)
    return if machine(id).fields['LOCK']

    @wishes[id].lock = [pick([1, 2]), 2]
    @site.cloud.as(2).call('vm.lock', id, @wishes[id].lock.first, false)
  end

  def join_job
    id = pick(@wishes.keys)
    return if [100, USERS_JOB].any? { |job| job_list(job).split(',').include?(id.to_s) }

    @site.cloud.update('backupjob', USERS_JOB, 'BACKUP_VMS' => [*job_list(USERS_JOB).split(','), id].join(','))
    @wishes[id].job = USERS_JOB
  end

  def assert_as_left(id)
    lock = machine(id).fields['LOCK']&.values_at('LOCKED', 'OWNER')
    found = Wish.new(states[id].split.first, lock, (USERS_JOB if job_list(USERS_JOB).split(',').include?(id.to_s)))
    assert_equal [id, @wishes[id], false], [id, found, oned.paused.include?(id)], @history
    refute_match(/no-boot/, machine(id).template['OS'].to_s)
    assert_operator machine(id).plays['BACKUP_CONFIG'], :>=, CONFIG, @history unless found.job || @history.include?(:nightly)
  end

  def assert_canceled
    assert_empty step('cancel')[:failures], @history
    @wishes.each_key { |id| assert_as_left(id) }
    assert_nil record.state
    assert_operator({ 'MODE' => 'FULL', 'BACKUP_VOLATILE' => 'NO' }, :>=, oned.find('backupjob', 100).template.slice('MODE', 'BACKUP_VOLATILE'))
  end

  def assert_handed_over
    run_failover
    @excluded.each { |id| assert_as_left(id) }
    @wishes.except(*@excluded).each do |id, wish|
      expected = [id, 'poweroff 1', oned.booted.count("vm#{id}"), wish.state == 'active', wish.lock&.first]
      assert_equal expected, [id, states[id], machine(id).plays['saved'], *record.vms[id].values_at('running', 'lock')], @history
    end
  end
end
