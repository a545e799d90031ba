inherit_from: .rubocop_exempt.yml

AllCops:
  TargetRubyVersion: 3.0
  NewCops: disable
  SuggestExtensions: false

Layout/LineLength:
  Max: 160

# These checks limit branching, not length: a decision that takes more lines is often easier to read.
Metrics/CyclomaticComplexity:
  Max: 10
Metrics/PerceivedComplexity:
  Max: 9
Metrics/BlockNesting:
  Max: 3
Metrics/AbcSize:
  Enabled: false
Metrics/BlockLength:
  Enabled: false
Metrics/ClassLength:
  Enabled: false
Metrics/MethodLength:
  Enabled: false
Metrics/ModuleLength:
  Enabled: false
Metrics/ParameterLists:
  Enabled: false

# The scripts mutate no literals, and the comment would be the first line of each.
Style/FrozenStringLiteralComment:
  Enabled: false

Style/Documentation:
  Exclude:
    - tests/**/*
