// SPDX-License-Identifier: MPL-2.0
// The `attachment` blocks of a job file say where the command that submits the job finds the contents
// (core/model/job/attachment.h). They are not part of the job. Each has one source:
//
//   job "shop" {
//     attachment "site"  { path = "nginx/conf.d" }           # a file or a folder, relative to the job file
//     attachment "token" { from_env = "TOKEN" }              # a variable of the command's environment
//     attachment "password" {                                # a variable of the last file that sets it
//       from_env  = "DB_PASSWORD"
//       env_files = ["db.env"]
//     }
//     attachment "url" {                                     # Compose's interpolation, with the command's
//       expand    = "postgres://shop:$${DB_PASSWORD}@db"     # environment first, and then the files
//       env_files = [".env"]
//     }
//     attachment "key" { value = var.key }                   # any expression; the file is then not stored
//
//     task "web" {
//       attach "password" { env = "POSTGRES_PASSWORD" }
//       attach "site" {
//         destination = "/etc/nginx/conf.d"
//         perms       = "0440"
//         uid         = 101
//         gid         = 101
//         writable    = false
//       }
//     }
//   }
#pragma once

#include <string>
#include <vector>

namespace core::jobspec {

struct AttachmentSource {
  enum class Kind { value, path, from_env, expand };
  std::string name;
  Kind kind = Kind::value;
  std::string text = {};  // of the key that `kind` names
  std::vector<std::string> env_files = {};
  friend bool operator==(const AttachmentSource&, const AttachmentSource&) = default;
};

}  // namespace core::jobspec
