require 'fileutils'
require 'json'
require_relative '../runtime/command'

module Restic
  # A place of repositories. Each kind is a class below, by the component's argument in KINDS, and has a LOCATION: what the component calls
  # such a place in a container's variables, with the argument's properties as groups.
  class Store
    # What people call it, and what restic does; the variables and options with which restic opens it; a folder for keys.
    attr_reader :location, :address, :variables, :options, :scratch

    class << self
      # GIVEN is {"s3" => {…}} and the like. NAME tells it from the other store of a copy.
      def of(given, scratch, name = 'repository')
        kind = KINDS.keys.find { |each| given[each] }
        settings = given.fetch(kind)
        KINDS.fetch(kind).new(settings.is_a?(String) ? { 'path' => settings } : settings, scratch, name)
      end

      # The same by its location. MORE has the other properties, also by the names of their files in the repository's Secret.
      def at(location, more, scratch)
        kind, found = KINDS.filter_map { |name, each| (match = each::LOCATION.match(location)) && [name, match] }.first
        more = more.reject { |_, value| value.empty? }.transform_keys { |name| name.delete_prefix("#{kind}-").gsub(/-\w/) { |part| part[1].upcase } }
        of({ kind => { **more, **found.named_captures } }, scratch)
      end
    end

    def initialize(location, scratch, address: location, variables: {}, options: [])
      @location, @scratch, @address, @variables, @options = location, scratch, address, variables, options
    end

    # Runs the block with a store that can only be read, also beside another one.
    def read(time = nil)
      raise Problem, 'only a bucket can be read as of an earlier time: omit the time, such as restore.asOf' if time

      yield self
    end

    # What was written about the last login.
    def login; end

    # The same for the API of S3, if it is a bucket.
    def bucket; end

    # Deletes a file, by its path there.
    def delete(path)
      FileUtils.rm_f("#{address}/#{path}")
    end

    private

    # Whole at once: restic may read the same file for another request.
    def write(file, text, mode = 0o600)
      new = "#{file}.#{Process.pid}-#{Thread.current.object_id}"
      File.write(new, text, perm: mode)
      File.rename(new, file)
      file
    end
  end

  # A folder that is mounted here, or what else restic opens without our help.
  class Folder < Store
    LOCATION = /\A(?<path>.*)\z/.freeze

    def initialize(given, scratch, _name)
      super(given.fetch('path'), scratch)
    end
  end

  # A bucket, by a key, or by the role of the pod's ServiceAccount.
  class S3 < Store
    LOCATION = %r{\As3:(?<endpoint>(?:\w+://)?[^/]+)/(?<bucket>[^/]+)/?(?<prefix>.*)\z}.freeze
    VARIABLES = { 'accessKeyId' => 'AWS_ACCESS_KEY_ID', 'secretAccessKey' => 'AWS_SECRET_ACCESS_KEY', 'region' => 'AWS_DEFAULT_REGION' }.freeze
    # Amazon EKS gives a role by one of these.
    ROLES = %w[AWS_WEB_IDENTITY_TOKEN_FILE AWS_CONTAINER_CREDENTIALS_FULL_URI].freeze
    # restic asks the view of a bucket for a key, and the view takes any.
    ANY_KEY = VARIABLES.values.first(2).to_h { |name| [name, 'any'] }.freeze
    # The variables of `internetProxy`, for a login to the front-end's pod.
    PROXY = '/run/one/s3-proxy.json'.freeze

    def initialize(given, scratch, name)
      ENV.update(JSON.parse(File.read(PROXY))) if File.exist?(PROXY)
      @given = given
      place = ["s3:#{given.fetch('endpoint').chomp('/')}", *given.values_at('bucket', 'prefix')].reject { |part| part.to_s.empty? }
      keys = VARIABLES.filter_map { |property, variable| [variable, given[property]] if given[property] }
      super(place.join('/'), scratch, variables: keys.to_h, options: trust(given['caCertificate'].to_s, "#{scratch}/#{name}.pem"))
      return if given['accessKeyId'] || ENV.values_at(*ROLES).any? { |role| !role.to_s.empty? }

      # restic would take the rights of the node.
      raise Problem, "the pod has no access key for #{location}, and its ServiceAccount has no IAM role: annotate the ServiceAccount with " \
                     'eks.amazonaws.com/role-arn, or associate a role with it through EKS Pod Identity.'
    end

    def bucket
      require_relative 'bucket'
      @bucket ||= Bucket.new(@given, options.last)
    end

    def delete(path)
      bucket.client.delete_object(bucket: bucket.name, key: "#{bucket.root}#{path}")
    rescue *Bucket::ERRORS => e
      raise Problem, "#{path} can't be deleted in #{location}: #{Bucket.reason(e)}"
    end

    # restic knows one key at a time, and no former versions.
    def read(time = nil)
      require_relative 'bucket_view'
      BucketView.open(bucket, time) { |address| yield Store.new(location, scratch, address: address, variables: ANY_KEY) }
    end

    private

    # CERTIFICATE is a text or a file. restic 0.14 doesn't read RESTIC_CACERT.
    def trust(certificate, file)
      return [] if certificate.empty?

      ['--cacert', certificate.start_with?('/') ? certificate : write(file, certificate)]
    end
  end

  # A folder of another machine.
  class Sftp < Store
    LOCATION = %r{\Asftp:(?<user>[^@]+)@(?<host>.+?):(?<path>/.*)\z}.freeze
    SSH = { 'IdentitiesOnly' => 'yes', 'BatchMode' => 'yes', 'ConnectTimeout' => 10, 'StrictHostKeyChecking' => 'yes',
            'GlobalKnownHostsFile' => '/dev/null', 'HostKeyAlias' => 'repository' }.freeze

    def initialize(given, scratch, name)
      host, user, path = given.fetch_values('host', 'user', 'path')
      super("sftp:#{user}@#{host}:#{path}", scratch, address: "sftp:#{name}:#{path}", variables: { 'PATH' => "#{scratch}/bin:#{ENV.fetch('PATH')}" })
      @file = "#{scratch}/#{name}"
      write_login({ **SSH, 'HostName' => host, 'User' => user, 'Port' => given['port'] || 22 }, *given.fetch_values('privateKey', 'hostKey'))
    end

    def login
      File.read("#{@file}.log") if File.exist?("#{@file}.log")
    end

    private

    # restic has one command for both stores of a copy, and tells it only the name. So `ssh` finds the rest by that.
    def write_login(config, private_key, host_key)
      FileUtils.mkdir_p("#{scratch}/bin")
      config['IdentityFile'] = write("#{@file}.key", "#{private_key.chomp}\n")
      config['UserKnownHostsFile'] = write("#{@file}.known", "repository #{host_key}\n")
      write("#{@file}.ssh", config.map { |pair| "#{pair.join(' ')}\n" }.join)
      write("#{scratch}/bin/ssh", "#!/bin/sh\nexec /usr/bin/ssh -F #{scratch}/$1.ssh -E #{scratch}/$1.log \"$@\"\n", 0o700)
    end
  end

  # A folder of the front-end's pod, where a Job logs in as oneadmin.
  class FrontEnd < Sftp
    def initialize(given, scratch, name)
      private_key, host_key = %w[credentials/ssh-private-key hostkey/ssh_host_key.pub].map { |file| File.read("/etc/opennebula/#{file}").chomp }
      super({ **given, 'host' => ENV.fetch('OPENNEBULA_FRONT_END'), 'user' => 'oneadmin', 'privateKey' => private_key, 'hostKey' => host_key }, scratch, name)
    end
  end

  Store::KINDS = { 's3' => S3, 'sftp' => Sftp, 'folder' => Folder, 'frontEnd' => FrontEnd }.freeze
end
