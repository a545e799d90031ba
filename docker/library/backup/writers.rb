require 'json'
require 'time'
require_relative '../runtime/kubernetes'

module Backup
  # After a cluster was lost, its front-end is restored in another one. If the first cluster comes back, both make backups under one name. A tag
  # says in which cluster each was made: by the ID of the Job's account, which no other cluster has.
  module Writers
    TAG, TOKEN = 'by-'.freeze, "#{Kubernetes::ACCOUNT}/token".freeze

    class << self
      # Tag of the backups that are made here; nil outside of a cluster, or if its tokens don't say whose they are.
      def own
        claims = File.read(TOKEN).split('.')[1].to_s.tr('-_', '+/').unpack1('m')
        id = JSON.parse(claims).dig('kubernetes.io', 'serviceaccount', 'uid')
        "#{TAG}#{id[0, 8]}" if id
      rescue SystemCallError, JSON::ParserError, TypeError, NoMethodError
        nil
      end

      # Why old backups stay, in words that follow "since"; nil if nobody else has made one after the last but one of here. BACKUPS are in order.
      def doubt(backups)
        own = Writers.own
        former = backups.select { |one| own && one['tags'].to_a.include?(own) }[-2] or return
        other = backups.drop(backups.index(former)).reverse.find { |one| one['tags'].to_a.any? { |tag| tag.start_with?(TAG) && tag != own } } or return
        "the same front-end also runs in another Kubernetes cluster, where it created a backup at #{Time.parse(other['time']).utc.strftime('%F %H:%M UTC')}. " \
          'Stop the outdated instance, for example with `kubectl scale`'
      end
    end
  end
end
