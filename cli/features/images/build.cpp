// SPDX-License-Identifier: MPL-2.0
#include "cli/features/images/build.h"

#include <algorithm>
#include <filesystem>

#include "cli/common/job_file.h"
#include "cli/features/images/push.h"
#include "core/base/text/ascii.h"
#include "core/features/images/model/names.h"
#include "core/features/images/model/user_api.h"

namespace cli::image {
namespace {

using core::json::Kind;
using core::json::Value;

std::string build_scalar(Value value) {
  return value.kind() == Kind::string ? std::string(value.string()) : value.is_null() ? "" : value.text();
}

std::string build_member(Value object, std::string_view name) {
  const auto found = object.kind() == Kind::object ? object.find(name) : Value::Found{};
  return found.present ? build_scalar(found.value) : "";
}

// Returns the elements of a list, or the entries of a map as "key=value". An argument without a value is
// omitted, so the Dockerfile's default applies.
Words build_entries(Value value) {
  Words out;
  if (value.kind() != Kind::array && value.kind() != Kind::object) return {build_scalar(value)};
  for (std::size_t i = 0; i < value.size(); ++i)
    if (value.kind() == Kind::array)
      out.push_back(build_scalar(value.element(i)));
    else if (!value.member(i).is_null())
      out.push_back(std::string(value.name(i)) + "=" + build_scalar(value.member(i)));
  return out;
}

bool is_remote_context(std::string_view context) {
  return context.find("://") != context.npos || context.starts_with("git@") ||
         context.starts_with("github.com/");
}

// buildah's cache does not notice a change of the files that RUN mounts, and would give a release old code. A
// mount without a type is a bind mount.
bool has_bind_mount(std::string_view dockerfile) {
  return std::ranges::any_of(core::ascii::fields(dockerfile, " \t\r\n"), [](std::string_view word) {
    return word.starts_with("--mount=") &&
           (word.find("type=") == word.npos || word.find("type=bind") != word.npos);
  });
}

// Turns the keys of `build` into the builder's arguments.
class BuildCommand {
 public:
  // `scratch` null: no file is written.
  BuildCommand(const Build& build, const Builder& builder, const Scratch* scratch)
      : build_(build), builder_(builder), scratch_(scratch) {
    const auto document = core::json::parse(build.json);
    if (!document.ok() || document->root().kind() != Kind::object) {
      faults.push_back({"", "build must be a mapping"});
      return;
    }
    const auto root = document->root();
    context_ = build_member(root, "context");
    if (context_.empty()) context_ = ".";
    platform_ = build.platform;
    check_name("", build.name);
    read_dockerfile(root);
    for (std::size_t i = 0; i < root.size(); ++i)
      if (!root.member(i).is_null()) read(std::string(root.name(i)), root.member(i));
  }

  // Without --format docker, podman and buildah drop the HEALTHCHECK of the image.
  Words words() const {
    Words out;
    if (is_docker() && needs_buildkit_) out = {"env", "DOCKER_BUILDKIT=1"};
    out.insert(out.end(), {builder_.program, builder_.kind == Builder::Kind::buildah ? "bud" : "build"});
    if (!is_docker()) out.insert(out.end(), {"--layers", "--format", "docker"});
    if (build_.no_cache || no_cache_ || (binds_files_ && !is_docker())) out.emplace_back("--no-cache");
    if (build_.pull || pull_) out.emplace_back(is_docker() ? "--pull" : "--pull-always");
    if (!platform_.empty()) out.insert(out.end(), {"--platform", platform_});
    out.insert(out.end(), options_.begin(), options_.end());
    for (const auto& name : build_.further_names) out.insert(out.end(), {"-t", local_name(name)});
    out.insert(out.end(), {"-t", local_name(build_.name), context_});
    return out;
  }
  // The image's name with an explicit tag. Without one, `docker save` would save all tags.
  static std::string local_name(const std::string& name) {
    return name.find(':', name.rfind('/') + 1) == name.npos ? name + ":latest" : name;
  }

  std::vector<BuildFault> faults;
  Words tags;  // further names

