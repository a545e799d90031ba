module VmBackup
  # Whether there is room for another backup in the quotas of a machine's owner and his group, where OpenNebula counts it.
  class Quotas
    # A limit that says so is the one for all, or none.
    DEFAULT, UNLIMITED = -1, -2

    def initialize(cloud, datastore)
      @datastore, @added = datastore, Hash.new(0)
      @names, @quotas, @defaults = {}, {}, {}
      %w[user group].each { |kind| read(kind, cloud.document("#{kind}pool.info")) }
    end

    # Reason why OpenNebula would refuse the backup of a machine, or nil. It then counts for the machines that follow.
    def obstacle(machine)
      # oneadmin and his group have no quotas.
      owners = %w[user group].zip(machine.owner).reject { |_, id| id.zero? }
      gone = owners.find { |owner| !@names.key?(owner) }
      return "belongs to the deleted #{gone.join(' ')}: assign a new owner with `onevm chown #{machine.id} USER GROUP`" if gone

      owners.each { |owner| found = full(owner, machine) and return found }
      owners.each { |owner| @added[owner] += 1 } unless machine.chain?
      nil
    end

    private

    def read(kind, pool)
      pool.xpath("/*/#{kind.upcase}").each { |one| @names[[kind, one.at_xpath('ID').text.to_i]] = one.at_xpath('NAME').text }
      pool.xpath('/*/QUOTAS').each { |quotas| @quotas[[kind, quotas.at_xpath('ID').text.to_i]] = own(quotas) }
      @defaults[kind] = own(pool.xpath("/*/DEFAULT_#{kind.upcase}_QUOTAS"))
    end

    # Those of the datastore of backups; nil if there are none.
    def own(quotas)
      quotas.at_xpath("DATASTORE_QUOTA/DATASTORE[ID=#{@datastore}]")
    end

    def full(owner, machine)
      wanted = { 'IMAGES' => machine.chain? ? 0 : 1 + @added[owner], 'SIZE' => machine.size }
      name, = wanted.find { |metric, count| !limit(owner, metric).negative? && number(@quotas[owner], "#{metric}_USED") + count > limit(owner, metric) }
      return if name.nil?

      "would exceed the quota of #{owner.first} #{@names[owner]}, which allows #{limit(owner, name)} #{name} in datastore #{@datastore}: " \
        "raise it with `one#{owner.first} quota #{@names[owner]}`"
    end

    def limit(owner, metric)
      own = number(@quotas[owner], metric, DEFAULT)
      own == DEFAULT ? number(@defaults[owner.first], metric, UNLIMITED) : own
    end

    def number(quota, name, missing = 0)
      (quota&.at_xpath(name)&.text || missing).to_i
    end
  end
end
