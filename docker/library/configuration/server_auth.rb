# Copies what `:core_auth: x509` needs to the directory ARGV[0], which OneFlow and OneGate mount as /etc/one/auth. The real
# /etc/one/auth also has the LDAP password. A missing file is left for the daemon to report.
require 'fileutils'
require 'yaml'

directory = ARGV.fetch(0)
options = YAML.safe_load(File.read('/etc/one/auth/server_x509_auth.conf'), permitted_classes: [Symbol], aliases: true) || {}
{ one_cert: 'cert.pem', one_key: 'key.pem' }.each do |key, name|
  source = options.fetch(key, "/etc/one/auth/#{name}").to_s
  # Any other file is in the image or on a volume of the daemon.
  next unless source.start_with?('/etc/one/', '/var/lib/one/remotes/') && File.file?(source)

  FileUtils.install(source, "#{directory}/#{name}", mode: 0o600)
  options[key] = "/etc/one/auth/#{name}"
end
File.write("#{directory}/server_x509_auth.conf", options.to_yaml)
