#!/usr/bin/ruby
# OpenNebula's SAML driver, restricted to what the identity provider has signed. The packaged driver accepts any user's assertion as
# the password of every other user, and reads groups from unsigned parts of the response.

request = $stdin.read
# The packaged driver reads the request too.
$stdin.define_singleton_method(:read) { request }

module OpenNebula
  # Takes the user's name and groups from the signed assertion.
  module SignedClaims
    # Returns the reasons to reject the login, or nil.
    def validate_assertion(text)
      errors = super
      return errors if errors

      response = OneLogin::RubySaml::Response.new(text)
      @signed_groups = (response.attributes.multi(@options[:group_field]) || []).compact
      subject = response.name_id.to_s.strip
      # oned splits the driver's answer at spaces, and would take the rest of a name for groups.
      return ["Its subject #{subject.inspect} is empty or contains whitespace"] unless subject.match?(/\A\S+\z/)

      ["It was issued to #{subject}, not to this user"] unless subject == read_user_name
    end

    def validate_required_group(_unverified_groups)
      super(@signed_groups)
    end

    def get_groups(_unverified_groups)
      super(@signed_groups)
    end

    private

    def read_user_name
      URI::DEFAULT_PARSER.unescape(Nokogiri::XML($stdin.read).at_xpath('/AUTHN/USERNAME').text)
    end
  end

  # The packaged file adds the rest.
  class SamlAuth
    prepend SignedClaims
  end
end

load '/usr/share/opennebula-kubernetes/remotes/auth/saml/authenticate'
