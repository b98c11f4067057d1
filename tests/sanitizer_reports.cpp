// SPDX-License-Identifier: MPL-2.0
// Linked into the sanitized program. Many of its processes have neither a standard error nor the test's
// environment, and the agent replaces those that die. So reports also go to a file, if a scenario has made
// it.
#include <fcntl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstring>

// The names are those that the sanitizers look for.
void copy_report(const char* text) asm("__sanitizer_on_print");
const char* default_options() asm("__asan_default_options");

void copy_report(const char* text) {
  const int file = ::open("/dev/shm/sanitizer-reports", O_WRONLY | O_APPEND | O_CLOEXEC | O_NOFOLLOW);
  if (file < 0) return;
  ::syscall(SYS_write, file, text, std::strlen(text));
  ::close(file);
}

// The search for leaks needs ptrace and /proc, which confined processes lack; the unit tests have it.
// To release memory, the allocator reads the clock, which deadlocks under faketime.
const char* default_options() {
  return "detect_leaks=0:handle_abort=1:quarantine_size_mb=64:malloc_context_size=12:"
         "allocator_release_to_os_interval_ms=-1";
}
