import js from "@eslint/js";
import globals from "globals";

export default [
  { ignores: ["dist/"] },
  js.configs.recommended,
  { linterOptions: { reportUnusedDisableDirectives: "error" } },
  {
    files: ["src/**"],
    languageOptions: { globals: globals.browser },
    // What a cluster says is text, never markup.
    rules: {
      "no-restricted-properties": [
        "error",
        ...["innerHTML", "outerHTML", "insertAdjacentHTML", "write", "writeln"].map((property) => ({
          property,
          message: "Use textContent: names and messages come from others.",
        })),
      ],
      "no-eval": "error",
      "no-implied-eval": "error",
    },
  },
  { files: ["*.js", "*.mjs", "test/**"], languageOptions: { globals: { ...globals.node, ...globals.browser } } },
];
