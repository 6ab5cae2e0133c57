// The entry point of the packaged program, which is both tools. Two programs would repeat the Swift
// runtime and the simulator, and double the size of a package.

#define _GNU_SOURCE
#include <errno.h>
#include <string.h>
#include <sys/prctl.h>

// SwiftPM names the entry point of a program after its module.
int SplitbrainTool_main(int argc, char **argv);
int SplitbrainLiveTool_main(int argc, char **argv);

// The last two are the names under which `splitbrain-live` starts itself. See Janitor.swift.
static const char *const live_names[] = {"splitbrain-live", "sb-janitor", "sb-launcher"};

int main(int argc, char **argv) {
  for (size_t index = 0; index < sizeof live_names / sizeof *live_names; index++) {
    if (strcmp(program_invocation_short_name, live_names[index]) == 0) {
      // `ps` and `pkill` would otherwise see the name of the file.
      prctl(PR_SET_NAME, live_names[index]);
      return SplitbrainLiveTool_main(argc, argv);
    }
  }
  return SplitbrainTool_main(argc, argv);
}
