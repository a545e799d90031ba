// Input validation: schema checks, rules for single values, and problem reporting.
export * from "./rules/addresses";
export { certificateInput, certificateRule, pemText } from "./rules/certificates";
export { isDefault, literal, splitDefault } from "./defaults";
export * from "./deferred";
export * from "./resourceHooks";
export * from "./inputs";
export * from "./rules/names";
export { comparedVersions, isAtLeast } from "../util";
export * from "./problems";
export * from "./rules/quantity";
export { rangeList } from "./rules/cidrRanges";
export { argsSpec, referredType, typeAt, type TypeSpec } from "./schema";
export { checkShape } from "./validateSchema";
