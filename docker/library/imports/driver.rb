module Imports
  # The stages of the datastore and marketplace drivers: see drivers/pipeline.rb.
  module Driver
    private

    def check_import(name, id, message, action = name.downcase)
      require_relative 'request'
      yield Request.check(oned, action, id, message) { |reason| return send_message(name.to_s, 'FAILURE', id, reason) }
    end

    # The marketplace driver itself runs the datastore's script `export`.
    def check_export(name, id, message, &block) = name == :IMPORT ? check_import(name, id, message, :export, &block) : yield(message)

    # oned monitors a datastore as soon as it is created, and then every few minutes.
    def seal_secrets(name, id, message)
      require_relative '../runtime/cloud'
      require_relative '../runtime/seal'
      Seal.protect(connect, Integer(id)) if name == :MONITOR && get_ds_type(message).first == 'restic'
    rescue Problem => e
      send_message(name.to_s, 'FAILURE', id, ["The datastore's secrets can't be sealed: #{e.message}"].pack('m0'))
    else
      yield message
    end
  end
end
