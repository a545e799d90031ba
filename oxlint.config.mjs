import js from "@eslint/js";
import tseslint from "typescript-eslint";

// The rules of ESLint's presets, by the names that oxlint has for them. TypeScript itself refuses octal numbers.
const presets = [js.configs.recommended, ...tseslint.configs.strictTypeChecked];
const presetRules = Object.entries(Object.assign({}, ...presets.map(({ rules }) => rules)))
  .filter(([name, setting]) => name !== "no-octal" && setting !== "off")
  .map(([name, setting]) => [name.replace("@typescript-eslint/", "typescript/"), setting]);

export default {
  plugins: ["eslint", "typescript", "import", "unicorn"],
  options: { typeAware: true, typeCheck: true, reportUnusedDisableDirectives: "error" },
  categories: { correctness: "off" },
  ignorePatterns: [
    ...["bin/", "node_modules/", "rehearsal/", "examples/", "tests/snapshots/"],
    ...["**/*.d.ts", "**/*.js", "**/*.mjs"],
  ],
  rules: {
    ...Object.fromEntries(presetRules),
    // A type that comes back in a circle ties two rooms together as code does.
    "import/no-cycle": ["error", { ignoreTypes: false }],
    "import/no-duplicates": "error",
    "unicorn/filename-case": ["error", { case: "camelCase" }],
    "typescript/switch-exhaustiveness-check": [
      "error",
      { considerDefaultExhaustiveForUnions: true },
    ],
    "typescript/restrict-template-expressions": ["error", { allowNumber: true }],
    "typescript/no-unused-vars": ["error", { argsIgnorePattern: "^_", varsIgnorePattern: "^_" }],
    // Brackets tell a key of parsed YAML or of the environment from a declared property.
    "typescript/dot-notation": ["error", { allowIndexSignaturePropertyAccess: true }],
    curly: ["error", "multi-line"],
    "func-style": ["error", "declaration", { allowArrowFunctions: true }],
    "max-lines": ["error", 400],
    "max-lines-per-function": ["error", 60],
  },
  overrides: [
    {
      // Tables of contents, one line a feature or an argument, may be longer than what they call.
      files: ["components/opennebula.ts", "components/resolve.ts"],
      rules: { "max-lines-per-function": ["error", 70] },
    },
    {
      // What `describe` is given is a chapter, not a function.
      files: ["tests/**/*.spec.ts"],
      rules: { "max-lines-per-function": "off", "typescript/no-unused-expressions": "off" },
    },
  ],
};
