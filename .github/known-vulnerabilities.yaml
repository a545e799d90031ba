# Trivy ignore file for critical vulnerabilities in the image that can't be fixed yet. Each entry needs a statement that
# explains why the image isn't affected and which fix is pending, and an expiry date, after which the scan fails again:
#
#   - id: CVE-2026-0001
#     purls: ["pkg:deb/debian/libexample1"]
#     expired_at: 2026-12-31
#     statement: The front-end never opens such files; Debian 12 has no fixed version yet.
vulnerabilities: []
