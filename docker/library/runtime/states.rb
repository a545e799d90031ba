# States that OpenNebula's API gives as numbers, by their names in its documentation.
require_relative 'host_state'

# STATE of a virtual machine.
module MachineState
  NAMES = %w[init pending hold active stopped suspended done failed poweroff undeployed cloning cloning_failure].freeze
  INIT, PENDING, HOLD, ACTIVE, STOPPED, SUSPENDED, DONE, FAILED, POWEROFF, UNDEPLOYED, CLONING, CLONING_FAILURE = *0..11
end

# LCM_STATE of an active virtual machine.
module ActiveState
  RUNNING, MIGRATE, UNKNOWN, BOOT_FAILURE = 3, 4, 16, 36
  # OpenNebula had lost sight of it, and brings its files to another host, or couldn't do so.
  MIGRATE_UNKNOWN, MIGRATE_UNKNOWN_FAILURE = 60, 61
  # Its disks couldn't be made for its first start, or not all be deleted at its end.
  PROLOG_FAILURE, EPILOG_FAILURE = 39, 40
  # It is backed up while it runs, or is powered off.
  BACKUPS = [69, 70].freeze
  # Its disks are replaced by those of a backup.
  RESTORE = 71
  # Its host is starting it: a new machine, or one that was unknown, powered off, suspended, stopped, undeployed or elsewhere.
  BOOTS = [2, *19..22, 32, 35].freeze
  # Its host couldn't start it: a new machine, or one that was elsewhere, undeployed or stopped.
  BOOT_FAILURES = [BOOT_FAILURE, 37, 47, 48].freeze
  # Its disks couldn't be brought to another host, which OpenNebula takes for its host already.
  MIGRATION_FAILURES = [38, 44, 46].freeze
  # The same of a machine that was stopped or undeployed.
  RETURN_FAILURES = [49, 50].freeze
  # The VM is being terminated: EPILOG, SHUTDOWN and CLEANUP_DELETE.
  TERMINATING = [11, 12, 23].freeze
  # An operation has failed, and only a user goes on.
  FAILURES = [*BOOT_FAILURE..42, 44, *46..50, 61].freeze
end

# What the API's method host.status takes.
module HostStatus
  ENABLED, DISABLED, OFFLINE = 0, 1, 2
end

# What the API's method vm.migrate takes: a datastore, and how a machine stops that can't move while it runs.
module Migration
  SAME_DATASTORE, POLITE, HARD = -1, 0, 2
end

# How the API's method vm.recover ends what OpenNebula was doing with a virtual machine.
module RecoverOperation
  FAILURE, SUCCESS, RETRY, DELETE, RECREATE = 0, 1, 2, 3, 4
  # Terminates the VM in the database, and runs no driver.
  DELETE_FROM_DATABASE = 5
end

# ACTION of a record in the history of a virtual machine: why the record ended.
module MachineAction
  LIVE_MIGRATE = 2
  # If the machine is off, its last start has failed.
  RESUME = 11
  # OpenNebula has found by itself that the machine is off.
  MONITOR = 44
  # Its owner has suspended it or switched it off, or it has ended by itself.
  ENDS = [10, 19, 20, MONITOR].freeze
  DISK_DETACH = 22
  # Disks, network cards, security groups and PCI devices that come, go or change.
  HOTPLUGS = [*21..24, 46, 47, 51, *56..59].freeze
  SNAPSHOTS, RESIZES, BACKUP, EXEC = [25, 26, 37, 38].freeze, [29, 35].freeze, 50, 61
  # From OpenNebula 7.2 on, cancelling a command in the guest begins a new record too.
  EXEC_CANCEL = 63
  # The machine goes on meanwhile.
  ONGOING = [*HOTPLUGS, *SNAPSHOTS, *RESIZES, BACKUP, EXEC, EXEC_CANCEL].freeze
end

# STATE of an image.
module ImageState
  READY, LOCKED, ERROR, DELETE = 1, 4, 5, 7
end
