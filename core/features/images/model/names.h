// SPDX-License-Identifier: MPL-2.0
// The names of pushed images and of registries.
#pragma once

#include <string>
#include <string_view>

#include "core/base/result.h"

namespace core::model {

struct Task;

// The canonical name under which an image is pushed and found: "web", "localhost/web" and
// "docker.io/library/web:latest" are all "web:latest". A name with a digest is refused.
Result<std::string> pushed_name(std::string_view text);
// The option `image` of a container task, as written. Empty for other tasks, and for one that loads an
// archive.
std::string image_option(const Task& task);

// The registry of an image name: "docker.io" if it names none.
std::string registry_of_image(std::string_view image);
// "https://index.docker.io/v1/" is "docker.io".
Result<std::string> registry_name(std::string_view text);

// A login is a variable of its namespace, with the items "username" and "password".
inline constexpr std::string_view kRegistryLogins = "nomad/registries/";
std::string registry_login_path(std::string_view registry);
std::string registry_in_path(std::string_view path);

}  // namespace core::model
