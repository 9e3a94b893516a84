// The rules of .ci/lint for JavaScript. They are listed here because the project has no npm
// packages from which it could import a set.

const rules = `
    constructor-super eqeqeq for-direction getter-return no-async-promise-executor
    no-case-declarations no-class-assign no-compare-neg-zero no-cond-assign no-const-assign
    no-constant-binary-expression no-constant-condition no-debugger no-dupe-class-members
    no-dupe-else-if no-dupe-keys no-duplicate-case no-empty no-empty-character-class
    no-empty-pattern no-eval no-ex-assign no-fallthrough no-func-assign no-global-assign
    no-import-assign no-invalid-regexp no-irregular-whitespace no-loss-of-precision
    no-misleading-character-class no-obj-calls no-prototype-builtins no-redeclare no-self-assign
    no-setter-return no-shadow-restricted-names no-sparse-arrays no-this-before-super
    no-unexpected-multiline no-unreachable no-unsafe-finally no-unsafe-negation
    no-unsafe-optional-chaining no-unused-labels no-unused-private-class-members no-unused-vars
    no-useless-catch no-useless-escape no-var prefer-const require-yield use-isnan valid-typeof`;

// What tests may use of a browser, besides the globals of Node.js.
const browserGlobals = `
    document getComputedStyle history indexedDB innerHeight innerWidth localStorage location
    matchMedia requestAnimationFrame self window`;

/** @param {string} text */
const words = (text) => text.trim().split(/\s+/);
const globals = [...Object.getOwnPropertyNames(globalThis), ...words(browserGlobals)];

export default [
    { rules: Object.fromEntries(words(rules).map((rule) => [rule, "error"])) },
    {
        // In all other files tsc finds undefined names, and it knows every name of a browser.
        files: ["Tests/**/*.{js,mjs,cjs}", "ChaosTests/**/*.{js,mjs,cjs}"],
        languageOptions: { globals: Object.fromEntries(globals.map((name) => [name, "readonly"])) },
        rules: { "no-undef": "error" },
    },
];
