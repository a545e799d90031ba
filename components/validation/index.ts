// Input validation: schema checks, rules for single values, and problem reporting.
export * from "./rules/addresses";
export { certificateInput, certificateRule, normalizePem } from "./rules/certificates";
export { isDefault, parseDefaultLiteral, splitDefault } from "./documentedDefaults";
export * from "./deferredInputHelpers";
export * from "./resourceHooks";
export * from "./checkInputFields";
export * from "./rules/names";
export { compareVersions, isAtLeast } from "../util";
export * from "./collectValidationErrors";
export * from "./rules/quantity";
export { createCidrMatcher } from "./rules/cidrRanges";
export { getArgsSpec, resolveTypeRef, getInputType, type TypeSpec } from "./lookUpSchemaTypes";
export { validateSchema } from "./validateInputsAgainstSchema";
