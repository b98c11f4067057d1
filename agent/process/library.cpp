// SPDX-License-Identifier: MPL-2.0
#include "agent/process/library.h"

#include <dlfcn.h>

namespace agent {

core::Result<Library> Library::load(const std::vector<std::string>& names, const std::string& package) {
  for (const auto& name : names)
    if (void* handle = ::dlopen(name.c_str(), RTLD_NOW | RTLD_LOCAL)) return Library(handle);
  return core::Error{core::Errc::unsupported,
                     "this node lacks " + names.front() + " (Debian package " + package + ")"};
}

void* Library::find(const char* name) const {
  void* found = ::dlsym(handle_, name);
  if (found == nullptr) PANIC(std::string("a library lacks ") + name);
  return found;
}

}  // namespace agent