 private:
  bool is_docker() const { return builder_.kind == Builder::Kind::docker; }
  void add(const char* option, const std::string& value) { options_.insert(options_.end(), {option, value}); }
  void check_name(const std::string& key, const std::string& name) {
    if (const auto valid = core::model::pushed_name(name); !valid.ok())
      faults.push_back({key, valid.error().detail});
  }
  std::string file_with(const std::string& key, const std::string& text) {
    if (scratch_ == nullptr) return "";
    const auto path = scratch_->write(key + std::to_string(options_.size()), text);
    if (!path.ok()) faults.push_back({key, path.error().detail});
    return path.ok() ? *path : "";
  }

  void use_dockerfile(const std::filesystem::path& path) {
    add("-f", path.string());
    if (const auto text = read_file(path.string()); text.ok()) binds_files_ = has_bind_mount(*text);
  }

  void read_dockerfile(Value root) {
    const auto text = build_member(root, "dockerfile_inline"), name = build_member(root, "dockerfile");
    if (!text.empty()) add("-f", file_with("dockerfile_inline", text));
    binds_files_ = has_bind_mount(text);
    if (is_remote_context(context_)) {
      if (text.empty() && !name.empty()) add("-f", name);
      return;
    }
    std::error_code ignored;
    const auto path = std::filesystem::path(context_) / (name.empty() ? "Dockerfile" : name);
    if (!std::filesystem::is_directory(context_, ignored))
      faults.push_back({"context", "the folder " + context_ + " does not exist"});
    else if (text.empty() && std::filesystem::exists(path, ignored))
      use_dockerfile(path);
    else if (text.empty() && (path.filename() != "Dockerfile" ||
                              !std::filesystem::exists(path.parent_path() / "Containerfile", ignored)))
      faults.push_back({name.empty() ? "" : "dockerfile", "the file " + path.string() + " does not exist"});
    else if (text.empty())
      use_dockerfile(path.parent_path() / "Containerfile");
  }

  void read_secrets(Value list) {
    for (std::size_t i = 0; list.kind() == Kind::array && i < list.size(); ++i) {
      const auto one = list.element(i);
      const auto source = one.kind() == Kind::object ? build_member(one, "source") : build_scalar(one);
      const auto target = build_member(one, "target");
      const auto file = build_.secret_files.find(source), value = build_.secret_values.find(source);
      if (file == build_.secret_files.end() && value == build_.secret_values.end()) {
        faults.push_back(
            {"secrets", "the secret " + core::quoted(source) + " has neither a file nor a value"});
        continue;
      }
      add("--secret",
          "id=" + (target.empty() || target.starts_with('/') ? source : target) + ",src=" +
              (file != build_.secret_files.end() ? file->second : file_with("secrets", value->second)));
      needs_buildkit_ = true;
    }
  }

  void read_limits(Value limits) {
    for (std::size_t i = 0; limits.kind() == Kind::object && i < limits.size(); ++i) {
      const auto limit = limits.member(i);
      add("--ulimit",
          std::string(limits.name(i)) + "=" +
              (limit.kind() == Kind::object ? build_member(limit, "soft") + ":" + build_member(limit, "hard")
                                            : build_scalar(limit)));
    }
  }

  void read_platforms(const Words& all) {
    if (platform_.empty() && !all.empty()) platform_ = all.front();
    if (all.size() > 1)
      faults.push_back(
          {"platforms", "only " + platform_ + " is built: a pushed image is for one platform", false});
  }

  // Returns whether the key is one of those whose entries each become an option.
  bool read_plain(const std::string& key, const Words& entries) {
    static const std::map<std::string_view, const char*> kOptions{{"args", "--build-arg"},
                                                                  {"labels", "--label"},
                                                                  {"target", "--target"},
                                                                  {"network", "--network"},
                                                                  {"shm_size", "--shm-size"},
                                                                  {"ssh", "--ssh"},
                                                                  {"extra_hosts", "--add-host"},
                                                                  {"cache_from", "--cache-from"},
                                                                  {"additional_contexts", "--build-context"}};
    const auto option = kOptions.find(key);
    if (option == kOptions.end()) return false;
    for (auto entry : entries) {
      if (const auto equals = entry.find('='); key == "extra_hosts" && equals != entry.npos)
        entry[equals] = ':';
      if (key == "ssh" && (entry == "default=" || entry == "default: ")) entry = "default";
      if (key == "additional_contexts" && entry.find("=service:") != entry.npos)
        faults.push_back(
            {key, "a context cannot be another service; name that service's image with docker-image://"});
      if (key == "cache_from" && !is_docker())
        faults.push_back({key, "cache_from is used only with docker; the local cache is used", false});
      else if (!entry.empty())
        add(option->second, entry);
    }
    needs_buildkit_ = needs_buildkit_ || (!entries.empty() && (key == "ssh" || key == "additional_contexts"));
    return true;
  }

