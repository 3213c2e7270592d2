// Runs a command as root, as sudo does, although an ordinary user starts it. For that, the test makes this
// program setuid. `redlock run` then has no permission to end the command.
#include <unistd.h>

#include <cstdio>

int main(int argc, char** argv) {
  if (argc < 2 || ::setgid(0) != 0 || ::setuid(0) != 0) {
    std::perror("as_root");
    return 1;
  }
  ::execvp(argv[1], argv + 1);
  std::perror(argv[1]);
  return 127;
}
