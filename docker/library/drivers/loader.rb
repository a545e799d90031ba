# The only file that OpenNebula's drivers load: see ../changes/README.md.
require_relative '../admission/driver'
require_relative '../confinement/driver'
require_relative '../imports/driver'
require_relative '../login/limit'
require_relative '../operations/driver'
require_relative 'deployment'
require_relative 'pipeline'

module Drivers
  # A driver's program defines these classes after it has loaded this file.
  module Loader
    def start_driver
      TransferManagerDriver.prepend(Confinement::Clone) if defined?(TransferManagerDriver)
      VmmAction.prepend(Deployment) if defined?(VmmAction)
      super
    end
  end
end

OpenNebulaDriver.prepend(Drivers::Loader, Drivers::Pipeline, OpenNebula::LoginLimit, Imports::Driver, Confinement::Driver, Admission::Driver,
                         Operations::Driver)
DriverExecHelper.prepend(Confinement::Reply)
Open3.singleton_class.prepend(Confinement::Spawn)
