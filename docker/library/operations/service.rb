require 'json'
require_relative '../runtime/states'
require_relative 'operation'

module Operations
  # A OneFlow service in a transient state. OneFlow resumes services itself, so they are only reported.
  class Service < Operation
    KIND = 'service'.freeze
    RESOURCE = 'document'.freeze
    STATES = { 0 => 'PENDING', 1 => 'DEPLOYING', 3 => 'UNDEPLOYING', 8 => 'SCALING', 11 => 'DEPLOYING_NETS', 12 => 'UNDEPLOYING_NETS' }.freeze
    # The pattern also matches the states of roles.
    QUERY = "document_pool WHERE type = 100 AND (#{STATES.keys.product([',', '}']).map { |text| "body LIKE '%\"state\":#{text.join}%'" }.join(' OR ')})".freeze
    # Seconds in which a resumed service usually advances.
    RESUME_SECONDS = 180

    def state = STATES[body['state']]

    # Returns true if the service waits for an interrupted VM, or hasn't advanced under this leader although none of its VMs is on its way.
    # @param vms [Array<Integer>] the interrupted VMs
    # @param activity [Activity]
    # @param elected_at [Integer]
    def interrupted?(vms, activity, elected_at)
      @awaited = members & vms
      return true if @awaited.any?
      return false unless stalled_since?(elected_at)

      members.all? { |vm| activity.idle?('VM', vm) } && !pending?(members)
    end

    # @return [Array<Integer>] the VMs that must report READY before the service continues
    def list_gated_vms = body['ready_status_gate'] && %w[DEPLOYING SCALING].include?(state) ? members : []

    def decide(*)
      return advise("It continues once VM #{@awaited.join(', ')} has settled.") if @awaited.any?

      advise("Check that OneFlow runs and that the service's VMs are ready, then run #{format_command("oneflow recover #{id}")}.")
    end

    def decide_without_proof = decide

    private

    # The owner can replace the document with any text.
    def body
      @body ||= Hash.try_convert(JSON.parse(read('TEMPLATE/BODY'))) || {}
    rescue JSON::ParserError
      @body = {}
    end

    def list(parent, name) = Array(parent[name]).grep(Hash)
    def members = list(body, 'roles').flat_map { |role| list(role, 'nodes') }.map { |node| node['deploy_id'] }.grep(Integer)

    def stalled_since?(elected_at)
      advanced_at = [body['start_time'], *list(body, 'log').map { |entry| entry['timestamp'] }].grep(Integer).max.to_i
      advanced_at < elected_at && Time.now.to_i > elected_at + RESUME_SECONDS
    end

    def pending?(vms)
      states = [MachineState::PENDING, MachineState::HOLD, MachineState::CLONING]
      (@cloud.select_ids("vm_pool WHERE state IN (#{states.join(', ')})") & vms).any?
    end
  end
end