  void read(const std::string& key, Value value) {
    const auto entries = build_entries(value);
    const bool off = entries.empty() || entries == Words{"false"};
    if (key == "context" || key == "dockerfile" || key == "dockerfile_inline" || key.starts_with("x-") ||
        read_plain(key, entries) || off || (key == "isolation" && entries == Words{"default"}))
      return;
    if (key == "no_cache" || key == "pull") {
      (key == "pull" ? pull_ : no_cache_) = true;
    } else if (key == "secrets") {
      read_secrets(value);
    } else if (key == "ulimits") {
      read_limits(value);
    } else if (key == "platforms") {
      read_platforms(entries);
    } else if (key == "tags") {
      tags = entries;
      for (const auto& tag : tags) check_name(key, tag);
    } else if (key == "cache_to" || key == "provenance" || key == "sbom") {
      faults.push_back({key, key + " has no effect: only the image itself is pushed", false});
    } else {
      faults.push_back(
          {key, key + " is not supported; build the image yourself, and push it with \"nomad image push\""});
    }
  }

  const Build& build_;
  const Builder& builder_;
  const Scratch* scratch_;
  std::string context_, platform_;
  Words options_;
  bool no_cache_ = false, pull_ = false, needs_buildkit_ = false, binds_files_ = false;
};

// Returns the builder, which then has the image.
core::Result<Builder> run_build(const Call& call, const Build& build) {
  TRY(const auto builder, find_builder(call.context));
  Scratch scratch;
  TRY(scratch.make(call.context));
  const BuildCommand command(build, builder, &scratch);
  const auto failing = "Error building image " + build.name;
  if (const auto fault = std::ranges::find(command.faults, true, &BuildFault::refuses);
      fault != command.faults.end())
    return core::invalid(failing + ": " + fault->text);
  call.err("Building image " + build.name + " with " + builder.program);
  auto words = command.words();
  if (builds_with_buildx(call.context, builder)) words.insert(words.end() - 1, "--load");
  if (builder.kind != Builder::Kind::docker) {
    TRY(const auto settings, search_docker_hub(call.context, scratch));
    if (!settings.empty()) words.insert(words.begin(), {"env", "CONTAINERS_REGISTRIES_CONF=" + settings});
  }
  if (const auto built = run_builder(call.context, words, build.quiet); !built.ok())
    return core::within(failing, built.error());
  return builder;
}

}  // namespace

std::vector<BuildFault> check_build(const Call& call, const Build& build) {
  const auto builder = find_builder(call.context);
  auto faults = BuildCommand(build, builder.ok() ? *builder : Builder{}, nullptr).faults;
  if (!builder.ok())
    faults.push_back(
        {"", builder.error().detail +
                 "\nInstall one, or build the image elsewhere, push its archive with \"nomad image "
                 "push\", and use --no-build"});
  return faults;
}

core::Result<std::string> build_and_push(Call& call, const Build& build) {
  TRY(const auto builder, run_build(call, build));
  TRY(const auto archive, saved_by(call, builder, BuildCommand::local_name(build.name)));
  TRY(push_build(call, build, archive));
  return build.name;
}

core::Status build_archive(const Call& call, const Build& build, const std::string& path) {
  TRY(const auto builder, run_build(call, build));
  return run_builder(call.context, builder.saving(BuildCommand::local_name(build.name), path), true);
}

core::Status push_build(const Call& call, const Build& build, const OpenArchive& archive) {
  auto names = BuildCommand(build, {}, nullptr).tags;
  names.insert(names.begin(), build.name);
  names.insert(names.end(), build.further_names.begin(), build.further_names.end());
  for (const auto& name : names) {
    TRY(const auto pushed, push(call, archive.images.front(), name, false));
    call.err(pushed.summary);
  }
  return core::ok_status();
}

core::Result<std::string> pushed_digest(const Call& call, const std::string& name) {
  if (!core::model::pushed_name(name).ok()) return std::string();
  const auto image =
      call.read<core::model::ShownImage>("Error querying image", "/v1/image", {{"name", name}});
  if (!image.ok() && image.error().code != core::Errc::not_found) return image.error();
  return image.ok() ? image->digest : "";
}

}  // namespace cli::image
