// SPDX-License-Identifier: MPL-2.0
// Finds zero bytes in strings for a program's arguments and environment. These end at the first zero byte, so
// the rest would be lost silently.
#pragma once

#include <string>

#include "core/model/job/job.h"

namespace core::model {

// The path of the value with the first zero byte, in the API's names ("Config.args"); empty if there is none.
std::string zero_byte_in(const Task& task);
std::string zero_byte_in(const std::map<std::string, std::string>& texts);

}  // namespace core::model
