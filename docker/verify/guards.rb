# Proves each guard of library/changes/list.yaml that has a `proof`, on the front-end that `startup` has started.
# Usage: guards.rb FIREEDGE_PORT ONEFLOW_PORT ONEGATE_PORT PASSWORD
require 'tmpdir'
require '/usr/local/lib/opennebula-kubernetes/changes/change'
require '/usr/local/lib/opennebula-kubernetes/runtime/clock'
require '/usr/local/lib/opennebula-kubernetes/runtime/cloud'
require_relative 'proofs/imports'
require_relative 'proofs/machines'
require_relative 'proofs/services'

# Each proof is a method with the name of its guard. It makes an honest and a harmless forbidden request, and tells which took effect.
class Proofs
  include Clock
  include Imports
  include Machines
  include Services

  REMOTES = '/var/lib/one/remotes'.freeze
  # A build for another architecture runs under emulation.
  TIMEOUT_SECONDS = 120

  def initialize(fireedge_port, oneflow_port, onegate_port, password)
    @fireedge_port = fireedge_port
    @oneflow_port = oneflow_port
    @onegate_port = onegate_port
    @password = password
    @oneadmin = Oned.new(url: ENV.fetch('ONE_XMLRPC'), timeout: TIMEOUT_SECONDS)
    @member_id = create(@oneadmin, 'user', 'member', password, '')
    # Each of the member's calls is also a call as serveradmin.
    @member = @oneadmin.as('member')
  end

  private

  def create(user, kind, *values) = Integer(user.call("one.#{kind}.allocate", *values))
  def read(kind, id, path) = @oneadmin.document("one.#{kind}.info", id).root.at_xpath(path)&.text
  def await(&block) = within(TIMEOUT_SECONDS, every: 0.1, &block) || raise(Problem, "no result within #{TIMEOUT_SECONDS} s")
  def replace_driver(name, script) = File.write("#{REMOTES}/#{name}", "#!/bin/bash\n#{script}\n", perm: 0o750)

  def accepted?
    yield
    true
  rescue Oned::Refused
    false
  end
end

proofs = Proofs.new(*ARGV)
tree = Changes::Tree.new(Proofs::REMOTES)
guards = Changes::Change.list.select { |change| change.proof && change.needed?(tree) }
failures = guards.filter_map do |guard|
  honest, forbidden = proofs.public_send("prove_#{guard.name.tr('-', '_')}")
  next "the guard #{guard.name} has no effect. Expected: #{guard.proof}" if forbidden

  "the guard #{guard.name} refuses an honest request" unless honest
rescue Problem, Oned::Silent => e
  "the guard #{guard.name} can't be proven: #{e.message}"
end
abort failures.map { |failure| "verify: #{failure}" }.join("\n") if failures.any?
puts guards.size
