// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/checkouts.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/text/ascii.h"
#include "core/features/compose/job/images.h"
#include "core/features/compose/read/read.h"
#include "core/features/ingress/requested_routes.h"

namespace core::compose {
namespace {

using ImagesByService = std::map<std::string, std::string>;

// The image's name without registry, path, tag and digest, which may change during the life of a project.
std::string bare_image_name(std::string name) {
  name = name.substr(0, name.find('@'));
  name.erase(0, name.rfind('/') + 1);
  return name.substr(0, name.find(':'));
}

ImagesByService images_of_files(const Project& files) {
  ImagesByService out;
  for (const auto* services : {&files.root["services"], &files.inactive})
    for (const auto& service : services->children)
      out[service.key] = bare_image_name(service["image"].text.empty() ? files.name + "-" + service.key
                                                                       : service["image"].text);
  return out;
}

// The image is empty for a service that release 0.4 has deployed.
ImagesByService images_of_job(const model::Job& job) {
  ImagesByService out;
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks)
      out[task.name] = bare_image_name(recorded_image(task).value_or(ServiceImage()).name);
  return out;
}

ImagesByService only_in(ImagesByService services, const ImagesByService& others) {
  std::erase_if(services, [&](const auto& one) { return others.contains(one.first); });
  return services;
}

// True if a removed service may only have been renamed: an added service has its image, or its image is
// unknown.
bool may_be_rename(const ImagesByService& gone, const ImagesByService& added) {
  return std::ranges::any_of(gone, [&](const auto& old) {
    return old.second.empty() ||
           std::ranges::count(added, old.second, &ImagesByService::value_type::second) > 0;
  });
}

std::string other_image(const ImagesByService& running, const ImagesByService& written) {
  for (const auto& [service, image] : running)
    if (const auto own = written.find(service);
        own != written.end() && !image.empty() && own->second != image)
      return fmt::format("its service {} has the image {}, and here it has {}", service, image, own->second);
  return "";
}

bool is_other_repository(const Checkout& here, const Checkouts& known) {
  const auto has_history = [](const Checkout& one) { return !one.history.empty(); };
  return has_history(here) && std::ranges::any_of(known, has_history) &&
         std::ranges::count(known, here.history, &Checkout::history) == 0;
}

struct DomainComparison {
  bool shared = false;
  std::string difference = {};  // empty unless both have domains, and share none
};

DomainComparison compare_domains(const model::Job& registered, const model::Job& next) {
  const auto served = ingress::requested_routes(registered).hosts,
             wanted = ingress::requested_routes(next).hosts;
  if (served.empty() || wanted.empty()) return {};
  if (std::ranges::any_of(served, [&](const auto& host) { return wanted.contains(host.first); }))
    return {true};
  return {false, fmt::format("it serves {}, and these files serve {}", served.begin()->first,
                             wanted.begin()->first)};
}

}  // namespace

std::string repository_of(std::string_view url) {
  const auto lower = ascii::lower(url.substr(0, url.find_first_of("?#")));
  const auto parts = ascii::fields(std::string_view(lower).substr(lower.rfind('@') + 1), "/:");
  if (parts.size() < 2) return "";
  auto name = parts.back();
  if (name.ends_with(".git")) name.remove_suffix(4);
  return fmt::format("{}/{}", parts[parts.size() - 2], name);
}

bool is_among(const Checkout& here, const Checkouts& known) {
  return std::ranges::any_of(known, [&](const Checkout& other) {
    if (other.folder == here.folder) return true;
    // Projects that began as clones of one template have the same history.
    if (!here.remote.empty() && !other.remote.empty()) return other.remote == here.remote;
    return !here.history.empty() && other.history == here.history;
  });
}

bool CheckoutVerdict::may_end(const Project& files, const std::string& service) const {
  return !unconfirmed || images_of_files(files).contains(service);
}

CheckoutVerdict judge_checkout(const Project& files, const Checkout& here, const Checkouts& known,
                               const model::Job* registered, const model::Job* next) {
  if (!files.named_after_folder || is_among(here, known)) return {};
  if (is_other_repository(here, known))
    return {"it is from another git repository, or from another folder of this one"};
  CheckoutVerdict out{.unconfirmed = !known.empty()};
  if (registered == nullptr) return out;
  const auto domains = next != nullptr ? compare_domains(*registered, *next) : DomainComparison();
  const auto running = images_of_job(*registered), written = images_of_files(files);
  const auto gone = only_in(running, written), added = only_in(written, running);
  if (out.unconfirmed)
    for (const auto& [service, image] : gone) out.doubtful_orphans.insert(service);
  // Two projects may share a domain, each with its own paths. So a shared domain does not clear the doubtful
  // orphans.
  if (domains.shared) return out;
  const bool exchanges = !gone.empty() && !added.empty();
  // If no checkout is recorded, this may be the project's own folder, whose owner is replacing one of several
  // services. Only a drastic change then counts as another project.
  const bool is_drastic =
      gone.size() == running.size() ||
      (next != nullptr && (!domains.difference.empty() || 2 * gone.size() >= running.size()));
  if (known.empty() && !(exchanges && is_drastic && !may_be_rename(gone, added))) return {};
  if (exchanges)
    return {fmt::format("it has the service {}, and these files have {} instead", gone.begin()->first,
                        added.begin()->first)};
  out.difference = domains.difference.empty() ? other_image(running, written) : domains.difference;
  return out;
}

bool confirms_folder(const Project& files, const Checkout& here, const Checkouts& known,
                     const model::Job* registered, const model::Job* next) {
  if (files.named_after_folder || known.empty() || files.name != name_after_folder(files.directory))
    return false;
  auto unnamed = files;
  unnamed.named_after_folder = true;
  const auto verdict = judge_checkout(unnamed, here, known, registered, next);
  return !verdict.difference.empty() || !verdict.doubtful_orphans.empty();
}

bool warns_of_lost_record(const Project& files, Errc why, bool confirms, bool changes_job) {
  return why != Errc::denied || confirms || (files.named_after_folder && changes_job);
}

}  // namespace core::compose
