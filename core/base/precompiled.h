// SPDX-License-Identifier: MPL-2.0
// The standard headers that nearly every file needs, compiled once (.make/flags.mk): a third of the build's
// time. Never included by name; `make standalone` finds files that lack an include of their own.

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <cstring>
#include <format>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <variant>
#include <vector>
