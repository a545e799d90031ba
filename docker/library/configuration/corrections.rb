module Configuration
  # Patches onecfg where an entry would change more than it names.
  module Corrections
    # onecfg's table of oned.conf's repeatable keys is incomplete. For the others, `ins` and `rm` would drop all existing values.
    module OnedLists
      KEYS = /\A(?:\w+_(?:RESTRICTED|ENCRYPTED)_ATTR|INHERIT_\w+_ATTR|QUOTA_VM_ATTRIBUTE)\z/

      private

      def apply_diff_op_ins(path, data, mode)
        return super if !KEYS.match?(path) || multiple?([path])

        # Settings that add a packaged value again stay valid.
        super(path, data.merge('extra' => { 'multiple' => true }), mode).merge(status: true)
      end

      def apply_diff_op_rm(path, data, mode)
        return super if !KEYS.match?(path) || data['old'].nil?

        # A packaged list may have a value twice.
        nodes = content.match(path).select { |node| content.get(node) == data['old'].to_s }
        nodes.reverse_each { |node| content.rm(node) }
        { status: nodes.any? }
      end
    end

    # `ins` would remove the `export` of an existing variable.
    module ShellExports
      private

      def apply_diff_op_ins(data, mode)
        super(data.merge('extra' => { 'export' => exported_key?(data['key']) }), mode)
      end
    end

    # Corrects the addition of keys and list elements to YAML files.
    module YamlInsertions
      # A file with only comments, such as server_x509_auth.conf, would accept no key.
      def load(*)
        @content = super || {}
      end

      private

      def apply_diff_op_ins(tree, data, mode)
        key, value = data.values_at('key', 'value')
        # The image may have added the same key.
        return { status: true } if tree.is_a?(Hash) && tree.key?(key) && tree[key] == value && !value.is_a?(Array)

        # OneGate's packaged list is null, so each `ins` would replace the previous one.
        tree[key] ||= [] if key == :restricted_actions && value.is_a?(String)
        super
      end
    end

    pending = { 'Augeas::ONE' => OnedLists, 'Augeas::Shell' => ShellExports, 'Yaml' => YamlInsertions }
    pending.transform_keys! { |name| "OneCfg::Config::Type::#{name}" }
    # onecfg sets up its load path after this file has loaded.
    TracePoint.trace(:end) do |trace|
      correction = pending.delete(Module.instance_method(:name).bind_call(trace.self)) or next
      trace.self.prepend(correction)
      trace.disable if pending.empty?
    end
  end
end
