// SPDX-License-Identifier: MPL-2.0
// Converts signals from the names used in job files.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace core::model {

// Accepts "SIGINT", "INT" or "SIGRTMIN+3" in any case, or a number; returns nothing if it is not a signal.
std::optional<int> signal_number(std::string_view name);
// "SIGABRT,SIGALRM,...": the signals with a name of their own.
std::string signal_names();

}  // namespace core::model
