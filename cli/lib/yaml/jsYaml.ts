// The CLI's only import of js-yaml, a development dependency that the build bundles.
export * from "js-yaml";
