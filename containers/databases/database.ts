/** What mockube knows about the official image of a database. */
import type { ImageReference } from "../../api/machinery/image-reference.js";

/** Where a container of the image keeps its data, and how it can choose another place. */
export interface DataLayout {
  readonly dataDirectory: string;
  /** The `VOLUME` of the Dockerfile that has the data directory. */
  readonly volume: string;
  /** A regular expression for the flags and configuration keys that set the data directory. */
  readonly dataDirSettingPattern: string;
  /** The path of that setting in a configuration file, if that is YAML. */
  readonly dataDirYamlPath?: readonly string[];
  /** The environment variable that sets the data directory. */
  readonly dataDirEnvVar?: string;
  /** Set if the container's `workingDir` replaces the default data directory. */
  readonly usesWorkingDir?: true;
  /** A role, set by a flag or a file, that has its own default data directory. That directory is a `VOLUME` too. */
  readonly role?: { readonly pattern: RegExp; readonly dataDirectory: string };
  /** Matches the command line or the configuration file of a mode in which the executable stores no data. */
  readonly datalessMode?: RegExp;
  /** Set if a second server can start on the same data directory. */
  readonly isUnlocked?: true;
}

/** The release that runs in a container of the image. */
export interface ImageRelease {
  readonly tag: string;
  readonly release: string;
  /** The path of the server's program, as the container sees it. */
  readonly program: string;
}

/** A file of the image, or a folder if it has no text. */
export interface ImageFile {
  readonly path: string;
  readonly text?: string;
}

/** How a machine has the server installed. */
interface Installation {
  readonly packages: { readonly debian?: string; readonly conda?: string };
  /** The arguments that make the server print its version. Default: `--version`. */
  readonly versionArgs?: readonly string[];
  /** Finds the version in that output. It must not match a fork that has the same program name. */
  readonly version: RegExp;
  /** Where Linux distributions keep its settings, data and sockets. `~` is the home folder. */
  readonly paths: readonly string[];
  /** Option files that the server finds by the path of its program, relative to that program's folder. */
  readonly ownConfigs?: readonly string[];
  /** Matches the names of the variables that lead its clients to a server. */
  readonly variables: RegExp;
  /** Matches the scheme of its URLs. */
  readonly urlScheme: RegExp;
}

export interface DatabaseFacts {
  readonly product: string;
  /** The path of the official image. */
  readonly image: string;
  /** The server's program, followed by the other names that it has in the image. */
  readonly programs: readonly string[];
  /** Further programs of the image, which the entry point's script implements in `mockube::run_tool NAME ARGUMENT…`. */
  readonly toolNames?: readonly string[];
  /** How the names of the image's clients and other tools begin. */
  readonly toolPrefixes: readonly string[];
  /** The image switches from root to this user. */
  readonly user: { readonly name: string; readonly uid: number };
  readonly port: number;
  readonly workingDir?: string;
  /** Default: `TERM`. */
  readonly stopSignal?: "INT";
  /** The image's VOLUMEs. */
  readonly volumes: readonly string[];
  /** Returns undefined if the reference does not show which layout the image has. */
  layoutOf(reference: ImageReference): DataLayout | undefined;
  /** The releases of a series can open each other's data without converting it. */
  seriesOf(release: string): string;
  /** Files in the data directory that the real server writes, and mockube's simulated one does not. */
  readonly realFiles: readonly string[];
  /** What a copy of its files loses if the server is running. It completes a sentence about the server. */
  readonly crashLoss?: string;
  readonly isSql?: true;
  /** Set if the server keeps its data and its settings in memory, and so reads its password at each start. */
  readonly isInMemory?: true;
  /** The variables that the entry point also reads from the file that `NAME_FILE` names. */
  readonly fileVariables?: RegExp;
  /** Makes the server's clients use TCP if they are given no host. */
  readonly overTcp?: Readonly<Record<string, string>>;
  /** The variables that the Dockerfile sets. */
  envOf?(release: ImageRelease): Record<string, string>;
  /** The image's files and folders, apart from its programs and VOLUMEs. A folder comes before its contents. */
  filesOf?(release: ImageRelease): ImageFile[];
  /** Messages of the image's entry point, by the names under which mockube's script gets them. */
  readonly messages?: Readonly<Record<string, string>>;
  readonly installation: Installation;
  /** Loads its part of the entry point with which the machine's server runs. */
  loadEntryPoint(): Promise<{ readonly default: string }>;
}

export const storedAt = (path: string): Pick<DataLayout, "dataDirectory" | "volume"> => ({
  dataDirectory: path,
  volume: path,
});

export const firstTwoNumbersOf = (release: string): string => release.split(".", 2).join(".");

/** The file by which the data directory of a simulated SQL server is known. */
export const SEED_FILE = "mockube.json";
