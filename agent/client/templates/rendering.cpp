// SPDX-License-Identifier: MPL-2.0
#include "agent/client/templates/rendering.h"

#include <unistd.h>

#include <algorithm>
#include <charconv>

#include "agent/client/posix.h"
#include "agent/client/templates/env_file.h"
#include "agent/client/templates/isolated_template.h"
#include "agent/client/templates/place.h"
#include "core/base/text/integer.h"
#include "core/client/hooks/secret_blocks.h"

namespace agent::client {
namespace {

core::Result<Owner> owner_of(const core::model::Template& wanted) {
  unsigned mode = 0;
  const auto& text = wanted.perms;
  const auto [end, code] = std::from_chars(text.data(), text.data() + text.size(), mode, 8);
  if (code != std::errc{} || end != text.data() + text.size() || mode > 07777)
    return core::invalid("perms: " + core::quoted(text) + " is not an octal mode");
  return Owner{.mode = mode, .uid = wanted.uid, .gid = wanted.gid};
}

class Files {
 public:
  Files(const TemplateJob& job, const core::tmpl::Known& known)
      : job_(job), known_(known), outside_(job.outside) {
    outside_.read_file = [&dirs = job.dirs](const std::string& path) -> core::Result<std::string> {
      TRY(const auto place, place_of(path, dirs));
      return read_from(place);
    };
  }

  core::Result<RenderedFiles> all() {
    for (std::size_t i = 0; i < job_.templates.size(); ++i) {
      const auto& wanted = job_.templates[i];
      out_.written.push_back(false);
      out_.changed.push_back(false);
      const bool done = i < job_.done.size() && job_.done[i];
      if (const auto status = done ? read_again(wanted) : render(wanted); !status.ok())
        return core::within(wanted.destination.empty() ? "secret" : wanted.destination, status.error());
    }
    if (!out_.missing.empty()) out_.env.clear();
    out_.earlier_files =
        !out_.missing.empty() && std::ranges::all_of(job_.templates, [&](const auto& wanted) {
          const auto place = place_of(wanted.destination, job_.dirs);
          return !wanted.destination.empty() && place.ok() && written_at(*place).ok();
        });
    return std::move(out_);
  }

 private:
  core::Status render(const core::model::Template& wanted) {
    auto text = wanted.data;
    if (!wanted.source.empty()) {
      TRY(const auto source, place_of(wanted.source, job_.dirs));
      TRY(text, read_from(source));
    }
    TRY(const auto rendered, render_isolated(text,
                                             {.delimiters = {wanted.left_delimiter, wanted.right_delimiter},
                                              .error_on_missing_key = wanted.error_on_missing_key,
                                              .denied = job_.denied},
                                             known_, outside_, job_.abandoned));
    out_.needs.insert(rendered.needs.begin(), rendered.needs.end());
    out_.missing.insert(rendered.missing.begin(), rendered.missing.end());
    if (!rendered.missing.empty()) return job_.uses_copies ? put_copy_back(wanted) : core::ok_status();
    if (wanted.destination.empty()) {  // stands for a `secret` block
      TRY(auto values, core::client::hooks::secret_values(rendered.text));
      out_.env.merge(values);
      return core::ok_status();
    }
    TRY(const auto place, place_of(wanted.destination, job_.dirs));
    TRY(const auto owner, owner_of(wanted));
    // Checked before the file is written, so that a wrong value does not replace the file of a running task.
    if (wanted.env) TRY(add_env(rendered.text));
    if (!job_.writes) return core::ok_status();
    TRY(const bool changed, write_to(place, rendered.text, owner));
    out_.written.back() = true;
    out_.changed.back() = changed || is_unread(wanted, place);
    if (job_.keeps_copies) keep_copy(rendered.text);
    return core::ok_status();
  }

  std::string copy_name() const { return "template-" + std::to_string(out_.written.size()); }
  core::Result<std::string> read_copy() const {
    return posix::read_file(job_.dirs.control + "/" + copy_name());
  }

  // A full disk must not keep routes from changing. Old ones are not served in their place.
  void keep_copy(std::string_view text) const {
    if (text.find("PRIVATE KEY") != text.npos) text = "";
    if (const auto kept = read_copy(); kept.ok() && *kept == text) return;
    if (!posix::replace_file(job_.dirs.control, copy_name(), text, true).ok())
      ::unlink((job_.dirs.control + "/" + copy_name()).c_str());
  }

  core::Status put_copy_back(const core::model::Template& wanted) const {
    const auto copy = read_copy();
    const auto place = place_of(wanted.destination, job_.dirs);
    if (!copy.ok() || !place.ok() || written_at(*place).ok()) return core::ok_status();
    TRY(const auto owner, owner_of(wanted));
    TRY(write_to(*place, *copy, owner));
    return core::ok_status();
  }

  // Signals and scripts are not repeated: nothing shows whether they were sent.
  bool is_unread(const core::model::Template& wanted, const Place& place) const {
    if (!job_.running_since ||
        !wanted.change_mode.is(core::model::ChangeMode::restart, core::model::ChangeMode::rolling))
      return false;
    const auto written = written_at(place);
    return written.ok() && *written > *job_.running_since;
  }

  core::Status read_again(const core::model::Template& wanted) {
    out_.written.back() = true;
    if (!wanted.env) return core::ok_status();
    TRY(const auto place, place_of(wanted.destination, job_.dirs));
    TRY(const auto text, read_from(place));
    return add_env(text);
  }

  core::Status add_env(std::string_view text) {
    auto parsed = parse_env_file(text);
    if (!parsed.ok()) return core::within("cannot be parsed as environment variables", parsed.error());
    for (auto& [name, value] : *parsed) out_.env.insert_or_assign(name, std::move(value));
    return core::ok_status();
  }

  const TemplateJob& job_;
  const core::tmpl::Known& known_;
  core::tmpl::Outside outside_;
  RenderedFiles out_;
};

}  // namespace

core::Result<RenderedFiles> render_files(const TemplateJob& job, const core::tmpl::Known& known) {
  return Files(job, known).all();
}

}  // namespace agent::client
