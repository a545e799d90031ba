module Oneflow
  # OneFlow looks for services to resume and to watch only at its start, and takes a failed listing for an empty one. It also drops a
  # service's next step if oned restarts meanwhile.
  module Resumption
    # Changes before each start of oned: see operations/watch.sh.
    ONED_RUN = '/run/one/oned-run'.freeze

    # Lists all services, once oned answers.
    # @param pool [OpenNebula::ServicePool]
    def self.load_services(pool)
      reported = nil
      while OpenNebula.is_error?(result = pool.info_all)
        Log.info('LCM', "Waiting for oned to list the services: #{result.message}") unless result.message == reported
        reported = result.message
        sleep 2
      end
      pool
    end

    # Delays the watchdog's start.
    module Watchdog
      def start(pool)
        super(Resumption.load_services(pool))
      end
    end

    def initialize(*)
      ServiceWD.prepend(Watchdog)
      super
    end

    private

    # OneFlow runs this method in a separate thread, so it can block.
    def catch_up
      loop do
        run = read_oned_run
        resume_services
        sleep 2 while read_oned_run == run
      end
    end

    def read_oned_run = File.exist?(ONED_RUN) && File.read(ONED_RUN)

    def resume_services
      started = Time.now.to_i
      Resumption.load_services(OpenNebula::ServicePool.new(@cloud_auth, nil)).each do |service|
        if service.transient_state?
          recover_action(nil, service.id)
        # This server is already deploying a newer service.
        elsif service.state_str == 'PENDING' && JSON.parse(service['TEMPLATE/BODY'])['start_time'].to_i < started
          deploy_nets_action(service.uname, service.id)
        end
      rescue StandardError => e
        Log.error('LCM', "Failed to resume service #{service.id}: #{e.message}")
      end
    end
  end
end
