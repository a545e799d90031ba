require 'openssl'
require 'uri'
require_relative '../runtime/key'
require_relative '../runtime/second_site'

module SiteRestore
  # Encodes a restore's progress as an attribute of the VMs, images and networks that the restore creates. The attribute is in OpenNebula's
  # database, so every replica can resume the restore. Users can edit the attributes of their VMs, so the value is signed.
  module Marker
    ATTRIBUTE = 'SITE_RESTORE'.freeze
    # The marker's subject until OpenNebula has assigned the VM an ID.
    UNALLOCATED = 'unallocated'.freeze
    # oned's encryption key, which a restored front-end keeps.
    KEY_FILE = '/var/lib/one/.one/one_key'.freeze

    class << self
      # `subject` is the object's ID or name, which makes the signature invalid on a clone of the object.
      def encode(subject, fields, key = Key.current)
        text = URI.encode_www_form(fields.compact)
        { ATTRIBUTE => "#{text} #{sign(subject, text, key)}" }
      end

      # Returns the fields as strings, or nil if the signature is invalid.
      def decode(subject, value, key = Key.current)
        text, signature = value.to_s.split(' ', 2)
        URI.decode_www_form(text).to_h if signature && OpenSSL.secure_compare(signature, sign(subject, text, key))
      end

      # Returns the current signature of an object's marker, by the one that a former key has made.
      def list_replacements(object, former)
        text, signature = object.at_xpath("USER_TEMPLATE/#{ATTRIBUTE} | TEMPLATE/#{ATTRIBUTE}")&.text.to_s.split(' ', 2)
        subjects = object.name == 'VM' ? [object.at_xpath('ID').text, UNALLOCATED] : [object.at_xpath('NAME').text]
        subjects.select { |subject| sign(subject, text, former) == signature }.to_h { |subject| [signature, sign(subject, text, Key.current)] }
      end

      # Tells the restores of this site from those that an earlier site has left in the database.
      def site_id
        SecondSite.get_own_part(SecondSite.read_id(Dir.home))
      end

      # The ID of this cloud in the catalog of a secondary repository.
      def cloud_id
        OpenSSL::Digest.hexdigest('SHA256', "cloud #{File.read(KEY_FILE).chomp}")[0, 16]
      end

      private

      def sign(subject, text, key)
        key.derive("site-restore #{subject} #{text}").unpack1('H32')
      end
    end
  end
end
