blank_issues_enabled: true
contact_links:
  - name: Report a vulnerability
    url: https://github.com/opennebula-kubernetes/opennebula-kubernetes/security/advisories/new
    about: Only the maintainers can see the report.
  - name: Troubleshooting
    url: https://github.com/opennebula-kubernetes/opennebula-kubernetes/blob/main/docs/operations/troubleshooting.md
    about: Look up common problems and error messages.
