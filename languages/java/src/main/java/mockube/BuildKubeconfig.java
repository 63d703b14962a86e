package mockube;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The file that the build names in KUBECONFIG, for the library to fill. Java cannot change its own environment, so this
 * is the only way to redirect the official client and child processes.
 */
final class BuildKubeconfig {
  /** A build hands a file to the library by putting it in a folder with this name. */
  private static final String FOLDER = "mockube-junit";
  private static final String VARIABLE = System.getenv().getOrDefault("KUBECONFIG", "");

  /** Stays open, because it holds the lock. It records what was last written, to tell that from a user's file. */
  private static RandomAccessFile ownerFile;

  private BuildKubeconfig() {}

  /** Is empty unless the build has the setup. */
  static Optional<Path> path() {
    File folder = new File(VARIABLE).getParentFile();
    boolean isOurs = folder != null && folder.getName().equals(FOLDER) && !VARIABLE.contains(File.pathSeparator);
    return isOurs ? Optional.of(Path.of(VARIABLE).toAbsolutePath()) : Optional.empty();
  }

  /** The existing kubeconfig files that clients would read without the setup. */
  static List<Path> userFiles() {
    String value = path().isPresent() ? System.getenv().getOrDefault("MOCKUBE_USER_KUBECONFIG", "") : VARIABLE;
    // A tool that reads pom.xml may leave the reference to an unset variable as it is.
    if (value.isEmpty() || value.equals("${env.KUBECONFIG}")) value = homeFile().toString();
    return Stream.of(value.split(File.pathSeparator)).map(File::new).filter(File::isFile)
        .map(file -> file.toPath().toAbsolutePath()).distinct().toList();
  }

  static Path homeFile() {
    return Path.of(System.getenv().getOrDefault("HOME", System.getProperty("user.home")), ".kube", "config");
  }

  /** The file outlasts the JVM. If it were missing, the official client would read ~/.kube/config. */
  static void fill(Path file, String kubeconfig) {
    try {
      // Unlike a comment, the certificate survives `kubectl config set-context`.
      claim(file, new Kubeconfig(kubeconfig).value("certificate-authority-data"));
      Files.move(Files.writeString(Files.createTempFile(file.getParent(), "new", ""), kubeconfig), file);
    } catch (IOException error) {
      throw new MockubeException("cannot write the file in KUBECONFIG: " + error, error);
    }
  }

  /** Undoes the setup, for mockube.redirect=false. A copy would leave the user's credentials in the build folder. */
  static void linkToUserFile(Path file) {
    String remedy = ". With mockube.redirect=false, run these tests without the build's setting of KUBECONFIG";
    List<Path> targets = userFiles();
    if (targets.size() > 1) throw new MockubeException(file + " cannot stand for several kubeconfig files" + remedy);
    try {
      claim(file, targets.isEmpty() ? "" : targets.getFirst().toString());
      if (targets.isEmpty()) return;
      Files.createSymbolicLink(file, targets.getFirst()).toFile().deleteOnExit();
    } catch (IOException error) {
      throw new MockubeException("cannot link to your kubeconfig: " + error + remedy, error);
    }
  }

  /** Reserves the path for this JVM, and removes what an earlier one has left there. */
  private static synchronized void claim(Path file, String newMark) throws IOException {
    if (ownerFile == null) ownerFile = lock(file);
    ownerFile.seek(0);
    String mark = ownerFile.length() == 0 ? "" : ownerFile.readUTF();
    if (Files.exists(file, NOFOLLOW_LINKS) && !hasMark(file, mark)) {
      throw new MockubeException("KUBECONFIG names " + file + ", which mockube did not create and will not overwrite. "
          + "Move that file, or name another one in your build");
    }
    Files.deleteIfExists(file);
    ownerFile.setLength(0);
    ownerFile.writeUTF(newMark);
  }

  private static boolean hasMark(Path file, String mark) throws IOException {
    if (Files.isSymbolicLink(file)) return Files.readSymbolicLink(file).toString().equals(mark);
    return !mark.isEmpty() && new String(Files.readAllBytes(file), UTF_8).contains("certificate-authority-data: " + mark);
  }

  private static RandomAccessFile lock(Path file) throws IOException {
    Files.createDirectories(file.getParent());
    // kubectl uses the suffix .lock. A lock on the kubeconfig itself would end when a client closes that file.
    RandomAccessFile opened = new RandomAccessFile(file + ".owner", "rw");
    if (opened.getChannel().tryLock() != null) return opened;
    opened.close();
    throw new MockubeException("another JVM is using " + file + ", and each needs its own KUBECONFIG. "
        + "In Maven, put ${surefire.forkNumber} in the file's name. In Gradle, set maxParallelForks = 1, and give "
        + "each test task its own file. If another build is running in this folder, wait for it");
  }
}
