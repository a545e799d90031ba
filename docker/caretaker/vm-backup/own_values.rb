require_relative '../runtime/cloud'

module VmBackup
  # OpenNebula finds variables and names in a template with the rights of the user who makes the machine, here oneadmin's. For its owner it
  # has found them already, and what it found goes into the restored machine as it is.
  class OwnValues
    # The first part of attributes that hold texts of the context until the machine is made.
    HELD = 'RESTORED_TEXT'.freeze
    CONTEXT_FILE = '5'.freeze
    KINDS = %w[KERNEL INITRD].freeze
    VARIABLE = '$FILE[IMAGE_ID=%s]'.freeze

    # Sentences on files that are gone.
    attr_reader :losses

    def initialize(cloud, template)
      @cloud, @template, @losses = cloud, template, []
    end

    def keep
      KINDS.each { |kind| keep_kernel(kind) }
      @template.xpath('VMGROUP[VMGROUP_ID]/*').each { |one| one.remove unless %w[VMGROUP_ID ROLE].include?(one.name) }
      keep_files
      hold_texts
    end

    private

    def keep_kernel(kind)
      file = @template.at_xpath("OS/#{kind}_DS") or return
      id = @template.at_xpath("OS/#{kind}_DS_ID")&.text
      @template.xpath("OS/*[starts-with(name(), '#{kind}_DS_')]").each(&:remove)
      return file.content = format(VARIABLE, id) if id && @cloud.exists?('image', id.to_i)

      @losses << "its file #{file.text} no longer exists"
      file.remove
    end

    # OpenNebula has written them as "path:'name' path:'name'".
    def keep_files
      files = @template.at_xpath('CONTEXT/FILES_DS') or return
      known = @cloud.everybodys('image').select { |image| image.at_xpath('TYPE').text == CONTEXT_FILE }
      ids = files.text.scan(/(\S+):'([^']*)'/).filter_map do |path, name|
        found = known.find { |image| image.at_xpath('SOURCE').text == path }
        @losses << "its file #{name} no longer exists" if found.nil?
        found&.at_xpath('ID')&.text
      end
      ids.empty? ? files.remove : files.content = ids.map { |id| format(VARIABLE, id) }.join(' ')
    end

    # A variable stands for each text that has a "$", since OpenNebula looks for no variables in the value of one.
    def hold_texts
      texts = @template.xpath('CONTEXT/*').select { |one| one.name != 'FILES_DS' && one.text.include?('$') }
      texts.each_with_index do |text, number|
        held = Nokogiri::XML(Cloud.template("#{HELD}_#{number}" => text.text)).root.element_children.first
        @template.add_child(held)
        text.content = "$#{held.name}"
      end
    end
  end
end
