// SQLite as the system ships it, plus the few calls that Swift cannot import: the variadic ones, and one to the allocator.
#ifndef SPLITBRAIN_CSQLITE_SHIM_H
#define SPLITBRAIN_CSQLITE_SHIM_H

// Declares the preupdate hook, which reports the rows that users' SQL changes.
#define SQLITE_ENABLE_PREUPDATE_HOOK
#include <sqlite3.h>
#include <stdlib.h>
#ifdef __GLIBC__
#include <malloc.h>
#endif

// Memory statistics take a process-wide lock on every allocation: off, 20-40 % faster, and the
// worlds of a sweep no longer wait for each other. Must be called before SQLite is initialised.
static inline int splitbrain_sqlite3_disable_memory_statistics(void) {
  return sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
}

// Sets a boolean option of a connection, such as SQLITE_DBCONFIG_ENABLE_TRIGGER.
static inline int splitbrain_sqlite3_set_option(sqlite3 *connection, int option, int isOn) {
  return sqlite3_db_config(connection, option, isOn, (int *)0);
}

// Keeps freed memory for this process: glibc gives large blocks back to the kernel, which then clears new ones for the
// disks of the next run. Blocks above 4 MB are still given back, or a long run would keep every array that it outgrew.
static inline void splitbrain_keep_freed_memory(void) {
#ifdef __GLIBC__
  mallopt(M_MMAP_THRESHOLD, 4 << 20);
  mallopt(M_TRIM_THRESHOLD, 256 << 20);
#endif
}

#endif
