// SPDX-License-Identifier: MPL-2.0
// The `attachment` blocks of a job, and the `attach` blocks of a task.
#include <algorithm>

#include "core/jobspec/decode_parts.h"

namespace core::jobspec {

void read_attachments(BodyReader& in, std::vector<AttachmentSource>& out) {
  using Kind = AttachmentSource::Kind;
  in.labelled("attachment", [&](const Label& label, BodyReader& block) {
    AttachmentSource source{.name = label.text};
    int given = 0;
    for (const auto& [key, kind] : {std::pair{"value", Kind::value},
                                    {"path", Kind::path},
                                    {"from_env", Kind::from_env},
                                    {"expand", Kind::expand}}) {
      if (!block.attribute(key, source.text)) continue;
      source.kind = kind;
      ++given;
    }
    const bool has_files = block.attribute("env_files", source.env_files);
    if (given != 1)
      block.error(label.range, "Invalid attachment",
                  "An attachment needs exactly one of value, path, from_env and expand.");
    else if (has_files && source.kind != Kind::from_env && source.kind != Kind::expand)
      block.error("env_files", "Invalid attachment", "env_files is for from_env and expand.");
    if (std::ranges::find(out, source.name, &AttachmentSource::name) != out.end())
      block.error(label.range, "Duplicate attachment",
                  "attachment '" + source.name + "' defined more than once");
    out.push_back(std::move(source));
  });
}

void read_attach_blocks(BodyReader& in, std::vector<model::Attach>& out) {
  in.labelled("attach", [&](const Label& label, BodyReader& block) {
    auto& use = out.emplace_back();
    use.name = label.text;
    block.attribute("env", use.env);
    block.attribute("destination", use.destination);
    block.attribute("perms", use.perms);
    block.attribute("uid", use.uid);
    block.attribute("gid", use.gid);
    block.attribute("writable", use.writable);
  });
}

}  // namespace core::jobspec
