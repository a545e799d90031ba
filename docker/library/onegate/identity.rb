# Writes the TLS key of OneGate's gate, and its digest for the hosts' relays (tproxy/relay.rb). All replicas derive the same key.
# Usage: identity.rb SSH_KEY
require_relative '../monitoring/keys'
require_relative '../raft/certificate'

# RFC 5915's form of a private key, from which OpenSSL computes the public one.
curve = OpenSSL::ASN1::ObjectId.new('prime256v1', 0, :EXPLICIT)
secret = OpenSSL::ASN1::OctetString.new(Monitoring::Keys.load(ARGV.fetch(0)).derive_onegate)
key = OpenSSL::PKey::EC.new(OpenSSL::ASN1::Sequence.new([OpenSSL::ASN1::Integer.new(1), secret, curve]).to_der)

File.write('/etc/one/onegate.pem', Raft::Certificate.sign('onegate', key), perm: 0o600)
File.write('/var/lib/one/remotes/etc/vnm/onegate-key', "#{OpenSSL::Digest.hexdigest('SHA256', key.public_to_der)}\n")
