require_relative '../runtime/second_site'
require_relative 'repository'

module Restic
  # A repository of the first site, as the second site sees it. Every restic command that writes takes a lock, so only commands without a lock run.
  class ReadOnlyRepository < Repository
    def run(*words, lock: true, **options)
      raise Problem, SecondSite.describe_foreign_repository(self) if lock

      super
    end

    def end_lock(_id)
      raise Problem, SecondSite.describe_foreign_repository(self)
    end
  end
end
