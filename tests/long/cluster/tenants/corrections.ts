// The only answers to a tenant that may differ from an earlier release's.

export interface Correction {
  /** Matches a difference, which has the form "COMMIT SERVER METHOD PATH as USER: EARLIER_STATUS -> STATUS". */
  readonly pattern: RegExp;
  readonly reason: string;
}

export const corrections: readonly Correction[] = [
  {
    pattern: /^7ddab446 fireedge get \/(hostpool|cluster)\/admininfo.*: 200 -> 200$/,
    reason: "Every user got the whole templates of hosts and clusters, which can hold passwords.",
  },
  {
    pattern: /^31d5adb1 fireedge get \/(hostpool|cluster)\/admininfo.* -> 200$/,
    reason: "Tenants got no PCI devices, and a refusal instead of a cluster's name.",
  },
  {
    pattern: /^7ddab446 fireedge \w+ \/(vm|marketapp)\/.* as bob: \d+ -> 403$/,
    reason: "A request for another tenant's object ran as oneadmin, or failed with a wrong status.",
  },
  {
    pattern: /^7ddab446 fireedge get \/vm\/:id\/logs as alice: \d+ -> 200$/,
    reason: "The Logs tab was empty.",
  },
  {
    pattern: /^7ddab446 fireedge \w+ \/files.* -> 501$/,
    reason: "Users could store files on the front-end without a quota. Sunstone has no such page.",
  },
  {
    pattern: /^7ddab446 oneflow \w+ \/service_template\/.* as bob: \d+ -> 401$/,
    reason: "OneFlow hid oned's refusal.",
  },
];
