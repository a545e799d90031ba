require_relative 'support'
Image.load('restic/store')

class S3ProxyTest < Minitest::Test
  def test_a_login_to_the_pod_gives_its_clients_of_a_bucket_the_proxy
    previous = ENV.fetch('https_proxy', nil)
    File.write(Restic::S3::PROXY, JSON.generate(https_proxy: 'http://127.0.0.1:3128'))
    Restic::Store.of({ 's3' => { 'endpoint' => 'https://s3.example.net', 'bucket' => 'backups', 'accessKeyId' => 'id' } }, ENV.fetch('TMPDIR'))
    assert_equal "http://127.0.0.1:3128\n", Command.run('printenv', 'https_proxy').out
  ensure
    ENV['https_proxy'] = previous
    FileUtils.rm_f(Restic::S3::PROXY)
  end
end
