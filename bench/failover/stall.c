/* A library for LD_PRELOAD: each flush waits while the file named by STALL_FILE exists. It works for Node.js and for Java. */
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static int flush(long call, int file) {
  const char *stall = getenv("STALL_FILE");
  while (stall != NULL && access(stall, F_OK) == 0) usleep(5000);
  return syscall(call, file);
}

int fsync(int file) { return flush(SYS_fsync, file); }

int fdatasync(int file) { return flush(SYS_fdatasync, file); }
