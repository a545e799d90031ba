require 'time'
require '/usr/local/lib/opennebula-kubernetes/raft/certificate'

class Proofs
  # The guards of logins.
  module Logins
    SAML = 'urn:oasis:names:tc:SAML:2.0'.freeze
    W3C = 'http://www.w3.org'.freeze

    # Without the guard, the driver drops the login, and oned waits for its answer.
    def prove_login_limit
      create(@oneadmin, 'user', 'external', 'none', 'ssh')
      home = create_directory
      FileUtils.mkdir("#{home}/.one")
      File.write("#{home}/.one/one_auth", 'external:')
      [accepted? { @member.call('one.user.info', -1) },
       accepted? { Oned.new(url: ENV.fetch('ONE_XMLRPC'), home: home, timeout: 60).call('one.user.info', -1) }]
    end

    def prove_saml
      key = OpenSSL::PKey::RSA.new(2048)
      certificate = OpenSSL::X509::Certificate.new(Raft::Certificate.sign('provider', key))
      provider = { issuer: 'provider', idp_cert: certificate.to_pem, group_field: 'groups', mapping_generate: false }
      File.write('/etc/one/auth/saml_auth.conf', { sp_entity_id: 'cloud', identity_providers: { proof: provider } }.to_yaml)
      secret = [build_response(key)].pack('m0')
      %w[subject canary].map { |name| run('auth/saml/authenticate', input: "<AUTHN><USERNAME>#{name}</USERNAME><SECRET>#{secret}</SECRET></AUTHN>").success? }
    end

    private

    def canonicalize(xml) = Nokogiri::XML(xml).canonicalize(Nokogiri::XML::XML_C14N_EXCLUSIVE_1_0)

    def build_response(key)
      stamp = %(Version="2.0" IssueInstant="#{Time.now.utc.iso8601}")
      assertion = %(<Assertion xmlns="#{SAML}:assertion" ID="assertion" #{stamp}><Issuer>provider</Issuer><Subject><NameID>subject</NameID>
        <SubjectConfirmation Method="#{SAML}:cm:bearer"><SubjectConfirmationData/></SubjectConfirmation></Subject><Conditions/>
        <AuthnStatement AuthnInstant="#{Time.now.utc.iso8601}"><AuthnContext><AuthnContextClassRef>a</AuthnContextClassRef></AuthnContext></AuthnStatement>
        </Assertion>)
      %(<Response xmlns="#{SAML}:protocol" ID="response" #{stamp}><Status><StatusCode Value="#{SAML}:status:Success"/></Status>
        #{assertion.sub('<Subject>', "#{sign(assertion, key)}<Subject>")}</Response>)
    end

    def sign(assertion, key)
      canonical = %(Algorithm="#{W3C}/2001/10/xml-exc-c14n#")
      info = %(<SignedInfo xmlns="#{W3C}/2000/09/xmldsig#"><CanonicalizationMethod #{canonical}/>
        <SignatureMethod Algorithm="#{W3C}/2001/04/xmldsig-more#rsa-sha256"/><Reference URI="#assertion"><Transforms>
        <Transform Algorithm="#{W3C}/2000/09/xmldsig#enveloped-signature"/><Transform #{canonical}/></Transforms>
        <DigestMethod Algorithm="#{W3C}/2001/04/xmlenc#sha256"/>
        <DigestValue>#{OpenSSL::Digest.base64digest('SHA256', canonicalize(assertion))}</DigestValue></Reference></SignedInfo>)
      value = [key.sign('SHA256', canonicalize(info))].pack('m0')
      %(<Signature xmlns="#{W3C}/2000/09/xmldsig#">#{info}<SignatureValue>#{value}</SignatureValue></Signature>)
    end
  end
end
