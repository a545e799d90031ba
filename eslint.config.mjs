import { readdirSync } from "node:fs";
import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import tseslint from "typescript-eslint";

// What oxlint doesn't know; it has all the rest, in oxlint.config.mjs. As selectors, since the rule naming-convention takes twice
// the time of everything else.
const camelCase = "[name!=/^[a-z][A-Za-z0-9]*$/]";
// PascalCase is for what stands for an enum.
const eitherCase = "[name!=/^([A-Za-z][A-Za-z0-9]*|_+)$/]";
const pascalCase = "[name!=/^[A-Z][A-Za-z0-9]*$/]";
const constant =
  ":matches(Program, ExportNamedDeclaration) > VariableDeclaration[kind='const'] > VariableDeclarator";
const names = [
  [`${constant} > Identifier.id${eitherCase}`, "A constant of a file is in camelCase."],
  [`${constant} > ObjectPattern > Property > Identifier.value${eitherCase}`, "So is this one."],
  [`FunctionDeclaration > Identifier.id${camelCase}`, "A function is in camelCase."],
  [
    `:matches(ClassDeclaration, TSInterfaceDeclaration, TSTypeAliasDeclaration, TSEnumDeclaration) > Identifier.id${pascalCase}`,
    "A type is in PascalCase.",
  ],
  [`TSTypeParameter > Identifier${pascalCase}`, "A type is in PascalCase."],
].map(([selector, message]) => ({ selector, message }));

// components/ has four layers, and imports lead down: the files beside the folders, features, core, ground. A folder that
// isn't named here is a feature, and knows no other one. Below, each room may use the ones before it.
const ground = ["package", "validation", "daemons", "kubernetes", "image"];
const core = ["credentials", "storage", "database", "network", "configuration", "pod", "copies"];
const lower = [...ground, ...core];

function mayImport(files, rooms) {
  const message = `May import only the index of: ${rooms.join(", ") || "no other room"}.`;
  const patterns = [{ regex: `^\\.\\./(?!(${rooms.join("|")})$)`, message }];
  return { files, rules: { "no-restricted-imports": ["error", { patterns }] } };
}

// The rooms of cli/ that others use, each of which may use the ones before it. Every other folder is a verb, and knows no
// other verb.
const shared = [
  ...["common", "cluster", "rehearse", "simulation", "pulumi", "takeOver", "diff"],
  ...["doctor", "delivery", "status", "backup"],
];
const verbs = readdirSync(`${import.meta.dirname}/cli`, { withFileTypes: true })
  .filter((entry) => entry.isDirectory() && !shared.includes(entry.name))
  .map(({ name }) => name);

const door = {
  regex: "^(\\.\\./)+components/[^/]+/.",
  message: "A room has one door: its index. What commands need belongs to it.",
};

function mayNotImport(room, rooms) {
  const message = `cli/${room} may not import them: ${rooms.join(", ")}.`;
  const patterns = [{ regex: `^(\\.\\./)+(${rooms.join("|")})/`, message }, door];
  return {
    files: [`cli/${room}/**/*.ts`],
    rules: { "no-restricted-imports": ["error", { patterns }] },
  };
}

const outside = ["stack", "tests", "scripts"];

// Users paste the commands that are shown, and a name in one of them may be somebody else's text.
const shown = "docker|helm|kubectl|npm run|npx|one[a-z]+|podman|pulumi|restic|scp|ssh|sudo|virsh";
const unquoted = {
  message: "Write a command that is shown with values as shell`…`, which quotes them.",
  selector: [`(^|[\\s\\x60(])(${shown}) (?!.*[.;:,)\\x60] ).*$`, " --[a-z-]+[ =]$"]
    .map((text) => `TemplateElement[tail=false][value.raw=/${text}/]`)
    .map((element) => `:not(TaggedTemplateExpression) > TemplateLiteral > ${element}`)
    .join(", "),
};

export default defineConfig([
  {
    ignores: ["bin/", "node_modules/", "rehearsal/", "examples/", "tests/snapshots/", "**/*.d.ts"],
  },
  { linterOptions: { reportUnusedDisableDirectives: "error" } },
  {
    files: ["**/*.ts"],
    languageOptions: {
      parser: tseslint.parser,
      // No rule here asks for comments, or for what a browser declares.
      parserOptions: { jsDocParsingMode: "none", lib: [] },
    },
    rules: { "no-restricted-syntax": ["error", ...names] },
  },
  mayImport(["components/*/**/*.ts"], lower),
  ...lower.map((room, index) => mayImport([`components/${room}/**/*.ts`], lower.slice(0, index))),
  {
    files: ["cli/**/*.ts", "components/**/*.ts", "stack/**/*.ts"],
    rules: { "no-restricted-syntax": ["error", ...names, unquoted] },
  },
  ...shared.map((room, at) => mayNotImport(room, [...shared.slice(at + 1), ...verbs, ...outside])),
  ...verbs.map((room) => mayNotImport(room, [...verbs.filter((one) => one !== room), ...outside])),
  {
    files: ["cli/*.ts", "stack/**/*.ts", "scripts/**/*.ts", "plugin.ts"],
    rules: { "no-restricted-imports": ["error", { patterns: [door] }] },
  },
  {
    files: ["components/*.ts", "index.ts"],
    rules: {
      "no-restricted-imports": [
        "error",
        {
          patterns: [
            {
              regex: "^\\./(components/)?(?!components/)[^/]+/.",
              message: "A room has one door: its index.",
            },
            { regex: "^\\.\\./", message: "The component knows nothing above it." },
          ],
        },
      ],
    },
  },
  {
    files: ["**/*.js", "**/*.mjs"],
    extends: [js.configs.recommended],
    languageOptions: {
      globals: {
        ...{ console: "readonly", process: "readonly", require: "readonly" },
        ...{ __dirname: "readonly", module: "writable" },
      },
    },
  },
]);
