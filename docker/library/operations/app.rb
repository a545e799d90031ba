require_relative 'activity'
require_relative 'operation'

module Operations
  # An interrupted upload to a marketplace.
  class App < Operation
    KIND = 'app'.freeze
    RESOURCE = 'marketapp'.freeze
    QUERY = "marketplaceapp_pool WHERE body LIKE '%<STATE>2</STATE>%'".freeze

    def state
      @state ||= ('LOCKED' if locked? && in_this_zone?)
    end

    def decide(*) = plan(:fail_upload)
    def fail_upload = Activity.report_failure('market', 'IMPORT', id, MESSAGE)

    private

    def locked? = read('STATE') == '2'

    # The zones of a federation share their apps, and each runs the uploads to its marketplaces.
    def in_this_zone? = read('ZONE_ID') == @cloud.document('system.config').at_xpath('FEDERATION/ZONE_ID').text
  end
end
