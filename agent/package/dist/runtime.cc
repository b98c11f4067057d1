// SPDX-License-Identifier: MPL-2.0
// Linked only into the program of `make dist`: fmt's compiled part, time zones for hosts without tzdata, and
// the functions that glibc has only after 2.34.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wcpp"  // Debian 12's Abseil includes <ciso646>
#include <absl/time/internal/cctz/include/cctz/zone_info_source.h>
#pragma GCC diagnostic pop
#include <dlfcn.h>
#include <fmt/format-inl.h>
#include <link.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <string_view>

namespace fmt::detail {

template auto dragonbox::to_decimal(float) noexcept -> dragonbox::decimal_fp<float>;
template auto dragonbox::to_decimal(double) noexcept -> dragonbox::decimal_fp<double>;
template locale_ref::locale_ref(const std::locale&);
template auto locale_ref::get<std::locale>() const -> std::locale;
template auto thousands_sep_impl<char>(locale_ref) -> thousands_sep_result<char>;
template auto decimal_point_impl<char>(locale_ref) -> char;
template void buffer<char>::append(const char*, const char*);
template void vformat_to(buffer<char>&, string_view, basic_format_args<FMT_BUFFER_CONTEXT(char)>, locale_ref);

}  // namespace fmt::detail

struct EmbeddedZone {
  const char *name, *begin, *end;
};
extern "C" const EmbeddedZone embedded_zones[];  // zones.sh; the last has no name

namespace {

using absl::time_internal::cctz::ZoneInfoSource;
using Source = std::unique_ptr<ZoneInfoSource>;

class ZoneInMemory final : public ZoneInfoSource {
 public:
  explicit ZoneInMemory(const EmbeddedZone& zone) : left_(zone.begin, zone.end) {}

  std::size_t Read(void* into, std::size_t size) override {
    const auto copied = left_.copy(static_cast<char*>(into), size);
    left_.remove_prefix(copied);
    return copied;
  }
  int Skip(std::size_t size) override {
    left_.remove_prefix(std::min(size, left_.size()));
    return 0;
  }

 private:
  std::string_view left_;
};

// The host's rules come first: they are updated with the system.
Source open_zone(const std::string& name, const std::function<Source(const std::string&)>& from_host) {
  if (auto found = from_host(name)) return found;
  for (const auto* zone = embedded_zones; zone->name != nullptr; ++zone)
    if (name == zone->name) return std::make_unique<ZoneInMemory>(*zone);
  return nullptr;
}

}  // namespace

absl::time_internal::cctz_extension::ZoneInfoSourceFactory
    absl::time_internal::cctz_extension::zone_info_source_factory = open_zone;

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
