// Oxlint rules that are specific to this project.
import { layers } from "./layers.mjs";

/** Creates a rule that reports every node that matches a selector, with the selector's message. */
function createSelectorRule(messages) {
  return {
    create: (context) =>
      Object.fromEntries(
        Object.entries(messages).map(([selector, message]) => [
          selector,
          (node) => context.report({ node, message }),
        ]),
      ),
  };
}

const constant =
  ":matches(Program, ExportNamedDeclaration) > VariableDeclaration > VariableDeclarator";
const type = ":matches(ClassDeclaration, TSInterfaceDeclaration, TSTypeAliasDeclaration)";

const naming = createSelectorRule({
  [`${constant} > Identifier.id[name!=/^[A-Za-z][A-Za-z0-9]*$/]`]:
    "Name a constant in camelCase, or in PascalCase if it is an enum.",
  "FunctionDeclaration > Identifier.id[name!=/^[a-z][A-Za-z0-9]*$/]":
    "Name a function in camelCase.",
  [`${type} > Identifier.id[name!=/^[A-Z][A-Za-z0-9]*$/]`]: "Name a type in PascalCase.",
});

// Users paste the commands that we print, and an interpolated name may be untrusted.
const commands =
  "docker|helm|kubectl|npm run|npx|one[a-z]+|podman|pulumi|restic|scp|ssh|sudo|virsh";
const unquotedValue = [`(^|[\\s\\x60(])(${commands}) (?!.*[.;:,)\\x60] ).*$`, " --[a-z-]+[ =]$"]
  .map((pattern) => `TemplateElement[tail=false][value.raw=/${pattern}/]`)
  .map((element) => `:not(TaggedTemplateExpression) > TemplateLiteral > ${element}`)
  .join(", ");
const quoteCommands = createSelectorRule({
  [unquotedValue]: "Tag a printed command with shell`…`, which quotes its values.",
});

const useAdapter =
  "Use Pulumi's private interfaces only in an adapter. See contributing/architecture.md.";
const pulumiInternals = createSelectorRule(
  Object.fromEntries(
    [
      "MemberExpression[object.object.name=pulumi][object.property.name=runtime][property.name!=/^(isDryRun|allConfig|getConfig)$/]",
      "MemberExpression[object.name=pulumi][property.name=DependencyResource]",
      "CallExpression[callee.object.name=Reflect][arguments.0.name=pulumi]",
      "CallExpression[callee.object.name=Reflect][arguments.0.object.name=pulumi]",
      "CallExpression[callee.property.name=removeAllListeners][arguments.0.value=unhandledRejection]",
      "Identifier[name=/^(__pulumi|PULUMI_NODEJS_)/]",
      String.raw`Literal[value=/^(@pulumi\x2Fpulumi\x2F(?!automation$|package\.json$)|pulumi:pulumi:getResource|PULUMI_NODEJS_|__[a-z])/]`,
    ].map((selector) => [selector, useAdapter]),
  ),
);

// A read by string path still compiles after the field is renamed.
const typedJson = createSelectorRule({
  "ImportSpecifier[imported.name=/^(asObject|get(Array|Objects?|Strings?|Value))$/]":
    "Give the data a type where it enters: see shape.ts, kinds.ts and componentValues.ts in cli/lib. If the data is arbitrary, exempt the file in .oxlintrc.json.",
});

export default {
  meta: { name: "project" },
  rules: {
    layers,
    naming,
    "pulumi-internals": pulumiInternals,
    "quote-commands": quoteCommands,
    "typed-json": typedJson,
  },
};
