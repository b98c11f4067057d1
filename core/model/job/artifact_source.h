// SPDX-License-Identifier: MPL-2.0
// The source of an artifact, in the forms that go-getter accepts:
//
//   https://host/tool.tar.gz//bin?checksum=sha256:...     a directory of an archive
//   git::https://host/repo.git//sub?ref=v1                a directory of a repository
//   github.com/user/repo, git@host:user/repo.git          a repository, recognized by the host or the user
//   s3::https://s3-eu-west-1.amazonaws.com/bucket/key     signed if there are credentials
//   file:///srv/data, /srv/data                           a path on the node
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "core/base/result.h"

namespace core::model {

enum class Getter { http, git, s3, file };

struct ArtifactSource {
  Getter getter = Getter::http;
  std::string url;     // without subdir and options; for files the path
  std::string subdir;  // the part to unpack; empty: all
  // Options for the getter, which are not sent to the server: "checksum", "archive", "filename", "ref",
  // "depth", "sshkey", "region", "aws_...".
  std::map<std::string, std::string> options;

  // The option's value, or "".
  std::string option(const std::string& name) const;
  // The last component of the path: the default name of the downloaded file.
  std::string file_name() const;
};

// `options`: the artifact's options block, which overrides options in the URL.
Result<ArtifactSource> parse_artifact_source(std::string_view source,
                                             const std::map<std::string, std::string>& options);

}  // namespace core::model
