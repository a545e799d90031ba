// One place that takes the parser, since the npm package has it as a file of its own.
export * from "js-yaml";
