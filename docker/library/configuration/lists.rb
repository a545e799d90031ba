module Configuration
  # Patches onecfg, whose table of oned.conf's repeatable keys is incomplete. For such a key, `ins` would replace all existing values.
  module Lists
    KEYS = /\A\w+_(?:RESTRICTED|ENCRYPTED)_ATTR\z|\AQUOTA_VM_ATTRIBUTE\z/

    private

    def apply_diff_op_ins(path, data, mode)
      return super if !KEYS.match?(path) || multiple?([path])

      # Settings that add a packaged value again stay valid.
      super(path, data.merge('extra' => { 'multiple' => true }), mode).merge(status: true)
    end
  end
end

# onecfg sets up its load path after this file has loaded.
TracePoint.trace(:end) do |trace|
  next unless Module.instance_method(:name).bind_call(trace.self) == 'OneCfg::Config::Type::Augeas::ONE'

  trace.self.prepend(Configuration::Lists)
  trace.disable
end
