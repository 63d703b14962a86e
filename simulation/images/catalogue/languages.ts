/** Images of programming languages. They simulate only version flags and simple one-liners. */
import type { Program } from "../../kernel/program.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { resolveVersion } from "../../servers/versions.js";
import { alpineSystem } from "../base/alpine.js";
import { debianSystem } from "../base/debian.js";
import { unsimulatedProgram } from "../base/missing-programs.js";
import { BUILD_TOOLS } from "../base/packages.js";
import { createProgramLayer, mergeLayers } from "../base/system.js";
import type { Image, ImageCatalogue } from "../image.js";
import { evaluateOneLiner } from "./one-liners.js";

interface LanguageImage {
  /** The versions that a tag can resolve to, newest first. */
  readonly releases: readonly string[];
  /** The language's programs. The first is the image's default command. */
  readonly programs: readonly string[];
  /** The environment variable that holds the version. */
  readonly variable?: string;
  /** The flag that asks for the version. */
  readonly versionFlag: RegExp;
  versionText(version: string, program: string): string;
}

const LANGUAGES: Readonly<Record<string, LanguageImage>> = {
  golang: {
    releases: ["1.25.5", "1.24.11", "1.23.12", "1.22.12", "1.21.13"],
    programs: ["go"],
    variable: "GOLANG_VERSION",
    versionFlag: /^version$/,
    versionText: (version) => `go version go${version} linux/amd64`,
  },
  node: {
    releases: ["25.2.1", "24.12.0", "22.21.1", "20.19.6", "18.20.8", "16.20.2", "14.21.3"],
    programs: ["node", "nodejs", "npm", "npx", "yarn"],
    variable: "NODE_VERSION",
    versionFlag: /^(?:-v|--version)$/,
    versionText: (version, program) => (program.startsWith("node") ? `v${version}` : "10.9.4"),
  },
  openjdk: {
    releases: ["21.0.9", "17.0.17", "11.0.29", "8.0.472"],
    programs: ["java", "javac"],
    versionFlag: /^--?version$/,
    versionText: (version) => `openjdk version "${version}"`,
  },
  perl: {
    releases: ["5.42.0", "5.40.3", "5.38.5", "5.36.3", "5.34.3"],
    programs: ["perl"],
    versionFlag: /^(?:-v|--version)$/,
    versionText: (version) => {
      const [, minor, patch] = version.split(".");
      return `\nThis is perl 5, version ${minor}, subversion ${patch} (v${version}) built for x86_64-linux-gnu\n`;
    },
  },
  php: {
    releases: ["8.5.0", "8.4.15", "8.3.28", "8.2.29", "7.4.33"],
    programs: ["php"],
    variable: "PHP_VERSION",
    versionFlag: /^(?:-v|--version)$/,
    versionText: (version) => `PHP ${version} (cli) (NTS)`,
  },
  python: {
    releases: ["3.14.2", "3.13.11", "3.12.12", "3.11.14", "3.10.19", "3.9.25", "3.8.20", "3.7.17", "2.7.18"],
    programs: ["python3", "python", "pip", "pip3"],
    variable: "PYTHON_VERSION",
    versionFlag: /^(?:-V|--version)$/,
    versionText: (version, program) =>
      program.startsWith("python")
        ? `Python ${version}`
        : `pip 25.3 (python ${version.split(".").slice(0, 2).join(".")})`,
  },
  ruby: {
    releases: ["3.4.8", "3.3.10", "3.2.9"],
    programs: ["irb", "ruby"],
    variable: "RUBY_VERSION",
    versionFlag: /^(?:-v|--version)$/,
    versionText: (version) => `ruby ${version} [x86_64-linux]`,
  },
  rust: {
    releases: ["1.92.0", "1.91.1", "1.90.0"],
    programs: ["cargo", "rustc"],
    variable: "RUST_VERSION",
    versionFlag: /^(?:-V|--version)$/,
    versionText: (version, program) => `${program} ${version}`,
  },
};
/** Maps an image name to the entry in LANGUAGES that simulates it. */
const ALIASES: Readonly<Record<string, string>> = { amazoncorretto: "openjdk", "eclipse-temurin": "openjdk" };
/** The images whose default command is bash, rather than the language's interpreter. */
const BASH_BY_DEFAULT = new Set(["golang", "openjdk", "rust"]);

const createRunner =
  ({ versionFlag, versionText }: LanguageImage, version: string, name: string): Program =>
  (process) => {
    const text = versionFlag.test(process.args[1] ?? "")
      ? `${versionText(version, name)}\n`
      : evaluateOneLiner(process.args);
    return text === undefined ? unsimulatedProgram(process) : writeAndReturn(process.stdout, text);
  };

function baseSystemForTag(tag: string): Image["layer"] {
  if (tag.includes("alpine")) return alpineSystem("", {}, ["sh", "ash", "bash"]);
  const preinstalledPackages = tag.includes("slim") ? [] : BUILD_TOOLS;
  return debianSystem(tag, {}, preinstalledPackages);
}

function buildImage(name: string, tag: string): Image {
  const language = LANGUAGES[name];
  const version = resolveVersion(tag, language.releases);
  const programs = Object.fromEntries(
    language.programs.map((program) => [program, createRunner(language, version, program)]),
  );
  return {
    command: BASH_BY_DEFAULT.has(name) ? ["bash"] : [language.programs[0]],
    env: language.variable ? { [language.variable]: version } : {},
    unsimulatedPrograms: new Set(language.programs),
    canRun: (command) => language.versionFlag.test(command[1] ?? "") || evaluateOneLiner(command) !== undefined,
    layer: mergeLayers(baseSystemForTag(tag), createProgramLayer(programs)),
  };
}

const IMAGE_NAMES = [...Object.keys(LANGUAGES), ...Object.keys(ALIASES)];

export const LANGUAGE_IMAGES: ImageCatalogue = Object.fromEntries(
  IMAGE_NAMES.map((name) => [`library/${name}`, (tag: string) => buildImage(ALIASES[name] ?? name, tag)]),
);
