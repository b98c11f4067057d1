// SPDX-License-Identifier: MPL-2.0
// Linked only into the program of `make dist`: the functions that glibc has only after 2.34.
#include <dlfcn.h>
#include <link.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstdlib>

extern "C" void arc4random_buf(void* into, std::size_t size) noexcept {
  for (auto* at = static_cast<char*>(into); size > 0;) {
    const auto got = ::getrandom(at, size, 0);
    if (got < 0 && errno != EINTR) std::abort();
    if (got > 0) at += got, size -= static_cast<std::size_t>(got);
  }
}

extern "C" std::uint32_t arc4random() noexcept {
  std::uint32_t out = 0;
  arc4random_buf(&out, sizeof out);
  return out;
}

extern "C" int open_tree(int directory, const char* path, unsigned flags) noexcept {
  return static_cast<int>(::syscall(SYS_open_tree, directory, path, flags));
}

extern "C" int move_mount(int from, const char* from_path, int to, const char* to_path, unsigned flags) noexcept {
  return static_cast<int>(::syscall(SYS_move_mount, from, from_path, to, to_path, flags));
}

extern "C" int mount_setattr(int directory, const char* path, unsigned flags, void* attributes,
                             std::size_t size) noexcept {
  return static_cast<int>(::syscall(SYS_mount_setattr, directory, path, flags, attributes, size));
}

// libgcc asks for the unwind tables of the object that has an address.
extern "C" int _dl_find_object(void* address, dl_find_object* result) noexcept {
  struct Search {
    ElfW(Addr) address;
    dl_find_object* result;
  } search{reinterpret_cast<ElfW(Addr)>(address), result};
  const auto look = [](dl_phdr_info* object, std::size_t, void* data) {
    const auto& [wanted, out] = *static_cast<Search*>(data);
    bool inside = false;
    *out = {};
    for (int i = 0; i < object->dlpi_phnum; ++i) {
      const auto& segment = object->dlpi_phdr[i];
      const auto begin = object->dlpi_addr + segment.p_vaddr;
      inside = inside || (segment.p_type == PT_LOAD && wanted >= begin && wanted - begin < segment.p_memsz);
      if (segment.p_type == PT_GNU_EH_FRAME) out->dlfo_eh_frame = reinterpret_cast<void*>(begin);
    }
    return inside ? 1 : 0;
  };
  return ::dl_iterate_phdr(look, &search) == 1 ? 0 : -1;
}
