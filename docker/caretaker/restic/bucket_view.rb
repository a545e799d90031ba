require 'cgi'
require 'time'
require_relative '../runtime/private_server'
require_relative 'bucket'

module Restic
  # A bucket for restic to read, at an address of this pod only. restic knows one key at a time, and copies from one bucket into
  # another. It also can't read older versions: with a time, the view shows the bucket as it was then.
  class BucketView < PrivateServer
    NO_KEY = '<Error><Code>NoSuchKey</Code><Message>There is no such file.</Message></Error>'.freeze
    PLACE = '<LocationConstraint>us-east-1</LocationConstraint>'.freeze

    # Runs the block with the address in restic's words.
    def self.open(bucket, time = nil)
      view = new(bucket, time)
      yield view.place
    ensure
      view&.stop
    end

    def initialize(bucket, time = nil)
      @bucket = bucket
      @versions = shown(time) if time
      super() { |request, response| answer(request, response) }
    end

    # The bucket as restic names it.
    def place
      "s3:#{address}/#{@bucket.root}".chomp('/')
    end

    private

    # The version that each file had at this time.
    def shown(time)
      time = Time.iso8601(time) if time.is_a?(String)
      old = @bucket.versions.select { |version| version.time <= time }.group_by(&:key)
      old.transform_values { |versions| versions.max_by { |version| [version.time, version.latest ? 1 : 0] } }.reject { |_, version| version.marker }
    rescue *Bucket::ERRORS => e
      raise Problem, "the bucket can't be read as of #{time.iso8601}: #{Bucket.reason(e)}"
    end

    def answer(request, response)
      key = WEBrick::HTTPUtils.unescape(request.unparsed_uri[/\A[^?]*/]).delete_prefix(@path).delete_prefix('/')
      response['Content-Type'] = 'application/xml'
      if !%w[GET HEAD].include?(request.request_method)
        response.status = 403
      elsif key.empty?
        response.body = request.query_string.to_s.include?('location') ? PLACE : list(CGI.parse(request.query_string.to_s)['prefix'].first.to_s)
      else
        send_file(key, request, response)
      end
    rescue *Bucket::ERRORS => e
      refuse(e, response)
    end

    def list(prefix)
      found = objects(prefix).map { |key, size| "<Contents><Key>#{CGI.escapeHTML(key)}</Key><Size>#{size}</Size></Contents>" }
      "<ListBucketResult><IsTruncated>false</IsTruncated>#{found.join}</ListBucketResult>"
    end

    def objects(prefix)
      return @versions.each_value.select { |one| one.key.start_with?(prefix) }.map { |one| [one.key, one.size] } if @versions

      pages = @bucket.client.list_objects_v2(bucket: @bucket.name, prefix: prefix).each_page
      pages.flat_map { |page| page.contents.map { |one| [one.key, one.size] } }
    end

    def send_file(key, request, response)
      return missing(response) if @versions && !@versions.key?(key)

      wanted = { bucket: @bucket.name, key: key, version_id: @versions&.fetch(key)&.id }.compact
      head = request.request_method == 'HEAD'
      found = head ? @bucket.client.head_object(wanted) : @bucket.client.get_object(range: request['Range'], **wanted)
      response.status = 206 if request['Range']
      response['Content-Range'] = found.content_range if request['Range'] && !head
      response['Content-Length'] = found.content_length
      response['Last-Modified'] = found.last_modified.httpdate
      response['ETag'] = found.etag
      response.body = found.body.read unless head
    rescue Aws::S3::Errors::NoSuchKey, Aws::S3::Errors::NotFound
      missing(response)
    end

    # restic tries again for minutes, unless the store refuses it.
    def refuse(error, response)
      refused = error.is_a?(Aws::Errors::ServiceError) && error.context.http_response.status_code.between?(400, 499)
      response.status = refused ? 403 : 500
      response.body = "<Error><Code>#{refused ? 'AccessDenied' : 'InternalError'}</Code><Message>#{CGI.escapeHTML(Bucket.reason(error))}</Message></Error>"
    end

    def missing(response)
      response.status = 404
      response.body = NO_KEY
    end
  end
end
