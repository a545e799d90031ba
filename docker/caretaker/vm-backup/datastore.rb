require 'fileutils'
require_relative '../runtime/cloud'
require_relative '../runtime/seal'
require_relative 'names'
require_relative 'plan'
require_relative 'repositories'

module VmBackup
  # The datastore of type BACKUP that the plan asks for. Another place is another datastore: the former one keeps its backups, which
  # can still be restored.
  class Datastore
    extend Clock

    NAME = 'vm-backup'.freeze
    FOLDERS = '/var/lib/one/datastores'.freeze
    CERTIFICATE = 'RESTIC_S3_CACERT'.freeze
    # OpenNebula may make the folder again in between, so try several times.
    TRIES = 20

    def initialize(cloud, plan)
      @cloud, @plan = cloud, plan
    end

    # Its ID. Attributes that differ from the plan are changed.
    def ensure
      id = known || create
      lead_to_volume(id) if @plan.volume?
      adapt(id)
      id
    end

    # All its attributes, with the secrets in clear.
    def self.show(cloud, id)
      element = cloud.show('datastore', id, true)
      element.xpath('TEMPLATE/*').to_h { |attribute| [attribute.name, Seal.open(attribute.text)] }.merge('ID' => id, 'NAME' => element.at_xpath('NAME').text)
    end

    # A repository of restic in it.
    def self.repository(cloud, id, name)
      Repositories.new(show(cloud, id), []).repository(name)
    end

    # OpenNebula refuses backups until it has measured the free space of a new datastore, which it does every 300 seconds by default.
    def self.await(cloud, id)
      measured = -> { cloud.show('datastore', id).at_xpath('TOTAL_MB')&.text.to_i.positive? }
      return if measured.call

      puts "waiting for OpenNebula to monitor datastore #{id}"
      return if within(900, every: 10, &measured)

      raise Problem, "OpenNebula can't monitor backup datastore #{id}: see the oned log for the reason"
    end

    private

    def known
      @cloud.managed('datastore').find { |one| one.at_xpath('TEMPLATE/BACKUP_PLACE')&.text == @plan.place }&.at_xpath('ID')&.text&.to_i
    end

    # Raises if the plan names the bucket to which the first site writes its VM backups.
    def reject_first_site
      bucket = @plan.attributes.slice('RESTIC_S3_ENDPOINT', 'RESTIC_S3_BUCKET')
      return if bucket.empty?

      first = @cloud.list('datastore').select { |one| one.at_xpath("TEMPLATE/#{SecondSite::MARK}")&.text == SecondSite::CURRENT }
      same = first.any? { |one| bucket.all? { |name, value| one.at_xpath("TEMPLATE/#{name}")&.text&.chomp('/') == value.chomp('/') } }
      raise Problem, SecondSite.describe_foreign_repository(bucket.values.join('/')) if same
    end

    def create
      reject_first_site
      name = Names.free(NAME, Names.taken(@cloud, 'datastore'))
      attributes = { 'NAME' => name, 'TYPE' => 'BACKUP_DS', 'DS_MAD' => 'restic', 'TM_MAD' => '-', 'MANAGED_BY' => Cloud::MARK,
                     'BACKUP_PLACE' => @plan.place, 'RESTIC_PASSWORD' => @plan.password, **@plan.attributes }
      id = Integer(@cloud.call('datastore.allocate', Cloud.template(Seal.close_all(attributes)), Cloud::ALL))
      puts "created datastore #{id} (#{name})"
      id
    end

    # Repositories get the new password before OpenNebula uses it, so a change that is interrupted leaves both valid.
    def adapt(id)
      now = Datastore.show(@cloud, id)
      # The CA's file is deleted with its input, and restic fails on a missing file. A file that exists is an administrator's.
      attributes = now[CERTIFICATE] && !File.exist?(now[CERTIFICATE]) ? { CERTIFICATE => '', **@plan.attributes } : @plan.attributes
      wanted = { 'RESTIC_PASSWORD' => @plan.password, **attributes }
      if now['RESTIC_PASSWORD'] != @plan.password
        # Somebody may have changed the bucket's key at the same time.
        Repositories.of(@cloud, { **now, **attributes }).open_with(@plan.password)
        wanted[Repositories::CHANGED] = Time.now.to_i
      end
      Seal.protect(@cloud, id)
      changed = wanted.reject { |name, value| now[name] == value.to_s }
      return if changed.empty?

      @cloud.update('datastore', id, Seal.close_all(changed))
      puts "#{changed.keys.join(', ')} of datastore #{id} changed"
    end

    # OpenNebula has a datastore in a folder with its ID, and hypervisors write there. That is a link to the volume.
    def lead_to_volume(id)
      folder = "#{FOLDERS}/#{id}"
      target = "#{Plan::VOLUME}/repositories"
      FileUtils.mkdir_p(FOLDERS)
      FileUtils.mkdir_p(target, mode: 0o700)
      TRIES.times do
        return if File.symlink?(folder) && File.readlink(folder) == target

        link(folder, target)
      end
      raise Problem, "#{folder} can't be linked to the backup volume: another process keeps recreating that directory"
    rescue SystemCallError => e
      raise Problem, "the backup volume can't be used: #{e.message}"
    end

    # OpenNebula makes an empty folder when it measures the datastore.
    def link(folder, target)
      if File.symlink?(folder)
        File.delete(folder)
      elsif File.directory?(folder)
        Dir.rmdir(folder)
      end
      File.symlink(target, folder)
    rescue Errno::EEXIST
      sleep 0.1
    end
  end
end
