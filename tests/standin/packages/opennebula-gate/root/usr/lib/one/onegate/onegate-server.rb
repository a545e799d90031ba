require '/usr/lib/one/standin/standin'

# The image patches this call: request.body.read
Standin.daemon('onegate')
