module Admission
  # Patches OpenNebulaDriver, so that the virtualization and transfer drivers check a VM before each action.
  module Driver
    # The hook driver's message after a successful change of a VM's configuration. The first parameter is the masked login.
    CONFIGURATION = %r{\A<HOOK_MESSAGE><HOOK_TYPE>API</HOOK_TYPE><CALL>one\.vm\.updateconf</CALL><CALL_INFO><RESULT>1<.*?<POSITION>2<\D*(\d+)}m

    def trigger_action(name, id, *arguments)
      follow_configuration(arguments.last.to_s.unpack1('m')) if name == :EXECUTE
      super
    end

    # oned deletes old backups as soon as it has this result.
    def send_message(*arguments)
      name, result, id = arguments
      return super unless name.to_s == 'BACKUP' && result == 'SUCCESS'

      begin
        Backups.new(Machine.load(connect, id.to_i)).restore_retention { |message| super('LOG', 'I', id, message) }
      rescue StandardError => e
        return super(name, 'FAILURE', id, explain(e))
      end
      super
    end

    private

    def explain(error) = error.is_a?(Refusal) ? error.message : "The VM can't be checked: #{error.message.lines.first&.strip}. Try again."

    # A call that doesn't name KEEP_LAST either erases it, or leaves what a backup job has written.
    def follow_configuration(event)
      id = event[CONFIGURATION, 1]
      return unless id && event.match?(/BACKUP_CONFIG/i)

      Thread.new do
        require_relative 'backups'
        backups = Backups.new(Machine.load(connect, id.to_i))
        backups.record_retention if backups.keep_last.zero? || event.match?(/KEEP_LAST/i)
      rescue Problem => e
        send_message('LOG', 'E', -1, "KEEP_LAST of VM #{id} isn't recorded, so its next backup may reset it: #{e.message}")
      end
    end

    # A stage of drivers/pipeline.rb.
    def admit(name, id, message)
      require_relative name == :TRANSFER ? 'transfer' : 'operation'
      request = name == :TRANSFER ? Transfer.new(connect, id.to_i, message) : Operation.new(connect, name, message)
      checked = request.check
    rescue StandardError => e
      reason = explain(e)
      send_message(name.to_s, 'FAILURE', id, request&.format_failure(reason) || reason)
    else
      yield checked
    end
  end
end
