// SPDX-License-Identifier: MPL-2.0
// A shared library that is loaded when it is needed. If it is missing, the error says what to install.
#pragma once

#include <string>
#include <vector>

#include "core/base/result.h"

namespace agent {

class Library {
 public:
  // Loads the first of these that the host has. `package`: what to install if it has none.
  static core::Result<Library> load(const std::vector<std::string>& names, const std::string& package);

  // REQUIRES: the library has the function, since its header declares it.
  template <class Function>
  Function* get(const char* name) const {
    return reinterpret_cast<Function*>(find(name));
  }

 private:
  explicit Library(void* handle) : handle_(handle) {}
  void* find(const char* name) const;

  void* handle_;  // stays loaded
};

}  // namespace agent
