// The only import of js-yaml, a development dependency that the build bundles into the CLI.
export * from "js-yaml";
