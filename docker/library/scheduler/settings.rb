module Scheduler
  # The scheduler's part of oned.conf.
  class Settings
    # The keys of oned.conf that the user's `settings` set, one per line. configuration/settings.sh writes it.
    USER_KEYS = '/etc/one/.scheduler-keys'.freeze

    # @param config [Hash{String => String}] oned's configuration, as its drivers read it
    def initialize(config)
      @config = config
      @user_keys = File.readlines(USER_KEYS, chomp: true)
    end

    def port = read('PORT')
    def zone = @config.fetch('FEDERATION')[/ZONE_ID=(\d+)/, 1].to_i
    def action_timeout = read('ACTION_TIMEOUT')
    def live_migration? = read('LIVE_RESCHEDS') == 1
    def cold_migration_mode = read('COLD_MIGRATE_MODE')

    # Returns true if the user has chosen a scheduling window. New VMs then wait for oned's request.
    def window? = @user_keys.any?(/\ASCHED_MAX_WND_/)

    # @return [Array<Integer>] the concurrent migrations to one host, and in total
    def migration_limits = LIMITS.map { |key| read_limit(key) }

    # @return [Array<Integer, nil>] the same for starts, but only the limits that the user has set
    def start_limits = LIMITS.map { |key| read_limit(key) if @user_keys.include?(key) }

    LIMITS = %w[MAX_ACTIONS_PER_HOST MAX_ACTIONS_PER_CLUSTER].freeze
    private_constant :LIMITS

    private

    def read(key) = @config.fetch(key).to_i
    def read_limit(key) = [read(key), 1].max
  end
end
