# Rack 3 doesn't rewind a body that it has parsed, so `onegate service scale` fails: https://github.com/OpenNebula/one/commit/788fe95166
s/request\.body\.read/request.body.tap(\&:rewind).read/
