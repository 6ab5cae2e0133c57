// The packaged `splitbrain-live`. It starts the `splitbrain` beside it under this name, which main.c
// tests. A symbolic link would do the same, but a wheel cannot hold one.

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sysexits.h>
#include <unistd.h>

int main(int argc, char **argv) {
  char path[PATH_MAX + sizeof "splitbrain"] = "";
  if (argc < 1 || readlink("/proc/self/exe", path, PATH_MAX - 1) < 0) {
    perror("splitbrain-live: /proc/self/exe");
    return EX_UNAVAILABLE;
  }
  strcpy(strrchr(path, '/') + 1, "splitbrain");
  argv[0] = "splitbrain-live";
  execv(path, argv);
  fprintf(stderr, "splitbrain-live: cannot start %s: %s\n", path, strerror(errno));
  fprintf(stderr, "Install both programs in the same folder.\n");
  return EX_UNAVAILABLE;
}
